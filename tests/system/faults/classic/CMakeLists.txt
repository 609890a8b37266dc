# Server-side assignment for classic members, which takes the host and two protocol plugins.
add_executable(server_assignment_test server_assignment_test.cpp)
target_link_libraries(server_assignment_test PRIVATE sockets_kit muster_warnings GTest::gmock_main)
gtest_discover_tests(server_assignment_test TEST_PREFIX "sockets." PROPERTIES LABELS sockets TIMEOUT 120)

add_test(NAME sockets.conversion COMMAND ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/conversion_test.py")
set_tests_properties(sockets.conversion PROPERTIES LABELS "full;sockets;consumer")

add_test(NAME client.mixed-protocols COMMAND "${CMAKE_SOURCE_DIR}/tests/with-muster.sh" --build "${CMAKE_BINARY_DIR}"
  --set group.initial.rebalance.delay.ms=15000
  "${CMAKE_SOURCE_DIR}/tests/clients/run-java.sh" "${CMAKE_CURRENT_SOURCE_DIR}" kit.MixedProtocols {})
set_tests_properties(client.mixed-protocols PROPERTIES LABELS "full;clients;classic;consumer" TIMEOUT 700 SKIP_RETURN_CODE 77)
