# Real clients on the default timing, through crashes, stalls, slow links and outages.
set(script "${CMAKE_CURRENT_SOURCE_DIR}/../admin/run.sh" "${CMAKE_BINARY_DIR}" "${CMAKE_CURRENT_SOURCE_DIR}/hand_over_test.py")
add_test(NAME hand_over.crash COMMAND ${script} HandOver.test_crash)
set_tests_properties(hand_over.crash PROPERTIES LABELS clients TIMEOUT 600 SKIP_RETURN_CODE 77)
foreach(fault stall slow_link outage)
  add_test(NAME hand_over.${fault} COMMAND ${script} HandOver.test_${fault})
  set_tests_properties(hand_over.${fault} PROPERTIES LABELS "full;clients" TIMEOUT 600 SKIP_RETURN_CODE 77)
endforeach()
foreach(mode embedded gateway hosts)
  add_test(NAME hand_over.uncommitted.${mode} COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/../admin/run.sh" "${CMAKE_BINARY_DIR}"
    "${CMAKE_CURRENT_SOURCE_DIR}/uncommitted_test.py" Uncommitted.test_${mode})
  set_tests_properties(hand_over.uncommitted.${mode} PROPERTIES PROCESSORS 2 LABELS "full;clients" TIMEOUT 600 SKIP_RETURN_CODE 77)
endforeach()
set_tests_properties(hand_over.uncommitted.embedded PROPERTIES LABELS clients)
