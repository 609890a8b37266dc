# What makes the tests cheap to compile; see docs/decisions/build-cost.md.

# Test code takes longer to compile than to run, so it is not optimised; the code under test is.
# A target that computes much sets MUSTER_OPTIMIZE to 1, and a benchmark has 2.
set(level $<TARGET_PROPERTY:MUSTER_OPTIMIZE>)
add_compile_options(-O$<IF:$<BOOL:${level}>,${level},0>)
add_compile_options($<$<NOT:$<CONFIG:Debug>>:-g0>)

# Without a unity build, each file must compile by itself, as clang-tidy and `./dev full includes` need.
if(NOT CMAKE_UNITY_BUILD OR NOT CMAKE_CXX_COMPILER_ID STREQUAL GNU)
  return()
endif()

# The headers are precompiled for libraries, so executables must not get -fPIE.
set(CMAKE_CXX_COMPILE_OPTIONS_PIE ${CMAKE_CXX_COMPILE_OPTIONS_PIC})
add_compile_options($<$<COMPILE_LANGUAGE:CXX>:-ffold-simple-inlines>)

set(standard <algorithm> <array> <atomic> <charconv> <chrono> <deque> <expected> <filesystem> <fstream> <functional>
  <map> <memory> <mutex> <optional> <random> <ranges> <set> <span> <sstream> <string> <thread> <unordered_map>
  <unordered_set> <variant> <vector>)
set(gtest ${standard} <gmock/gmock.h>)
file(CONFIGURE OUTPUT precompiled.cpp CONTENT "")
foreach(headers standard gtest)
  add_library(precompiled_${headers} OBJECT "${CMAKE_CURRENT_BINARY_DIR}/precompiled.cpp")
  target_precompile_headers(precompiled_${headers} PRIVATE ${${headers}})
  target_link_libraries(precompiled_${headers} PRIVATE muster_warnings)
endforeach()
target_link_libraries(precompiled_gtest PRIVATE GTest::gmock)

# Gives those headers to each C++ target in and below FOLDER that is compiled with the same options.
function(muster_reuse_precompiled folder)
  get_directory_property(targets DIRECTORY "${folder}" BUILDSYSTEM_TARGETS)
  foreach(target IN LISTS targets)
    foreach(property TYPE SOURCES LINK_LIBRARIES CXX_STANDARD CXX_VISIBILITY_PRESET MUSTER_OPTIMIZE PRECOMPILE_HEADERS)
      get_target_property(${property} ${target} ${property})
    endforeach()
    if(NOT TYPE MATCHES "EXECUTABLE|STATIC|OBJECT" OR NOT SOURCES MATCHES "[.]cpp" OR SOURCES MATCHES "[.]c(;|$)" OR
       NOT CXX_STANDARD EQUAL CMAKE_CXX_STANDARD OR CXX_VISIBILITY_PRESET OR MUSTER_OPTIMIZE OR PRECOMPILE_HEADERS)
      continue()
    endif()
    set(headers standard)
    if(LINK_LIBRARIES MATCHES "GTest::")
      set(headers gtest)
    endif()
    target_precompile_headers(${target} REUSE_FROM precompiled_${headers})
    target_compile_options(${target} PRIVATE -fpch-preprocess)  # for ccache
  endforeach()
  get_directory_property(folders DIRECTORY "${folder}" SUBDIRECTORIES)
  foreach(inner IN LISTS folders)
    muster_reuse_precompiled("${inner}")
  endforeach()
endfunction()
cmake_language(DEFER CALL muster_reuse_precompiled "${CMAKE_CURRENT_SOURCE_DIR}")
