add_executable(history_test history_test.cpp)
target_link_libraries(history_test PRIVATE muster_test_world muster_warnings GTest::gmock GTest::gtest_main)
gtest_discover_tests(history_test PROPERTIES LABELS unit)
