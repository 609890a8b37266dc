# What makes a unity build cheaper: precompiled headers, and edited files by themselves. See docs/decisions/build-cost.md.

# Without a unity build, each file must compile by itself, as the lint needs.
if(NOT CMAKE_UNITY_BUILD)
  return()
endif()

# `./dev test SUBJECT` lists the edited files here.
file(APPEND "${CMAKE_BINARY_DIR}/edited.txt" "")
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${CMAKE_BINARY_DIR}/edited.txt")
function(muster_separate_edited)
  file(STRINGS "${CMAKE_BINARY_DIR}/edited.txt" edited)
  if(edited)
    list(TRANSFORM edited PREPEND "${PROJECT_SOURCE_DIR}/")
    muster_targets_below("${PROJECT_SOURCE_DIR}" targets)
    set_source_files_properties(${edited} TARGET_DIRECTORY ${targets} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
  endif()
endfunction()
cmake_language(DEFER CALL muster_separate_edited)

if(CMAKE_DISABLE_PRECOMPILE_HEADERS)
  return()
endif()

# muster_precompile(NAME HEADER...): the common standard headers and these, with the options of the current folder.
function(muster_precompile name)
  set(headers algorithm array atomic charconv chrono deque expected filesystem functional map memory mutex optional ranges
    set span string thread unordered_map unordered_set variant vector ${ARGN})
  if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
    file(CONFIGURE OUTPUT precompiled.cpp CONTENT "")
    add_library(precompiled_${name} OBJECT EXCLUDE_FROM_ALL "${CMAKE_CURRENT_BINARY_DIR}/precompiled.cpp")
    list(TRANSFORM headers REPLACE ".+" "<\\0>")
    target_precompile_headers(precompiled_${name} PRIVATE ${headers})
    target_link_libraries(precompiled_${name} PRIVATE muster_warnings)
  elseif(muster_clang)
    # CMake's own header would put the build folder's path into the result, and so into ccache's keys.
    # An upgraded header may be older than the result, which Clang then refuses.
    list(TRANSFORM headers PREPEND --include=)
    if(name STREQUAL gtest)
      list(PREPEND headers $<TARGET_PROPERTY:GTest::gtest,INTERFACE_COMPILE_OPTIONS>)
    endif()
    file(GLOB packages /var/lib/dpkg/status)
    add_custom_command(OUTPUT "${CMAKE_BINARY_DIR}/${name}.pch" DEPENDS ${packages} COMMAND "${muster_clang}" -std=c++23 -fPIC -w
      -fpch-instantiate-templates -x c++-header /dev/null ${headers} -o "${CMAKE_BINARY_DIR}/${name}.pch" COMMAND_EXPAND_LISTS)
    add_custom_target(precompiled_clang_${name} DEPENDS "${CMAKE_BINARY_DIR}/${name}.pch")
  endif()
endfunction()

# Gives each C++ target the headers that were compiled with its options, if there are any.
function(muster_reuse_precompiled)
  muster_targets_below("${PROJECT_SOURCE_DIR}" targets)
  foreach(target IN LISTS targets)
    foreach(property TYPE SOURCES SOURCE_DIR LINK_LIBRARIES COMPILE_OPTIONS CXX_STANDARD CXX_VISIBILITY_PRESET
        VISIBILITY_INLINES_HIDDEN MUSTER_OPTIMIZE PRECOMPILE_HEADERS)
      get_target_property(${property} ${target} ${property})
    endforeach()
    get_directory_property(is_test DIRECTORY "${SOURCE_DIR}" DEFINITION muster_test_headers)
    get_directory_property(compiler DIRECTORY "${SOURCE_DIR}" DEFINITION CMAKE_CXX_COMPILER_ID)
    if(NOT TYPE MATCHES "EXECUTABLE|STATIC|OBJECT" OR NOT SOURCES MATCHES "[.]cpp" OR SOURCES MATCHES "[.]c(;|$)" OR
       NOT CXX_STANDARD EQUAL CMAKE_CXX_STANDARD OR MUSTER_OPTIMIZE OR PRECOMPILE_HEADERS OR COMPILE_OPTIONS MATCHES -fsanitize)
      continue()
    elseif(VISIBILITY_INLINES_HIDDEN AND NOT COMPILE_OPTIONS MATCHES "(^|[;:])-O" AND NOT TYPE STREQUAL EXECUTABLE)
      set(headers plugin)
    elseif(NOT is_test OR CXX_VISIBILITY_PRESET)
      continue()
    elseif(LINK_LIBRARIES MATCHES "GTest::")
      set(headers gtest)
    else()
      set(headers standard)
    endif()
    if(compiler STREQUAL GNU AND TARGET precompiled_${headers})
      target_precompile_headers(${target} REUSE_FROM precompiled_${headers})
      target_compile_options(${target} PRIVATE -fpch-preprocess)  # for ccache
    elseif(compiler STREQUAL Clang AND TARGET precompiled_clang_${headers})
      add_dependencies(${target} precompiled_clang_${headers})
      target_compile_options(${target} PRIVATE "SHELL:-include-pch ${CMAKE_BINARY_DIR}/${headers}.pch")
    endif()
  endforeach()
endfunction()
cmake_language(DEFER CALL muster_reuse_precompiled)

if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
  muster_precompile(plugin)
  set_target_properties(precompiled_plugin PROPERTIES CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)
endif()
