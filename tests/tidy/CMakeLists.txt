# The rules of STYLE.md that need no compiler, and a test that they are really held.
add_test(NAME tidy.rules COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/tidy.sh")
add_test(NAME tidy.holds COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/tidy_test.sh")
add_test(NAME tidy.skips_fail_in_ci COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/ctest_test.sh")
add_test(NAME tidy.dev COMMAND ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/dev_test.py")
set_tests_properties(tidy.dev tidy.skips_fail_in_ci tidy.rules tidy.holds PROPERTIES LABELS "unit;tree")

add_test(NAME tidy.lint COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/lint.sh" --dependents)
set_tests_properties(tidy.lint PROPERTIES LABELS "full;tree;lint;includes" TIMEOUT 14400 RUN_SERIAL ON)

add_subdirectory(docs)
