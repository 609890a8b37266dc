# How the tests are built under a sanitizer; see docs/decisions/build-cost.md.

if(MUSTER_SANITIZE MATCHES thread)
  set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES "${CMAKE_CURRENT_LIST_DIR}/thread.options.cmake")
  # TSan must see how these tests order their own threads.
  set(instrumented_folders "unit|support|system/gateway/(relay|upstream)")
else()
  set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES "${CMAKE_CURRENT_LIST_DIR}/address.options.cmake")
  # The subjects of these tests are mostly in headers.
  set(instrumented_folders "fuzz|unit/(base|protocol)")
endif()

# Other test code is not instrumented, unless its target also compiles a file of the product.
function(muster_instrument_tests)
  muster_targets_below("${CMAKE_CURRENT_SOURCE_DIR}" targets)
  foreach(target IN LISTS targets)
    foreach(property SOURCES SOURCE_DIR COMPILE_OPTIONS)
      get_target_property(${property} ${target} ${property})
    endforeach()
    if(NOT COMPILE_OPTIONS)
      continue()
    elseif(SOURCE_DIR MATCHES "/tests/(${instrumented_folders})" AND NOT target MATCHES "_seeds$" OR
           SOURCES MATCHES "${PROJECT_SOURCE_DIR}/(host|plugins)/")
      list(APPEND COMPILE_OPTIONS -g1)
    else()
      list(FILTER COMPILE_OPTIONS EXCLUDE REGEX "^-fsanitize=|^-fno-omit-frame-pointer$")
    endif()
    set_property(TARGET ${target} PROPERTY COMPILE_OPTIONS ${COMPILE_OPTIONS})
  endforeach()
endfunction()
cmake_language(DEFER CALL muster_instrument_tests)

# Of several copies of an inline function, mold keeps the first. That must be an instrumented one.
if(MUSTER_MOLD_LINKS)
  string(REPLACE "<OBJECTS>" "" CMAKE_CXX_LINK_EXECUTABLE "${CMAKE_CXX_LINK_EXECUTABLE}")
  string(APPEND CMAKE_CXX_LINK_EXECUTABLE " <OBJECTS>")
endif()

# An instrumented process is slow to start and to end, so the cases of a unit test share one.
# The random walks and the comparisons with models take half of the time, so only TARGET.all has them.
function(gtest_discover_tests target)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "TEST_FILTER;TEST_LIST" PROPERTIES)
  if(NOT arg_PROPERTIES MATCHES "LABELS;unit")
    _gtest_discover_tests(${target} ${ARGN})
    return()
  endif()
  string(JOIN . name ${target} ${arg_TEST_LIST})
  set(all "${arg_TEST_FILTER}")
  if(NOT all MATCHES -)
    string(APPEND all -)
  endif()
  add_test(NAME ${name} COMMAND ${target} --gtest_brief=1 "--gtest_filter=${all}:*Walk.*:*Model.*:Spread.*Exact*")
  add_test(NAME ${name}.all COMMAND ${target} --gtest_brief=1 "--gtest_filter=${all}")
  set_tests_properties(${name} ${name}.all PROPERTIES ${arg_PROPERTIES} SKIP_REGULAR_EXPRESSION "\\[  SKIPPED \\]")
endfunction()
