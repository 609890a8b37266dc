# Precompiled headers; see docs/decisions/build-cost.md.

# Without a unity build, each file must compile by itself, as clang-tidy and `./dev full includes` need.
if(NOT CMAKE_UNITY_BUILD OR NOT CMAKE_CXX_COMPILER_ID STREQUAL GNU OR CMAKE_DISABLE_PRECOMPILE_HEADERS)
  return()
endif()

# muster_precompile(NAME HEADER...): the common standard headers and these, with the options of the current folder.
function(muster_precompile name)
  file(CONFIGURE OUTPUT precompiled.cpp CONTENT "")
  add_library(precompiled_${name} OBJECT EXCLUDE_FROM_ALL "${CMAKE_CURRENT_BINARY_DIR}/precompiled.cpp")
  target_precompile_headers(precompiled_${name} PRIVATE <algorithm> <array> <atomic> <charconv> <chrono> <deque>
    <expected> <filesystem> <functional> <map> <memory> <mutex> <optional> <ranges> <set> <span> <string> <thread>
    <unordered_map> <unordered_set> <variant> <vector> ${ARGN})
  target_link_libraries(precompiled_${name} PRIVATE muster_warnings)
endfunction()

# Gives each C++ target in and below FOLDER the headers that were compiled with its options, if there are any.
function(muster_reuse_precompiled folder)
  get_directory_property(targets DIRECTORY "${folder}" BUILDSYSTEM_TARGETS)
  get_directory_property(is_test DIRECTORY "${folder}" DEFINITION muster_test_headers)
  foreach(target IN LISTS targets)
    foreach(property TYPE SOURCES LINK_LIBRARIES COMPILE_OPTIONS CXX_STANDARD CXX_VISIBILITY_PRESET
        VISIBILITY_INLINES_HIDDEN MUSTER_OPTIMIZE PRECOMPILE_HEADERS)
      get_target_property(${property} ${target} ${property})
    endforeach()
    if(NOT TYPE MATCHES "EXECUTABLE|STATIC|OBJECT" OR NOT SOURCES MATCHES "[.]cpp" OR SOURCES MATCHES "[.]c(;|$)" OR
       NOT CXX_STANDARD EQUAL CMAKE_CXX_STANDARD OR MUSTER_OPTIMIZE OR PRECOMPILE_HEADERS)
      continue()
    elseif(VISIBILITY_INLINES_HIDDEN AND NOT COMPILE_OPTIONS MATCHES "(^|;)-O" AND NOT TYPE STREQUAL EXECUTABLE)
      set(headers plugin)
    elseif(NOT is_test OR CXX_VISIBILITY_PRESET)
      continue()
    elseif(LINK_LIBRARIES MATCHES "GTest::")
      set(headers gtest)
    else()
      set(headers standard)
    endif()
    target_precompile_headers(${target} REUSE_FROM precompiled_${headers})
    target_compile_options(${target} PRIVATE -fpch-preprocess)  # for ccache
  endforeach()
  get_directory_property(folders DIRECTORY "${folder}" SUBDIRECTORIES)
  foreach(inner IN LISTS folders)
    muster_reuse_precompiled("${inner}")
  endforeach()
endfunction()

muster_precompile(plugin)
set_target_properties(precompiled_plugin PROPERTIES CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)
cmake_language(DEFER CALL muster_reuse_precompiled "${CMAKE_CURRENT_SOURCE_DIR}")
