# Large topologies and wide offset requests in a running host.
add_executable(growth_test large_topologies_test.cpp wide_offsets_test.cpp)
target_link_libraries(growth_test PRIVATE sockets_kit muster_warnings GTest::gmock_main)
gtest_discover_tests(growth_test TEST_PREFIX "sockets." PROPERTIES LABELS sockets TIMEOUT 120)
