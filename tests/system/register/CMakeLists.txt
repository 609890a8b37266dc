# The register-consumer protocol with a real host and console consumers.
muster_tests_of(register sockets_kit bad_plugins)
add_executable(register_live_test live_test.cpp ../../commands/command.cpp)
target_link_libraries(register_live_test PRIVATE
  sockets_kit muster_warnings nlohmann_json::nlohmann_json GTest::gmock_main)
add_dependencies(register_live_test muster-register-consumer bad_plugin_assign_crashes
  bad_plugin_assign_misbehaves)
gtest_discover_tests(register_live_test TEST_PREFIX "register."
  PROPERTIES LABELS register TIMEOUT 180)

# Builds the plugin and the consumer from the installed packages, and repeats a live test with them.
add_test(NAME register.out_of_tree
  COMMAND "${CMAKE_COMMAND}" -D "BUILD=${CMAKE_BINARY_DIR}" -D "SOURCE=${PROJECT_SOURCE_DIR}"
    -D "SCRATCH=${CMAKE_CURRENT_BINARY_DIR}/out_of_tree" -D "GENERATOR=${CMAKE_GENERATOR}"
    -D "CXX=${CMAKE_CXX_COMPILER}" -D "SANITIZE=${MUSTER_SANITIZE}"
    -D "LIVE_TEST=$<TARGET_FILE:register_live_test>"
    -P "${CMAKE_CURRENT_SOURCE_DIR}/out_of_tree.cmake")
set_tests_properties(register.out_of_tree PROPERTIES LABELS "full;register" TIMEOUT 900)
