# Real hosts with the Kafka store. Their upstream is a Muster with the embedded broker.
muster_tests_of(muster kafka gateway embedded)
foreach(part failover refusals)
  add_test(NAME cluster.${part} COMMAND "${PROJECT_SOURCE_DIR}/tests/with-muster.sh" --build "${CMAKE_BINARY_DIR}"
    "${CMAKE_CURRENT_SOURCE_DIR}/${part}.sh" "$<TARGET_FILE:muster>" {})
  set_tests_properties(cluster.${part} PROPERTIES LABELS "sockets;cluster" TIMEOUT 300)
endforeach()
add_test(NAME cluster.deposed COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/deposed.sh" "$<TARGET_FILE:muster>")
set_tests_properties(cluster.deposed PROPERTIES LABELS "full;cluster" TIMEOUT 300)
