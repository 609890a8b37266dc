# The relay of clients' requests: against fake brokers, and in a real host.
muster_tests_of(muster embedded gateway_static)

add_executable(relay_test io_service_test.cpp link_test.cpp login_test.cpp responses_test.cpp)
target_link_libraries(relay_test
  PRIVATE gateway_static muster_host_net muster::sdk_testing muster_warnings GTest::gtest_main)
gtest_discover_tests(relay_test TEST_PREFIX "gateway.relay." PROPERTIES LABELS unit TIMEOUT 120)
