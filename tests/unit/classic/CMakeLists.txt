muster_tests_of(classic)
add_executable(classic_test
  bodies.cpp classic_rig.cpp requests.cpp
  commit_test.cpp describe_test.cpp facet_test.cpp garbage_test.cpp handing_over_test.cpp
  heartbeat_test.cpp initial_delay_test.cpp join_phase_test.cpp join_test.cpp leave_test.cpp
  load_test.cpp many_members_test.cpp protocols_test.cpp refusals_test.cpp size_test.cpp
  static_members_test.cpp sync_test.cpp report_test.cpp)
target_link_libraries(classic_test PRIVATE
  muster::sdk_testing muster::protocol muster_warnings GTest::gmock_main)
muster_doors_of(classic_test classic)
gtest_discover_tests(classic_test TEST_PREFIX "unit." PROPERTIES LABELS unit)
