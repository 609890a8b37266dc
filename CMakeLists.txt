cmake_minimum_required(VERSION 4.4)

# A project that includes Muster, as FetchContent does, gets only the SDK unless it sets MUSTER_ONLY.
# This comes before project(), which would require both a C and a C++ compiler.
if(NOT CMAKE_CURRENT_SOURCE_DIR STREQUAL CMAKE_SOURCE_DIR AND NOT MUSTER_ONLY)
  add_subdirectory(sdk)
  return()
endif()

project(muster VERSION 0.5.0 LANGUAGES C CXX
  DESCRIPTION "A Kafka group coordinator composed from plugins")

list(APPEND CMAKE_MODULE_PATH "${CMAKE_CURRENT_SOURCE_DIR}/cmake")
include(GNUInstallDirs)
include(MusterCompiler)
include(MusterLibraries)
include(MusterPrecompiled)
include(MusterVersion)

option(MUSTER_TESTS "Build the tests" ON)
set(MUSTER_ONLY "" CACHE STRING "Only the folders with these names (empty: all)")

# A folder that is switched off must not cost anything, so each is entered only when it is wanted.
set(muster_folders "")
foreach(folder protocol sdk protocol/client host plugins cmake/packaging tests)
  cmake_path(GET folder FILENAME name)
  if((NOT MUSTER_ONLY OR name IN_LIST MUSTER_ONLY) AND (MUSTER_TESTS OR NOT folder STREQUAL "tests") AND
     EXISTS "${CMAKE_CURRENT_SOURCE_DIR}/${folder}/CMakeLists.txt")
    list(APPEND muster_folders ${folder})
  endif()
endforeach()

include(MusterDependencies)
if(tests IN_LIST muster_folders)
  enable_testing()
endif()
foreach(folder IN LISTS muster_folders)
  add_subdirectory(${folder})
endforeach()
