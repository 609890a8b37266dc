add_executable(formats_test mirror_test.cpp pattern_limits_test.cpp)
target_link_libraries(formats_test PRIVATE sockets_kit muster_warnings GTest::gmock_main)
gtest_discover_tests(formats_test TEST_PREFIX "faults." PROPERTIES LABELS sockets TIMEOUT 120)
