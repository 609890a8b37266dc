# `muster topic` and `muster group` as people call them: the built binary, asking a real host. Label
# sockets.
muster_tests_of(muster sockets_test embedded consumer offsets)
add_executable(commands_test
  assignors_test.cpp command.cpp failures_test.cpp groups_test.cpp topics_test.cpp usage_test.cpp)
target_link_libraries(commands_test PRIVATE
  sockets_kit muster_warnings nlohmann_json::nlohmann_json GTest::gmock_main)
add_dependencies(commands_test bad_plugin_assign_fails)
gtest_discover_tests(commands_test TEST_PREFIX "commands." PROPERTIES LABELS sockets TIMEOUT 120)
add_test(NAME commands.repeats COMMAND ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/repeats_test.py")
set_tests_properties(commands.repeats PROPERTIES LABELS sockets TIMEOUT 120)

add_test(NAME gateway.commands.leaders
  COMMAND "${PROJECT_SOURCE_DIR}/tests/system/gateway/with-kafka.sh" 3.9.1 3
    "${PROJECT_SOURCE_DIR}/tests/with-muster.sh" --build "${CMAKE_BINARY_DIR}" --upstream {upstream}
    "${CMAKE_CURRENT_SOURCE_DIR}/leaders.sh" "$<TARGET_FILE:muster>" {})
# These settings make followers learn each high watermark five seconds late.
add_test(NAME gateway.commands.followers
  COMMAND "${PROJECT_SOURCE_DIR}/tests/system/gateway/with-kafka.sh"
    --config replica.fetch.min.bytes=10000000 --config replica.fetch.wait.max.ms=5000
    --config offsets.topic.replication.factor=1 --config min.insync.replicas=1 3.9.1 3
    "${PROJECT_SOURCE_DIR}/tests/system/admin/run.sh" "${CMAKE_BINARY_DIR}" "${CMAKE_CURRENT_SOURCE_DIR}/followers_test.py")
add_test(NAME gateway.commands.list
  COMMAND "${PROJECT_SOURCE_DIR}/tests/system/gateway/with-kafka.sh" 4.4.0 2
    "${PROJECT_SOURCE_DIR}/tests/system/admin/run.sh" "${CMAKE_BINARY_DIR}" "${CMAKE_CURRENT_SOURCE_DIR}/list_test.py" {upstream})
set_tests_properties(gateway.commands.leaders gateway.commands.followers gateway.commands.list
  PROPERTIES LABELS "full;gateway" TIMEOUT 1200 SKIP_RETURN_CODE 77)

set(resets "${PROJECT_SOURCE_DIR}/tests/system/admin/run.sh" "${CMAKE_BINARY_DIR}" "${CMAKE_CURRENT_SOURCE_DIR}/reset_offsets_test.py")
add_test(NAME commands.reset_offsets COMMAND ${resets})
add_test(NAME gateway.commands.reset_offsets
  COMMAND "${PROJECT_SOURCE_DIR}/tests/system/gateway/with-kafka.sh" 3.9.1 3 ${resets} {upstream})
set_tests_properties(commands.reset_offsets PROPERTIES LABELS "full;console" TIMEOUT 900 SKIP_RETURN_CODE 77)
set_tests_properties(gateway.commands.reset_offsets PROPERTIES LABELS "full;gateway" TIMEOUT 1200 SKIP_RETURN_CODE 77)
muster_rotate(commands.reset_offsets)
