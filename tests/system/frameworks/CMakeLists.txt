# Stream processors that build on classic consumer groups.
foreach(part Quix Faust)
  add_test(NAME frameworks.${part} COMMAND "${CMAKE_SOURCE_DIR}/tests/support/venv.sh" frameworks-python
    "${CMAKE_CURRENT_SOURCE_DIR}/requirements.txt" "${CMAKE_CURRENT_SOURCE_DIR}/frameworks_test.py" ${part})
  set_tests_properties(frameworks.${part} PROPERTIES LABELS "full;clients" TIMEOUT 900 SKIP_RETURN_CODE 77
    ENVIRONMENT "MUSTER_BUILD=${CMAKE_BINARY_DIR}")
endforeach()
