# The transport between hosts, on loopback.
muster_tests_of(muster_host_net)
add_executable(peer_links_test peer_links_test.cpp)
target_link_libraries(peer_links_test PRIVATE muster_host_net muster_test_support muster_warnings GTest::gmock_main)
add_test(NAME cluster.links COMMAND peer_links_test)
set_tests_properties(cluster.links PROPERTIES LABELS "sockets;cluster" TIMEOUT 120)
