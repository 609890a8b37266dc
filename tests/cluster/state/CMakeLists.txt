# `muster state export` and `import`.
muster_tests_of(muster sockets_kit released_state muster_host_state_file)
find_package(nlohmann_json REQUIRED)
add_executable(state_test ../../commands/command.cpp state_test.cpp)
target_link_libraries(state_test PRIVATE
  muster_host_state_file released_state muster_warnings nlohmann_json::nlohmann_json GTest::gmock_main)
gtest_discover_tests(state_test TEST_PREFIX "cluster.state." PROPERTIES LABELS sockets TIMEOUT 120)
