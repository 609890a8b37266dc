muster_tests_of(group_common)
add_executable(group_common_test codecs_test.cpp drains_test.cpp metadata_hash_test.cpp rollout_test.cpp
  report_test.cpp roster_test.cpp start_metadata_test.cpp)
target_link_libraries(group_common_test PRIVATE
  group_common muster::sdk_testing muster::protocol muster_warnings nlohmann_json::nlohmann_json
  GTest::gmock_main)
gtest_discover_tests(group_common_test TEST_PREFIX "unit." PROPERTIES LABELS unit)
