# Three hosts on three brokers behind HAProxy, under faults. A run takes the whole machine.
add_test(NAME cluster.faults.checker COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/checker_test.py")
set_tests_properties(cluster.faults.checker PROPERTIES LABELS cluster)

# A fourth argument is appended to the test's name.
function(muster_fault_scenario scenario tier timeout)
  add_test(NAME cluster.faults.${scenario}${ARGN} COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/run.sh" "${CMAKE_BINARY_DIR}" ${scenario})
  set_tests_properties(cluster.faults.${scenario}${ARGN} PROPERTIES
    LABELS "${tier};cluster" TIMEOUT ${timeout} SKIP_RETURN_CODE 77 RUN_SERIAL ON)
endfunction()
muster_fault_scenario(short full 1200)
muster_fault_scenario(unfenced full 600)
muster_fault_scenario(unleased full 600)
muster_fault_scenario(unrepaired full 600)
muster_fault_scenario(rolling full 600)
muster_fault_scenario(upgrade full 3600)
set_tests_properties(cluster.faults.upgrade PROPERTIES FIXTURES_REQUIRED release-7be8ed3e)
muster_fault_scenario(upgrade full 3600 -a4d2570)
set_property(TEST cluster.faults.upgrade-a4d2570 APPEND PROPERTY ENVIRONMENT RELEASE=a4d2570)
set_tests_properties(cluster.faults.upgrade-a4d2570 PROPERTIES FIXTURES_REQUIRED release-a4d2570)
muster_fault_scenario(soak soak 3600)
