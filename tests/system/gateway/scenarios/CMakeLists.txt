# The scenarios of tests/clients through the gateway, on real Kafka.
set(tests "${PROJECT_SOURCE_DIR}/tests")
set(through_muster "${tests}/with-muster.sh" --build "${CMAKE_BINARY_DIR}" --upstream {upstream} "${tests}/clients/kit.sh" {})

# This upstream refuses the default session timeout of placeholders.
add_test(NAME gateway.short COMMAND "${tests}/system/gateway/with-kafka.sh"
  --config group.max.session.timeout.ms=120000 3.9.1 1 ${through_muster} librdkafka)
set_tests_properties(gateway.short PROPERTIES LABELS gateway TIMEOUT 1200 SKIP_RETURN_CODE 77)

foreach(version 3.9.1 4.4.0)
  add_test(NAME gateway.scenarios.${version} COMMAND "${tests}/system/gateway/with-kafka.sh" ${version} 3 ${through_muster} all)
  set_tests_properties(gateway.scenarios.${version} PROPERTIES
    LABELS "full;gateway" TIMEOUT 2400 SKIP_RETURN_CODE 77
    ENVIRONMENT "KIT_TOPOLOGY_DESCRIPTION=required")
endforeach()

add_test(NAME gateway.example COMMAND "${tests}/system/gateway/with-kafka.sh" --secured 3.9.1 1
  "${CMAKE_CURRENT_SOURCE_DIR}/example.sh" "$<TARGET_FILE:muster>")
set_tests_properties(gateway.example PROPERTIES LABELS "full;gateway;security" TIMEOUT 1200 SKIP_RETURN_CODE 77)

add_test(NAME gateway.assignor-inputs COMMAND "${tests}/system/gateway/with-kafka.sh" 3.9.1 3
  "${tests}/with-muster.sh" --build "${CMAKE_BINARY_DIR}" --upstream {upstream} --set group.consumer.assignor.rack.aware=true
  --set group.consumer.assignors=uniform,lag-aware --set group.consumer.assignor.lag.aware.balance=rate
  "${tests}/clients/kit.sh" {} assignor-inputs)
set_tests_properties(gateway.assignor-inputs PROPERTIES LABELS "full;gateway" TIMEOUT 1200 SKIP_RETURN_CODE 77)

add_test(NAME gateway.leader-racks COMMAND "${tests}/system/gateway/with-kafka.sh" --config auto.leader.rebalance.enable=false 4.4.0 3
  "${CMAKE_CURRENT_SOURCE_DIR}/leader_racks.sh" "${CMAKE_BINARY_DIR}")
set_tests_properties(gateway.leader-racks PROPERTIES LABELS "full;gateway" TIMEOUT 1200 SKIP_RETURN_CODE 77)
muster_rotate(gateway.scenarios.3.9.1)
