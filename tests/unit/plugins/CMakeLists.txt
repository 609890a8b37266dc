muster_tests_of(muster_host_plugins bad_plugins)
# What `muster plugin probe --here` runs, without the rest of muster.
add_executable(probe_child probe_child_main.cpp)
target_link_libraries(probe_child PRIVATE muster_host_plugins muster_warnings)

add_executable(plugins_test
  create_test.cpp door_test.cpp manifest_test.cpp probe_test.cpp registry_test.cpp
  table_check_test.cpp)
target_link_libraries(plugins_test PRIVATE
  muster_host_plugins muster_test_support muster_warnings GTest::gmock_main)
add_dependencies(plugins_test bad_plugins probe_child)
gtest_discover_tests(plugins_test TEST_PREFIX "unit." PROPERTIES LABELS unit)
