# Listeners, descriptors and network buffers of a live host.
add_executable(net_faults_test buffers_test.cpp descriptors_test.cpp fetch_test.cpp listeners_test.cpp traffic.cpp)
target_link_libraries(net_faults_test PRIVATE sockets_kit muster_warnings GTest::gmock_main)
gtest_discover_tests(net_faults_test TEST_PREFIX "faults.net." PROPERTIES LABELS sockets TIMEOUT 120)
