muster_tests_of(muster_host_dispatch muster_host_config)
add_executable(configs_test
  alter_configs_test.cpp config_records_test.cpp config_rig.cpp copied_configs_test.cpp
  describe_configs_test.cpp features_test.cpp file_configs_test.cpp list_config_resources_test.cpp route_configs_test.cpp)
target_include_directories(configs_test PRIVATE ../config)
target_link_libraries(configs_test PRIVATE
  muster_host_dispatch muster::sdk_testing muster_warnings GTest::gmock_main)
gtest_discover_tests(configs_test TEST_PREFIX "unit." PROPERTIES LABELS unit)
