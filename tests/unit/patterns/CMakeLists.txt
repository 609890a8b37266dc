muster_tests_of(name_patterns)
add_executable(patterns_test patterns_test.cpp)
target_link_libraries(patterns_test PRIVATE name_patterns muster_warnings GTest::gtest_main)
gtest_discover_tests(patterns_test TEST_PREFIX "unit." PROPERTIES LABELS unit)

add_executable(pattern_verdicts pattern_verdicts.cpp)
target_link_libraries(pattern_verdicts PRIVATE name_patterns muster_warnings)
add_test(NAME patterns.re2j COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/re2j.sh" $<TARGET_FILE:pattern_verdicts>)
set_tests_properties(patterns.re2j PROPERTIES LABELS clients SKIP_RETURN_CODE 77 TIMEOUT 1200)
