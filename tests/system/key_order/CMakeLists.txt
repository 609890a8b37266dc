# Order by key and the retry delay of share groups, with the Java client, librdkafka and franz-go.
set(tests "${CMAKE_CURRENT_SOURCE_DIR}/key_order_test.py")
add_test(NAME key_order.short COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/../admin/run.sh" "${CMAKE_BINARY_DIR}" "${tests}" Short)
set_tests_properties(key_order.short PROPERTIES LABELS "clients;share" TIMEOUT 300 SKIP_RETURN_CODE 77)

set(run "${CMAKE_CURRENT_SOURCE_DIR}/run.sh" "${CMAKE_BINARY_DIR}" "${tests}")
set(kafka "${CMAKE_CURRENT_SOURCE_DIR}/../gateway/with-kafka.sh" --config log.cleaner.backoff.ms=100)
add_test(NAME key_order.delay COMMAND ${run} Delay)
add_test(NAME key_order.embedded COMMAND ${run} Order Memory Unreadable)
add_test(NAME key_order.gateway COMMAND ${kafka} 3.9.1 1 ${run} Order Memory Unreadable)
add_test(NAME key_order.hosts COMMAND ${kafka} 4.4.0 3 ${run} Faults)
set_tests_properties(key_order.delay key_order.embedded key_order.gateway key_order.hosts
  PROPERTIES LABELS "full;clients;share" TIMEOUT 1200 SKIP_RETURN_CODE 77)
muster_rotate(key_order.embedded)
