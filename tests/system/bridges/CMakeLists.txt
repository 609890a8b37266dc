# Assignors in Python and Java. Both languages share journey.sh and faults.py.
muster_tests_of(muster bridge)
set(here "${CMAKE_CURRENT_SOURCE_DIR}")

# bridge_test(NAME LABELS COMMAND...)
function(bridge_test name labels)
  add_test(NAME bridges.${name} COMMAND ${ARGN})
  set_tests_properties(bridges.${name} PROPERTIES LABELS "${labels}" TIMEOUT 900 SKIP_RETURN_CODE 77)
endfunction()

set(in_build "${CMAKE_BINARY_DIR}/plugins/bridge/python")
bridge_test(python.package sdk ${muster_python} "${here}/python_package_test.py")
bridge_test(python.host sdk ${muster_python} "${here}/python_host_test.py" -k exception -k edited -k broken)
bridge_test(python.faults "full;sdk" ${muster_python} "${here}/python_host_test.py")
bridge_test(python.examples "full;sdk" env -C "${PROJECT_SOURCE_DIR}/sdk/python/examples" "PYTHONPATH=${in_build}"
  python3 -B -m unittest examples_test)
bridge_test(python.venv "full;sdk" "${here}/python_venv.sh" "$<TARGET_FILE:muster>")
bridge_test(python.journey "full;sdk" "${here}/installed_journey.sh" "${CMAKE_BINARY_DIR}" python)
foreach(kind consumer share streams)
  bridge_test(python.project.${kind} "full;sdk" "${here}/../authoring/project.sh" "$<TARGET_FILE:muster>" python ${kind})
endforeach()
