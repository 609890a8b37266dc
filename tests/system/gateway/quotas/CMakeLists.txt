# The upstream's quotas, through the gateway on real Kafka.
foreach(version 3.9.1 4.4.0)
  add_test(NAME gateway.quotas.${version}
    COMMAND "${PROJECT_SOURCE_DIR}/tests/system/gateway/with-kafka.sh" ${version} 1
      "${CMAKE_CURRENT_SOURCE_DIR}/run.sh" "${CMAKE_BINARY_DIR}" {upstream})
  set_tests_properties(gateway.quotas.${version} PROPERTIES LABELS "full;gateway" TIMEOUT 600 SKIP_RETURN_CODE 77)
endforeach()
muster_rotate(gateway.quotas.3.9.1)
