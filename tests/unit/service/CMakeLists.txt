muster_tests_of(muster_host_service)
add_executable(service_test assignor_options_test.cpp border_check_test.cpp data_folder_test.cpp group_overview_test.cpp)
target_link_libraries(service_test PRIVATE muster_host_service muster_test_world muster_test_support muster_warnings GTest::gmock_main)
gtest_discover_tests(service_test TEST_PREFIX "unit." PROPERTIES LABELS unit)
# Its namespace muster::host::testing would hide that of GoogleTest from the other files.
set_source_files_properties(assignor_options_test.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
