muster_tests_of(consumer)
add_executable(consumer_test
  beat.cpp classic_rig.cpp consumer_rig.cpp
  record_text.cpp topics.cpp
  assignor_run_test.cpp assignor_view_test.cpp bodies_test.cpp classic_join_test.cpp
  classic_member_test.cpp deploy_test.cpp describe_test.cpp downgrade_test.cpp facet_test.cpp fencing_test.cpp
  garbage_test.cpp join_test.cpp mixed_walk_test.cpp random_walk_test.cpp
  reconciliation_test.cpp records_test.cpp regex_test.cpp revocation_test.cpp static_members_test.cpp steady_test.cpp
  timers_test.cpp topic_changes_test.cpp upgrade_test.cpp validation_test.cpp report_test.cpp)
target_include_directories(consumer_test PRIVATE "${PROJECT_SOURCE_DIR}/host")
target_link_libraries(consumer_test PRIVATE
  muster::sdk_testing muster::protocol muster_test_allocations muster_warnings GTest::gmock_main)
muster_doors_of(consumer_test consumer)
gtest_discover_tests(consumer_test TEST_PREFIX "unit." PROPERTIES LABELS unit)
