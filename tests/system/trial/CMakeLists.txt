# Random actions against real clients. `./dev soak trial` runs further seeds.
add_test(NAME trial.checks COMMAND ${muster_python} -m system.trial.checks_test)
set_tests_properties(trial.checks PROPERTIES LABELS trial)

add_test(NAME trial.seeds COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/run.sh" "${CMAKE_BINARY_DIR}" 2-4)
set_tests_properties(trial.seeds PROPERTIES LABELS "full;trial;clients" TIMEOUT 1800 SKIP_RETURN_CODE 77 PROCESSORS 4)

# This seed has three hosts, and a fourth with the embedded broker as their upstream.
if(MUSTER_SANITIZE)
  add_test(NAME trial.sanitized COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/run.sh" "${CMAKE_BINARY_DIR}" 2)
  set_tests_properties(trial.sanitized PROPERTIES LABELS "full;trial" TIMEOUT 3600 SKIP_RETURN_CODE 77)
endif()

add_test(NAME trial.rollouts COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/run.sh" "${CMAKE_BINARY_DIR}" 9001-9004,9006,9007)
set_tests_properties(trial.rollouts PROPERTIES LABELS "full;trial;streams" TIMEOUT 3600 SKIP_RETURN_CODE 77 PROCESSORS 4
                     FIXTURES_REQUIRED release-a4d2570)

add_test(NAME trial.restarts COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/run.sh" "${CMAKE_BINARY_DIR}" 9200,9203)
set_tests_properties(trial.restarts PROPERTIES LABELS "full;trial;cluster" TIMEOUT 1800 SKIP_RETURN_CODE 77 PROCESSORS 2)

add_test(NAME trial.late_links COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/run.sh" "${CMAKE_BINARY_DIR}" 9210,9212,9213,9215)
set_tests_properties(trial.late_links PROPERTIES LABELS "full;trial;clients" TIMEOUT 1800 SKIP_RETURN_CODE 77 PROCESSORS 2
                     FIXTURES_REQUIRED release-19a6d954)

add_test(NAME trial.on_kafka COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/run.sh" "${CMAKE_BINARY_DIR}" 9400,9401)
set_tests_properties(trial.on_kafka PROPERTIES LABELS "full;trial" TIMEOUT 1800 SKIP_RETURN_CODE 77 PROCESSORS 4)

add_test(NAME trial.adoption COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/run.sh" "${CMAKE_BINARY_DIR}" 9094,9098,9109)
set_tests_properties(trial.adoption PROPERTIES LABELS "full;trial;gateway" TIMEOUT 1800 SKIP_RETURN_CODE 77 PROCESSORS 4)
add_test(NAME trial.moves COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/run.sh" "${CMAKE_BINARY_DIR}" 9301,9302,9310,9323,9330 --jobs 2)
set_tests_properties(trial.moves PROPERTIES LABELS "full;trial;gateway" TIMEOUT 3600 SKIP_RETURN_CODE 77 PROCESSORS 4
                     ENVIRONMENT TRIAL_ROUND_TRIPS=2)
