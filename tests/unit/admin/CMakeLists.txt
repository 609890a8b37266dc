muster_tests_of(muster_host_admin)
add_executable(admin_host_test admin_route_test.cpp admin_server_test.cpp host_api_test.cpp lag_test.cpp plugin_report_test.cpp
  sizer_test.cpp swap_judge_test.cpp verdict_test.cpp)
target_link_libraries(admin_host_test PRIVATE muster_host_admin muster_warnings GTest::gmock_main)
gtest_discover_tests(admin_host_test TEST_PREFIX "unit." PROPERTIES LABELS unit)
