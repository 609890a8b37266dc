# Offsets on real Kafka. That a placeholder prevents expiry is undocumented, so each version is tested.
set(release_suites_3.9.1 Release Refusal)
set(release_suites_4.4.0 Release Refusal SinceKafka4 Outage)
set(suites_3.9.1 Offsets)
set(suites_4.4.0 Offsets SinceKafka4)
foreach(version 3.9.1 4.4.0)
  add_test(NAME gateway.offsets.${version}
    COMMAND "${PROJECT_SOURCE_DIR}/tests/system/gateway/with-kafka.sh" --config group.initial.rebalance.delay.ms=3000
      --config offsets.retention.minutes=1 --config offsets.retention.check.interval.ms=1000 ${version} 1
      "${CMAKE_CURRENT_SOURCE_DIR}/run.sh" "${CMAKE_BINARY_DIR}" {upstream} ${suites_${version}})
  add_test(NAME gateway.release.${version}
    COMMAND "${PROJECT_SOURCE_DIR}/tests/system/gateway/with-kafka.sh" --secured --config offsets.topic.replication.factor=1 ${version} 2
      env TEST_FILE=release_test.py "${CMAKE_CURRENT_SOURCE_DIR}/run.sh" "${CMAKE_BINARY_DIR}" {upstream} ${release_suites_${version}})
  set_tests_properties(gateway.offsets.${version} gateway.release.${version} PROPERTIES
    LABELS "full;gateway" TIMEOUT 1200 SKIP_RETURN_CODE 77)
endforeach()
