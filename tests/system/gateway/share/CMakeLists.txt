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
