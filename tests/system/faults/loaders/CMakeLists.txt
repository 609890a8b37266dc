# The host's side of loaders, and the backtraces of crashed children.
foreach(name toy_loader crasher)
  add_library(${name} MODULE ${name}.c)
  target_compile_definitions(${name} PRIVATE _GNU_SOURCE)
  target_compile_options(${name} PRIVATE -g -O0)
  target_link_libraries(${name} PRIVATE muster::sdk muster_warnings)
  set_target_properties(${name} PROPERTIES UNITY_BUILD OFF)  # addr2line 2.40 may name Clang's unity file as the source
endforeach()

foreach(name loaders backtraces libraries)
  add_test(NAME faults.${name} COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py")
  set_tests_properties(faults.${name} PROPERTIES LABELS faults TIMEOUT 900
    ENVIRONMENT "MUSTER_BUILD=${CMAKE_BINARY_DIR};PYTHONPATH=${PROJECT_SOURCE_DIR}/tests")
endforeach()
set_tests_properties(faults.libraries PROPERTIES LABELS "full;faults")
