muster_tests_of(muster bad_plugins classic consumer offsets embedded)
add_executable(cli_test cli_test.cpp cluster_status_test.cpp command_config_test.cpp main.cpp remote_test.cpp
  near_miss_test.cpp reports_test.cpp reset_arguments_test.cpp)
target_compile_definitions(cli_test PRIVATE MUSTER_VERSION="${PROJECT_VERSION}")
target_link_libraries(cli_test PRIVATE muster_host_cli muster_test_support muster_warnings GTest::gmock
                                       nlohmann_json::nlohmann_json)
add_dependencies(cli_test bad_plugins)
gtest_discover_tests(cli_test TEST_PREFIX "unit." PROPERTIES LABELS unit)

# serve, check and config show with the built binary and the real plugins.
add_executable(config_commands_test config_commands_test.cpp ../../commands/command.cpp)
target_link_libraries(config_commands_test PRIVATE
  sockets_kit muster_warnings nlohmann_json::nlohmann_json GTest::gmock_main)
add_dependencies(config_commands_test bad_plugins)
gtest_discover_tests(config_commands_test TEST_PREFIX "commands." PROPERTIES LABELS sockets TIMEOUT 120)

# The shipped configurations with the real plugins, as far as `serve` goes before it listens.
file(GLOB shipped CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/config/*.toml")
foreach(file IN LISTS shipped)
  cmake_path(GET file STEM name)
  set(command check)
  # These need certificates and a cluster. The tests gateway.example and cluster.refusals have those.
  if(name MATCHES "^(gateway|cluster)$")
    set(command config show)
  endif()
  add_test(NAME unit.muster_check_${name} COMMAND muster ${command} "${file}")
  set_tests_properties(unit.muster_check_${name} PROPERTIES LABELS unit)
endforeach()
