muster_tests_of(embedded_static)
add_library(embedded_test_kit STATIC broker_rig.cpp kit.cpp rig_host.cpp)
target_include_directories(embedded_test_kit PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}")
target_link_libraries(embedded_test_kit
  PUBLIC embedded_static muster::sdk_testing muster_test_support PRIVATE muster_warnings)

add_executable(embedded_test
  admin_apis_test.cpp authorisation_test.cpp codec_test.cpp concurrency_test.cpp crash_test.cpp
  create_topics_test.cpp delete_records_test.cpp describe_test.cpp
  fetch_session_test.cpp fetch_test.cpp garbage_test.cpp idempotence_test.cpp list_offsets_test.cpp log_test.cpp long_poll_test.cpp metadata_test.cpp
  partition_test.cpp plugin_file_test.cpp producer_snapshot_test.cpp produce_test.cpp replica_log_dirs_test.cpp
  restart_test.cpp retention_test.cpp disk_storage_test.cpp topic_changes_test.cpp
  topic_configs_test.cpp)
target_link_libraries(embedded_test
  PRIVATE embedded_test_kit GTest::gmock_main ${CMAKE_DL_LIBS} muster_warnings)
target_sources(embedded_test PRIVATE older_segments_test.cpp)

add_executable(embedded_security_test security_test.cpp)
target_link_libraries(embedded_security_test
  PRIVATE embedded_test_kit GTest::gmock_main muster_warnings)
gtest_discover_tests(embedded_security_test TEST_PREFIX "embedded." PROPERTIES LABELS unit)

add_executable(embedded_transactions_test transactions_test.cpp)
target_link_libraries(embedded_transactions_test
  PRIVATE embedded_test_kit GTest::gmock_main muster_warnings)
gtest_discover_tests(embedded_transactions_test TEST_PREFIX "embedded." PROPERTIES LABELS unit)

# What crash_test kills.
add_executable(embedded_appender appender.cpp)
target_link_libraries(embedded_appender PRIVATE embedded_test_kit muster_warnings)

add_dependencies(embedded_test embedded embedded_appender)
gtest_discover_tests(embedded_test TEST_PREFIX "embedded." PROPERTIES LABELS unit)
# Every sentence about a broker again, with the log on disk.
gtest_discover_tests(embedded_test TEST_PREFIX "embedded.disk." TEST_LIST embedded_disk_tests
  TEST_FILTER "-Codec*:Log/*:DurableStorage.*:Crash.*:Restart.*:RetainedFrom.*:TopicConfigDefaults.*"
  PROPERTIES LABELS unit ENVIRONMENT MUSTER_TEST_LOG_STORAGE=disk)
