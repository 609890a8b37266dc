muster_tests_of(register)
add_executable(register_test register_test.cpp)
target_link_libraries(register_test PRIVATE
  muster::sdk_testing muster::protocol muster_warnings GTest::gmock_main)
muster_doors_of(register_test register)
gtest_discover_tests(register_test TEST_PREFIX "unit." PROPERTIES LABELS "unit;register")
