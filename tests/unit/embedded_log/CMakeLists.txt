# An executable of its own, because it replaces fsync, rename and remove.
muster_tests_of(embedded_static)
add_executable(embedded_log_test log_model_test.cpp)
target_link_libraries(embedded_log_test
  PRIVATE embedded_static muster_test_support GTest::gmock_main muster_warnings)
gtest_discover_tests(embedded_log_test TEST_PREFIX "embedded.log." TEST_FILTER "-Many/*:*AnyStep*"
  PROPERTIES LABELS unit)
add_test(NAME embedded.log.many_seeds COMMAND embedded_log_test --gtest_filter=Many/*:*AnyStep*)
set_tests_properties(embedded.log.many_seeds PROPERTIES LABELS "full;compaction" TIMEOUT 900)
