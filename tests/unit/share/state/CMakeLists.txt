muster_tests_of(share muster_host_config)
add_executable(share_state_test
  notation.cpp requests_rig.cpp state_rig.cpp
  coordinator_test.cpp garbage_test.cpp merging_test.cpp mirror_test.cpp offsets_admin_test.cpp
  records_test.cpp requests_test.cpp snapshots_test.cpp)
target_link_libraries(share_state_test PRIVATE
  muster_host_config muster::sdk_testing muster::protocol muster_warnings GTest::gmock_main)
muster_doors_of(share_state_test share)
gtest_discover_tests(share_state_test TEST_PREFIX "unit." PROPERTIES LABELS unit)
