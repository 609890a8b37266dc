# The relay of clients' requests: against fake brokers, and in a real host.
muster_tests_of(muster embedded gateway_static)

add_executable(relay_test io_service_test.cpp link_test.cpp login_test.cpp probes_test.cpp responses_test.cpp)
target_link_libraries(relay_test
  PRIVATE gateway_static muster_host_net muster::sdk_testing muster_warnings GTest::gtest_main)
gtest_discover_tests(relay_test TEST_PREFIX "gateway.relay." PROPERTIES LABELS unit TIMEOUT 120)

set(processes ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/processes_test.py")
add_test(NAME gateway.relay.traffic COMMAND ${processes} Traffic)
set_tests_properties(gateway.relay.traffic PROPERTIES LABELS "sockets;gateway")
add_test(NAME gateway.relay.logins
  COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/../with-kafka.sh" --secured --config connections.max.reauth.ms=10000
    --config delegation.token.secret.key=test-only 4.4.0 1 ${processes} Logins)
set_tests_properties(gateway.relay.logins PROPERTIES LABELS "full;security" SKIP_RETURN_CODE 77)
set_tests_properties(gateway.relay.traffic gateway.relay.logins PROPERTIES TIMEOUT 600)
