muster_tests_of(muster_host_config)
add_executable(config_test
  config_files_test.cpp export_names_test.cpp group_options_test.cpp group_tables_test.cpp layers_test.cpp
  load_config_test.cpp nearest_name_test.cpp option_value_test.cpp options_test.cpp set_test.cpp toml_document_test.cpp)
target_link_libraries(config_test PRIVATE muster_host_config muster_test_support muster_warnings GTest::gmock_main)
gtest_discover_tests(config_test TEST_PREFIX "unit." PROPERTIES LABELS unit)
