muster_tests_of(streams)
add_executable(streams_user_data_test user_data_test.cpp)
target_link_libraries(streams_user_data_test PRIVATE
  group_common muster::protocol muster_test_support muster_warnings GTest::gtest_main)
gtest_discover_tests(streams_user_data_test TEST_PREFIX "unit." PROPERTIES LABELS unit)
