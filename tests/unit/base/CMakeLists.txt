muster_tests_of(muster_base)
add_executable(base_test
  ascii_test.cpp descriptor_test.cpp durable_file_test.cpp log_throttle_test.cpp member_names_test.cpp secrets_test.cpp
  subprocess_test.cpp temporary_directory_test.cpp text_file_test.cpp threads_test.cpp topic_balance_test.cpp)
target_include_directories(base_test PRIVATE "${PROJECT_SOURCE_DIR}/tests")
target_link_libraries(base_test PRIVATE muster_base muster_warnings GTest::gmock_main)
# No test can cut the power, so this one observes the calls that decide what would survive.
target_link_options(base_test PRIVATE LINKER:--wrap=fsync LINKER:--wrap=rename)
gtest_discover_tests(base_test TEST_PREFIX "unit." PROPERTIES LABELS unit)
