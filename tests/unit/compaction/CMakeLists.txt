muster_tests_of(embedded_static)
add_executable(compaction_test compaction_test.cpp model_test.cpp)
target_link_libraries(compaction_test PRIVATE embedded_test_kit GTest::gmock_main muster_warnings)
gtest_discover_tests(compaction_test TEST_PREFIX "compaction." TEST_FILTER "-*HoldsOnDisk"
  PROPERTIES LABELS unit)
add_test(NAME compaction.model_on_disk COMMAND compaction_test --gtest_filter=*HoldsOnDisk)
set_tests_properties(compaction.model_on_disk PROPERTIES LABELS "full;compaction" TIMEOUT 900)
