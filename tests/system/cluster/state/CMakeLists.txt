# `muster state export` and `import`, and the other commands in a deployment.
muster_tests_of(muster sockets_kit released_state muster_host_cli)
add_executable(state_test ../../../commands/command.cpp deployment_test.cpp state_test.cpp)
target_link_libraries(state_test PRIVATE
  muster_host_cli released_state muster_warnings nlohmann_json::nlohmann_json GTest::gmock_main)
# These limit the size of files, which includes the copies of plugins. Under a sanitizer, the plugins exceed the limit.
set(limited "State.AnExportReplacesOnly*:State.AnInterruptedImport*")
gtest_discover_tests(state_test TEST_PREFIX "cluster.state." TEST_FILTER "-${limited}" PROPERTIES LABELS sockets TIMEOUT 300)
gtest_discover_tests(state_test TEST_PREFIX "cluster.state." TEST_FILTER "${limited}"
  TEST_LIST limited_state_tests PROPERTIES LABELS faults TIMEOUT 300)

add_test(NAME cluster.state.move
  COMMAND "${PROJECT_SOURCE_DIR}/tests/system/gateway/with-kafka.sh" 4.4.0 1
    "${CMAKE_CURRENT_SOURCE_DIR}/move.sh" "$<TARGET_FILE:muster>" {upstream})
set_tests_properties(cluster.state.move PROPERTIES LABELS "full;cluster" TIMEOUT 1200 SKIP_RETURN_CODE 77)
