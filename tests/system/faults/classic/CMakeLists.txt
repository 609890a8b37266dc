# Server-side assignment for classic members, which takes the host and two protocol plugins.
add_executable(server_assignment_test server_assignment_test.cpp)
target_link_libraries(server_assignment_test PRIVATE sockets_kit muster_warnings GTest::gmock_main)
gtest_discover_tests(server_assignment_test TEST_PREFIX "sockets." PROPERTIES LABELS sockets TIMEOUT 120)

add_test(NAME sockets.conversion COMMAND ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/conversion_test.py")
set_tests_properties(sockets.conversion PROPERTIES LABELS "full;sockets;consumer")
