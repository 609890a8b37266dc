muster_tests_of(share muster_host_runtime)
add_executable(share_test
  beat.cpp share_rig.cpp
  describe_test.cpp garbage_test.cpp heartbeat_test.cpp initialising_test.cpp member_random_walk_test.cpp
  records_test.cpp settings_test.cpp tools_test.cpp validation_test.cpp)
target_link_libraries(share_test PRIVATE
  muster_host_config muster_host_runtime muster::sdk_testing muster::protocol muster_test_allocations muster_warnings GTest::gmock_main)
muster_doors_of(share_test share)
gtest_discover_tests(share_test TEST_PREFIX "unit." PROPERTIES LABELS unit)
