# One shard's log over a partition in memory. The library leaves out the plugin's Kafka client.
file(GLOB log_sources CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/plugins/stores/kafka/log/*.cpp")
add_library(state_log_kit STATIC fake_partition.cpp ${log_sources})
target_include_directories(state_log_kit PUBLIC "${PROJECT_SOURCE_DIR}/plugins/stores/kafka")
target_link_libraries(state_log_kit PUBLIC muster::sdk muster::protocol muster_base muster_test_support PRIVATE external::lz4 external::zstd muster_warnings)

add_executable(state_log_test compression_test.cpp format_test.cpp harm_test.cpp release_test.cpp repair_test.cpp shard_log_test.cpp takeover_test.cpp)
target_link_libraries(state_log_test PRIVATE state_log_kit GTest::gmock_main muster_warnings)
gtest_discover_tests(state_log_test TEST_PREFIX "state_log." TEST_FILTER "-*Soak*" PROPERTIES LABELS unit)
add_test(NAME state_log_soak COMMAND state_log_test --gtest_filter=*Soak* --gtest_random_seed={seed})
set_tests_properties(state_log_soak PROPERTIES LABELS soak)
set_target_properties(state_log_kit PROPERTIES MUSTER_OPTIMIZE 1)
