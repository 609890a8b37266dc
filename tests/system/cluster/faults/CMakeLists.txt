# Three hosts on three brokers behind HAProxy, under faults. A run takes the whole machine.
add_test(NAME cluster.faults.checker COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/checker_test.py")
set_tests_properties(cluster.faults.checker PROPERTIES LABELS cluster)

# muster_fault_scenario(NAME TIER TIMEOUT SCENARIO [ARGUMENT...])
function(muster_fault_scenario name tier timeout)
  add_test(NAME cluster.faults.${name} COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/run.sh" "${CMAKE_BINARY_DIR}" ${ARGN})
  set_tests_properties(cluster.faults.${name} PROPERTIES LABELS "${tier};cluster" TIMEOUT ${timeout} SKIP_RETURN_CODE 77 RUN_SERIAL ON)
endfunction()
muster_fault_scenario(short full 1200 short)
muster_fault_scenario(search soak 1200 short --seed {seed})
muster_fault_scenario(returning-leaders soak 600 short --faults pause-broker,depose)
muster_fault_scenario(soak soak 3600 soak)
foreach(scenario unfenced unleased unrepaired rolling)
  muster_fault_scenario(${scenario} soak 600 ${scenario})
endforeach()
foreach(scenario upgrade rollback)
  muster_fault_scenario(${scenario} full 3600 ${scenario})
endforeach()

# The cases of one test share their brokers.
muster_fault_scenario(partial.links full 1800 partial broker-cut every-host-cut)
muster_fault_scenario(partial.hosts full 1800 partial host-cut hang planned-stop)
muster_fault_scenario(partial.brokers full 1800 partial few-replicas no-groups broker-faults)
muster_fault_scenario(partial.mixed full 3600 partial mixed)
set_tests_properties(cluster.faults.upgrade cluster.faults.rollback cluster.faults.partial.mixed
  PROPERTIES FIXTURES_REQUIRED release-37e0082f)
muster_fault_scenario(partial.toggle soak 900 partial toggle)
muster_fault_scenario(partial.overload soak 1200 partial overload)
