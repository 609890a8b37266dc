# Random actions against real clients. See README.md.
add_test(NAME trial.checks COMMAND ${muster_python} -m system.trial.checks_test)
set_tests_properties(trial.checks PROPERTIES LABELS trial)

# trial_test(NAME LABELS SEEDS [ARGUMENT...])
function(trial_test name labels)
  add_test(NAME trial.${name} COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/run.sh" "${CMAKE_BINARY_DIR}" ${ARGN})
  set_tests_properties(trial.${name} PROPERTIES LABELS "trial;${labels}" TIMEOUT 3600 SKIP_RETURN_CODE 77 ENVIRONMENT TRIAL_ROUND_TRIPS=2)
endfunction()

trial_test(seeds "full;clients" 2-4)
trial_test(search "soak;clients" {seed})
# This seed has three hosts, and a fourth with the embedded broker as their upstream.
if(MUSTER_SANITIZE)
  trial_test(sanitized full 2)
  set_tests_properties(trial.sanitized PROPERTIES RUN_SERIAL ON)
endif()

trial_test(rollouts "full;streams" 9001-9004)
trial_test(restarts "full;cluster" 9200)
trial_test(late_links "full;clients" 9210,9213,9215)
trial_test(adoption "full;gateway" 9094,9109)
trial_test(moves "full;gateway" 9301)
trial_test(moves.kills "full;gateway" 9330)
foreach(seed 9006 9007 9098 9203 9212 9302 9310 9323 9400 9401)
  trial_test(${seed} soak ${seed})
endforeach()
set_tests_properties(trial.9006 PROPERTIES FIXTURES_REQUIRED release-a4d2570)
set_tests_properties(trial.late_links PROPERTIES FIXTURES_REQUIRED release-19a6d954)
