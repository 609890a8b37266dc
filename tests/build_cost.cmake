# What makes the tests cheap to compile; see docs/decisions/build-cost.md.

# Test code takes longer to compile than to run, so it is not optimised; the code under test is.
# A target that computes much sets MUSTER_OPTIMIZE to 1, and a benchmark has 2.
set(level $<TARGET_PROPERTY:MUSTER_OPTIMIZE>)
add_compile_options(-O$<IF:$<BOOL:${level}>,${level},0>)
add_compile_options($<$<NOT:$<CONFIG:Debug>>:-g0>)

if(NOT COMMAND muster_precompile)
  return()
endif()

# The headers are precompiled for libraries, so executables must not get -fPIE.
set(CMAKE_CXX_COMPILE_OPTIONS_PIE ${CMAKE_CXX_COMPILE_OPTIONS_PIC})
add_compile_options($<$<COMPILE_LANGUAGE:CXX>:-ffold-simple-inlines>)

set(muster_test_headers <fstream> <random> <sstream>)
muster_precompile(standard ${muster_test_headers})
muster_precompile(gtest ${muster_test_headers} <gmock/gmock.h>)
target_link_libraries(precompiled_gtest PRIVATE GTest::gmock)
