# The trials of `muster check`, in front of a second Muster and of real Kafka.
muster_tests_of(muster gateway embedded)
set(run ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/check_test.py" -v)
add_test(NAME gateway.check COMMAND ${run} Clients)
set_tests_properties(gateway.check PROPERTIES LABELS "sockets;gateway;security" TIMEOUT 300)

# Only broker 1 takes boss1 for a super user, and drifter has another password on each broker.
set(plain "org.apache.kafka.common.security.plain.PlainLoginModule required")
foreach(user muster alice bob boss1)
  string(APPEND plain " user_${user}=\"${user}-secret\"")
endforeach()
foreach(version 3.9.1 4.4.0)
  add_test(NAME gateway.check.${version} COMMAND "${PROJECT_SOURCE_DIR}/tests/system/gateway/with-kafka.sh" --secured
    --config "super.users=User:ANONYMOUS$<SEMICOLON>User:boss{node}"
    --config "listener.name.sasl_ssl.plain.sasl.jaas.config=${plain} user_drifter=\"secret{node}\"$<SEMICOLON>"
    ${version} 2 ${run} Clients Brokers)
  set_tests_properties(gateway.check.${version} PROPERTIES LABELS "full;gateway;security" TIMEOUT 900 SKIP_RETURN_CODE 77)
endforeach()

set(run ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/obstacles_test.py" -v)
add_test(NAME gateway.obstacles COMMAND ${run} Rights)
set_tests_properties(gateway.obstacles PROPERTIES LABELS "sockets;gateway;security" TIMEOUT 300)
add_test(NAME gateway.obstacles.4.4.0 COMMAND "${PROJECT_SOURCE_DIR}/tests/system/gateway/with-kafka.sh" --secured 4.4.0 1
  ${run} Rights SlowRights Limits)
set_tests_properties(gateway.obstacles.4.4.0 PROPERTIES LABELS "full;gateway;security" TIMEOUT 900 SKIP_RETURN_CODE 77)

set(run ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/configs_test.py" -v)
set(with_kafka "${PROJECT_SOURCE_DIR}/tests/system/gateway/with-kafka.sh" --secured)
add_test(NAME gateway.configs COMMAND ${run} Arrival Departure)
set_tests_properties(gateway.configs PROPERTIES LABELS "sockets;gateway;security" TIMEOUT 300)
add_test(NAME gateway.configs.4.4.0 COMMAND ${with_kafka} 4.4.0 1 ${run} Arrival Departure)
add_test(NAME gateway.configs.3.9.1 COMMAND ${with_kafka} 3.9.1 1 ${run} Kafka3)
set_tests_properties(gateway.configs.4.4.0 gateway.configs.3.9.1 PROPERTIES
  LABELS "full;gateway;security" TIMEOUT 900 SKIP_RETURN_CODE 77)
muster_rotate(gateway.check.3.9.1)
