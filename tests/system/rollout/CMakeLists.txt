# The manual's rollout of an assignor, with every template and with the examples of the last release.
muster_tests_of(muster bridge muster_assignor_jar)

# rollout_test(LABELS WORD...)
function(rollout_test labels)
  list(JOIN ARGN . name)
  add_test(NAME rollout.${name} COMMAND ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/rollout_test.py" ${ARGN})
  set_tests_properties(rollout.${name} PROPERTIES LABELS "${labels}" TIMEOUT 1800 SKIP_RETURN_CODE 77)
endfunction()

foreach(language c cpp rust python java)
  foreach(kind consumer share streams)
    rollout_test("full;sdk" ${language} ${kind})
  endforeach()
  rollout_test("full;sdk" ${language} released)
endforeach()
set_tests_properties(rollout.python.consumer PROPERTIES LABELS sdk)
