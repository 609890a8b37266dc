# Start offsets on both sides of a gateway.
muster_tests_of(muster embedded gateway share upstream-offsets)
set(progress ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/progress_test.py" -v)
set(with_kafka "${PROJECT_SOURCE_DIR}/tests/system/gateway/with-kafka.sh")
add_test(NAME gateway.share.progress COMMAND ${progress} Sides WithoutShareGroups)
set_tests_properties(gateway.share.progress PROPERTIES LABELS "sockets;gateway;share" TIMEOUT 600)
add_test(NAME gateway.share.progress.3.9.1 COMMAND "${with_kafka}" 3.9.1 1 ${progress} WithoutShareGroups)
add_test(NAME gateway.share.progress.4.4.0
  COMMAND "${with_kafka}" --config share.coordinator.state.topic.num.partitions=2 4.4.0 1 ${progress} Sides TakenId)
set_tests_properties(gateway.share.progress.3.9.1 gateway.share.progress.4.4.0 PROPERTIES
  LABELS "full;gateway;share" TIMEOUT 1200 SKIP_RETURN_CODE 77)

# Share groups on what only a real cluster has: transactions, compaction and leaders that move.
foreach(version 3.9.1 4.4.0)
  add_test(NAME gateway.share.${version}
    COMMAND "${PROJECT_SOURCE_DIR}/tests/system/gateway/with-kafka.sh" --config log.cleaner.backoff.ms=500 ${version} 3
      "${PROJECT_SOURCE_DIR}/tests/with-muster.sh" --build "${CMAKE_BINARY_DIR}" --upstream {upstream}
      --set errors.deadletterqueue.auto.create.topics.enable=true
      "${PROJECT_SOURCE_DIR}/tests/clients/run-java.sh" "${CMAKE_CURRENT_SOURCE_DIR}" kit.UpstreamShare {})
  set_tests_properties(gateway.share.${version} PROPERTIES
    LABELS "full;gateway;share" TIMEOUT 1200 SKIP_RETURN_CODE 77)
endforeach()
muster_rotate(gateway.share.3.9.1)
