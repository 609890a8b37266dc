add_executable(runtime_test
  assignor_job_test.cpp base_assignor_test.cpp due_times_test.cpp ids_test.cpp metadata_test.cpp offload_test.cpp shard_load_test.cpp shard_mirror_test.cpp
  shard_order_test.cpp shard_ownership_test.cpp shard_reading_test.cpp shard_slow_events_test.cpp shard_threads_test.cpp shard_waiting_test.cpp
  pause_test.cpp share_assignor_test.cpp task_assignor_test.cpp topic_index_test.cpp)
target_link_libraries(runtime_test PRIVATE muster_test_world muster_host_net muster::sdk_testing muster_warnings external::xxhash GTest::gmock GTest::gtest_main)
gtest_discover_tests(runtime_test PROPERTIES LABELS unit)

add_executable(heartbeat_pace_test heartbeat_pace_test.cpp)
target_link_libraries(heartbeat_pace_test PRIVATE muster_host_runtime muster_warnings GTest::gtest_main)
gtest_discover_tests(heartbeat_pace_test PROPERTIES LABELS unit)

add_executable(assignor_memory_test assignor_memory_test.cpp offset_history_test.cpp)
target_link_libraries(assignor_memory_test PRIVATE muster_test_world muster::sdk_testing muster_warnings GTest::gmock GTest::gtest_main)
gtest_discover_tests(assignor_memory_test PROPERTIES LABELS unit)
