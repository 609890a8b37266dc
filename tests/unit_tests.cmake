# A process takes longer to start than most unit tests take to run, so an executable with the label `unit` is one test of ctest.
# Only the long cases, and those that may be skipped, are tests of their own. TEST_FILTER may only exclude cases.
function(gtest_discover_tests target)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "TEST_FILTER;TEST_PREFIX" PROPERTIES)
  set(patience DISCOVERY_TIMEOUT 120) # The default of 5 s fails a build on a busy machine.
  if(NOT arg_PROPERTIES MATCHES "LABELS;unit")
    _gtest_discover_tests(${target} ${ARGN} ${patience})
    return()
  endif()
  set(separate "*Walk.*:*Model.*:Spread.*Exact*:*FullDisk*")
  _gtest_discover_tests(${target} ${arg_UNPARSED_ARGUMENTS} ${patience} TEST_PREFIX "${arg_TEST_PREFIX}"
    TEST_FILTER "${separate}${arg_TEST_FILTER}" PROPERTIES ${arg_PROPERTIES})
  string(REGEX REPLACE "^-" ":" excluded "${arg_TEST_FILTER}")
  add_test(NAME ${arg_TEST_PREFIX}${target} COMMAND ${target} --gtest_brief=1 "--gtest_filter=-${separate}${excluded}")
  set_tests_properties(${arg_TEST_PREFIX}${target} PROPERTIES ${arg_PROPERTIES} TIMEOUT 600
    FAIL_REGULAR_EXPRESSION "\\[  SKIPPED \\];\\[  PASSED  \\] 0 tests")
endfunction()
