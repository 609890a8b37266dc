muster_tests_of(transactions)
add_executable(transactions_test coordinator_test.cpp properties_test.cpp requests_test.cpp)
target_link_libraries(transactions_test PRIVATE
  muster::sdk_testing muster::protocol muster_warnings GTest::gmock_main)
muster_doors_of(transactions_test transactions)
gtest_discover_tests(transactions_test TEST_PREFIX "unit.transactions." PROPERTIES LABELS unit)
