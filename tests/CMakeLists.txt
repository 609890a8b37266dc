# Each folder registers its own tests. The labels `full` and `soak` put a test in `./dev full` or `./dev soak`; every other
# test runs in `./dev test`. The label `tree` marks a test that reads all files. Further labels name its area.
include(GoogleTest)
include(unit_tests.cmake)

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

# muster_rotate(TEST...): moves variants of a slow test from `./dev full` to `./dev soak`.
function(muster_rotate)
  foreach(test IN LISTS ARGN)
    get_test_property(${test} LABELS labels)
    list(TRANSFORM labels REPLACE "^full$" soak)
    set_tests_properties(${test} PROPERTIES LABELS "${labels}")
  endforeach()
endfunction()

# The command that runs a Python test without third-party packages against this build.
set(muster_python env "MUSTER_BUILD=${CMAKE_BINARY_DIR}" "${CMAKE_CURRENT_SOURCE_DIR}/support/python.sh")

include(build_cost.cmake)
set(folders support bad_plugins abi sockets unit simulation fuzz tidy commands differential clients system conformance bench runner)
if(MUSTER_SANITIZE)
  include(sanitizers/build.cmake)
  list(REMOVE_ITEM folders abi tidy conformance runner)
endif()
foreach(folder IN LISTS folders)
  add_subdirectory(${folder})
endforeach()

# Scripts load these without declaring them, so `./dev test SUBJECT` builds them all.
add_custom_target(test_plugins)
muster_targets_below("${CMAKE_CURRENT_SOURCE_DIR}" targets)
foreach(target IN LISTS targets)
  get_target_property(type ${target} TYPE)
  if(type STREQUAL MODULE_LIBRARY)
    add_dependencies(test_plugins ${target})
  endif()
endforeach()
