# Each folder registers its own tests. The labels `full` and `soak` put a test in `./dev full` or
# `./dev soak`; every other test runs in `./dev test`. Further labels name its area.
include(GoogleTest)

# muster_tests_of(TARGET...): leaves a folder whose subject is left out, as MUSTER_ONLY and MUSTER_UNIT
# ask; in a whole build a missing target is an error, so that no test goes missing in silence.
macro(muster_tests_of)
  foreach(subject ${ARGN})
    if(NOT TARGET ${subject})
      if(NOT MUSTER_ONLY AND NOT MUSTER_UNIT)
        message(FATAL_ERROR "the tests in this folder need the target ${subject}")
      endif()
      return()
    endif()
  endforeach()
endmacro()

# muster_test_subfolders(): enters every subfolder that has a CMakeLists.txt.
function(muster_test_subfolders)
  file(GLOB lists CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/*/CMakeLists.txt")
  foreach(list IN LISTS lists)
    cmake_path(GET list PARENT_PATH folder)
    add_subdirectory("${folder}")
  endforeach()
endfunction()

# The command that runs a Python test without third-party packages against this build.
set(muster_python env "MUSTER_BUILD=${CMAKE_BINARY_DIR}" "${CMAKE_CURRENT_SOURCE_DIR}/support/python.sh")

if(MUSTER_SANITIZE MATCHES thread)
  set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES "${CMAKE_CURRENT_SOURCE_DIR}/sanitizers/thread.cmake")
elseif(MUSTER_SANITIZE)
  set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES "${CMAKE_CURRENT_SOURCE_DIR}/sanitizers/address.cmake")
endif()

include(build_cost.cmake)

foreach(folder support bad_plugins abi sockets unit simulation fuzz tidy commands differential clients system
    conformance bench)
  add_subdirectory(${folder})
endforeach()
