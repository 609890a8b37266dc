# Random actions against real clients. See README.md.
add_test(NAME trial.checks COMMAND ${muster_python} -m system.trial.checks_test)
add_test(NAME trial.settling COMMAND ${muster_python} -m system.trial.settling_test)
set_tests_properties(trial.checks trial.settling PROPERTIES LABELS trial)
add_test(NAME trial.expiry COMMAND "${PROJECT_SOURCE_DIR}/tests/system/gateway/with-kafka.sh"
  --config offsets.retention.minutes=1 --config offsets.retention.check.interval.ms=20 4.4.0 1
  ${muster_python} -m system.trial.expiry_test {upstream})
set_tests_properties(trial.expiry PROPERTIES LABELS "trial;full;gateway" TIMEOUT 600 SKIP_RETURN_CODE 77)

# trial_test(NAME LABELS SEEDS [ARGUMENT...])
function(trial_test name labels)
  add_test(NAME trial.${name} COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/run.sh" "${CMAKE_BINARY_DIR}" ${ARGN})
  set_tests_properties(trial.${name} PROPERTIES LABELS "trial;${labels}" TIMEOUT 3600 SKIP_RETURN_CODE 77 ENVIRONMENT TRIAL_ROUND_TRIPS=2)
  # A seed needs both cores while its members start, and its link delays every request if it does not get them.
  set_tests_properties(trial.${name} PROPERTIES RESOURCE_LOCK many_members)
endfunction()

trial_test(seeds "full;clients" 3-4)
trial_test(search "soak;clients" {seed})
# This seed has three hosts, and a fourth with the embedded broker as their upstream.
if(MUSTER_SANITIZE)
  trial_test(sanitized full 2)
  # Beside busy tests, these hosts need longer for a reload than the command waits.
  set_tests_properties(trial.sanitized PROPERTIES RUN_SERIAL ON)
endif()

trial_test(rollouts "full;streams" 9002)
trial_test(restarts "full;cluster" 9200)
trial_test(late_links "full;clients" 9210)
trial_test(adoption "full;gateway" 9094)
trial_test(procedures "full;gateway" 9500,9514)
trial_test(moves "full;gateway" 9301)
set_tests_properties(trial.moves PROPERTIES ENVIRONMENT TRIAL_ROUND_TRIPS=1)
foreach(seed 9001 9003 9004 9007 9098 9109 9203 9212 9215 9302 9310 9323 9330 9340 9343 9350 9503 9506 9604 20964665 677850113 1120715506 1233513076)
  trial_test(${seed} soak ${seed})
endforeach()
# Their 30 groups log in at once. Beside busy tests, Kafka needs longer for a TLS handshake than the gateway waits,
# and a script wakes its busy member after the session has ended.
set_tests_properties(trial.moves trial.9302 trial.9310 trial.9323 trial.9330 trial.9340 trial.9343 PROPERTIES RUN_SERIAL ON)
