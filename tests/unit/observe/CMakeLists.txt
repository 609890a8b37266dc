muster_tests_of(muster_host_observe)
add_executable(observe_test json_text_test.cpp log_test.cpp metrics_test.cpp valid_text_test.cpp)
target_link_libraries(observe_test PRIVATE
  muster_host_observe muster_warnings GTest::gmock_main)
gtest_discover_tests(observe_test TEST_PREFIX "unit." PROPERTIES LABELS unit)
