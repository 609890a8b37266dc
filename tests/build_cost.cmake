# What makes the tests cheap to compile; see docs/decisions/build-cost.md.

# Test code takes longer to compile than to run, so it is not optimised; the code under test is.
# A target that computes much sets MUSTER_OPTIMIZE to 1, and a benchmark has 2.
set(level $<TARGET_PROPERTY:MUSTER_OPTIMIZE>)
add_compile_options(-O$<IF:$<BOOL:${level}>,${level},0>)
if(NOT CMAKE_BUILD_TYPE STREQUAL Debug OR MUSTER_SANITIZE)
  add_compile_options(-g0)
endif()

# Clang's precompiled headers are made without definitions.
remove_definitions(${muster_monotonic_waits})

# Clang compiles the tests faster than GCC, whose library it uses. The glob notices a later installation.
if(CMAKE_UNITY_BUILD AND NOT CMAKE_CROSSCOMPILING AND "${CMAKE_CXX_COMPILER_ID} ${CMAKE_CXX_COMPILER_VERSION}" MATCHES "^(GNU 16|Clang 22)")
  file(GLOB muster_clang CONFIGURE_DEPENDS /usr/bin/clang++-22)
endif()
# Clang does not find a GCC outside /usr by itself, and then takes the system's older library.
if(muster_clang AND CMAKE_CXX_COMPILER_ID STREQUAL GNU)
  execute_process(COMMAND "${muster_clang}" -E -dM -include version -x c++ /dev/null OUTPUT_VARIABLE macros ERROR_QUIET)
  if(NOT macros MATCHES "_GLIBCXX_RELEASE 16")
    message(NOTICE "GCC compiles the tests, because ${muster_clang} does not use the C++ library of GCC 16.")
    set(muster_clang "")
  endif()
endif()
set(product_compiler_id ${CMAKE_CXX_COMPILER_ID})
set(product_compile_rule "${CMAKE_CXX_COMPILE_OBJECT}")

# muster_compile_with(clang|product): the compiler of this folder's C++ files, and of the folders that it enters afterwards.
# With Clang, a file has the same command in the release and sanitizer presets, so they share it through ccache.
macro(muster_compile_with compiler)
  set(CMAKE_CXX_COMPILER_ID ${product_compiler_id})
  set(CMAKE_CXX_COMPILE_OBJECT "${product_compile_rule}")
  if("${compiler}" STREQUAL "clang" AND muster_clang)
    set(CMAKE_CXX_COMPILER_ID Clang)
    string(REPLACE "<CMAKE_CXX_COMPILER>" "${muster_clang}" CMAKE_CXX_COMPILE_OBJECT "${product_compile_rule}")
    set(CMAKE_CXX23_STANDARD_COMPILE_OPTION -std=c++23)
    set(CMAKE_CXX_FLAGS_RELWITHDEBINFO "")
    set(CMAKE_CXX_FLAGS_DEBUG "")
  endif()
endmacro()
muster_compile_with(clang)

if(NOT COMMAND muster_precompile)
  return()
endif()

# The headers are precompiled for libraries, so executables must not get -fPIE.
set(CMAKE_CXX_COMPILE_OPTIONS_PIE ${CMAKE_CXX_COMPILE_OPTIONS_PIC})
add_compile_options($<$<COMPILE_LANG_AND_ID:CXX,GNU>:-ffold-simple-inlines>)

set(muster_test_headers fstream random sstream)
muster_precompile(standard ${muster_test_headers})
muster_precompile(gtest ${muster_test_headers} gmock/gmock.h)
if(TARGET precompiled_gtest)
  target_link_libraries(precompiled_gtest PRIVATE GTest::gmock)
endif()
