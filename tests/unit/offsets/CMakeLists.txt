muster_tests_of(offsets)
add_executable(offsets_test
  delete_groups_test.cpp describe_groups_test.cpp garbage_test.cpp list_groups_test.cpp
  offset_commit_test.cpp offset_delete_test.cpp offset_fetch_test.cpp offsets_rig.cpp
  records_test.cpp refusals_test.cpp sweep_test.cpp transactions_test.cpp)
target_link_libraries(offsets_test PRIVATE
  muster::sdk_testing muster::protocol muster_warnings GTest::gmock_main)
muster_doors_of(offsets_test offsets)
gtest_discover_tests(offsets_test TEST_PREFIX "unit." PROPERTIES LABELS unit)
add_subdirectory(upstream)
