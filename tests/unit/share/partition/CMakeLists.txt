muster_tests_of(share)
add_executable(share_partition_test held.cpp
  acknowledge_test.cpp acquire_test.cpp changes_test.cpp copies_test.cpp in_flight_test.cpp model_test.cpp
  window_test.cpp)
target_link_libraries(share_partition_test PRIVATE
  share_static muster::protocol muster_warnings GTest::gmock_main)
gtest_discover_tests(share_partition_test TEST_PREFIX "unit." PROPERTIES LABELS unit)
