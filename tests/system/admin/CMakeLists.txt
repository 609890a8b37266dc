# The admin API, the console and the metrics, against real hosts and clients.

# muster_admin_test(NAME SCRIPT [LABELS LABEL...] [ARGS ARGUMENT...]) registers admin.NAME, which runs
# a Python script of the current folder. The timeout allows for installing its packages on first use.
function(muster_admin_test name script)
  cmake_parse_arguments(PARSE_ARGV 2 test "" "" "LABELS;ARGS")
  add_test(NAME admin.${name} COMMAND "${CMAKE_CURRENT_FUNCTION_LIST_DIR}/run.sh" "${CMAKE_BINARY_DIR}"
    "${CMAKE_CURRENT_SOURCE_DIR}/${script}" ${test_ARGS})
  list(APPEND test_LABELS admin)
  set_tests_properties(admin.${name} PROPERTIES LABELS "${test_LABELS}" TIMEOUT 900 SKIP_RETURN_CODE 77)
endfunction()

muster_test_subfolders()
