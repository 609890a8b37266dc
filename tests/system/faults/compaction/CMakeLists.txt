add_executable(live_compaction_test live_compaction_test.cpp)
target_link_libraries(live_compaction_test PRIVATE sockets_kit muster_warnings GTest::gmock_main)
gtest_discover_tests(live_compaction_test TEST_PREFIX "faults." TEST_FILTER "-*SurvivesKills"
  PROPERTIES LABELS sockets TIMEOUT 120)
add_test(NAME faults.compaction.killed COMMAND live_compaction_test --gtest_filter=*SurvivesKills)
set_tests_properties(faults.compaction.killed PROPERTIES LABELS "full;compaction" TIMEOUT 900)
