if(MUSTER_SANITIZE MATCHES thread)
  add_compile_definitions(MUSTER_UNDER_TSAN)
elseif(MUSTER_SANITIZE)
  add_compile_definitions(MUSTER_UNDER_ASAN)
endif()

add_executable(process_faults_test callbacks_test.cpp isolated_host_test.cpp left_state_test.cpp)
target_link_libraries(process_faults_test PRIVATE sockets_kit muster_warnings GTest::gmock_main)
add_dependencies(process_faults_test bad_plugin_decide_misbehaves bad_plugin_assign_crashes
  bad_plugin_assign_misbehaves)
gtest_discover_tests(process_faults_test TEST_PREFIX "faults." PROPERTIES LABELS faults TIMEOUT 120)

add_executable(isolation_test isolation_test.cpp)
target_link_libraries(isolation_test PRIVATE muster_host_plugins
  muster::sdk_testing muster_test_support muster_warnings GTest::gmock_main)
add_dependencies(isolation_test muster range share-simple sticky uniform
  bad_plugin_assign_misbehaves bad_plugin_entry_crashes bad_plugin_entry_hangs)
gtest_discover_tests(isolation_test TEST_PREFIX "faults." PROPERTIES LABELS faults TIMEOUT 120
  FAIL_REGULAR_EXPRESSION "runtime error:|Sanitizer:")
