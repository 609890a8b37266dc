# The client library, against peers in the test's own process.
muster_tests_of(muster_client)
add_executable(client_test oauth_test.cpp request_test.cpp sasl_test.cpp setup_test.cpp stream_test.cpp)
target_link_libraries(client_test PRIVATE muster_oauth muster_test_support muster_warnings GTest::gmock_main)
add_test(NAME unit.client_certificates
  COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/stores.sh" "${CMAKE_CURRENT_BINARY_DIR}/certificates")
set_tests_properties(unit.client_certificates PROPERTIES LABELS unit FIXTURES_SETUP client_certificates)
gtest_discover_tests(client_test TEST_PREFIX "unit.client."
  PROPERTIES LABELS unit FIXTURES_REQUIRED client_certificates TIMEOUT 60)
