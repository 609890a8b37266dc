muster_tests_of(muster_host_api)
add_executable(admin_host_test host_api_test.cpp)
target_link_libraries(admin_host_test PRIVATE muster_host_api muster_warnings GTest::gmock_main)
gtest_discover_tests(admin_host_test TEST_PREFIX "unit." PROPERTIES LABELS unit)
