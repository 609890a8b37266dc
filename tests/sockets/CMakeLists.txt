# A real host, the built binary, and raw TCP clients. Label sockets.
muster_tests_of(muster embedded rocksdb bad_plugins)

# Starts a host and talks to it. Also used by tests/commands and tests/bad_plugins.
add_library(sockets_kit STATIC client.cpp heartbeats.cpp served.cpp streams_member.cpp topics.cpp)
target_include_directories(sockets_kit INTERFACE "${CMAKE_CURRENT_SOURCE_DIR}")
target_link_libraries(sockets_kit PUBLIC muster::protocol muster_test_support GTest::gmock PRIVATE muster_warnings)
get_property(plugins GLOBAL PROPERTY MUSTER_PLUGINS)
add_dependencies(sockets_kit muster ${plugins})

add_executable(sockets_test
  assignor_sleeps_test.cpp configs_test.cpp dead_letters_test.cpp drain_test.cpp garbage_test.cpp
  pipelining_test.cpp racks_test.cpp refusals_test.cpp restart_test.cpp share_state_test.cpp silent_clients_test.cpp starting_test.cpp
  streams_groups_test.cpp valid_frames.cpp)
target_link_libraries(sockets_test PRIVATE sockets_kit muster_warnings GTest::gmock_main)
add_dependencies(sockets_test bad_plugins)
gtest_discover_tests(sockets_test TEST_PREFIX "sockets." PROPERTIES LABELS sockets TIMEOUT 120)
