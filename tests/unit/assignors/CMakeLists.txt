# The kit (groups, calls through the C table) serves tests/bench/assignors too.
add_library(assignor_test_kit STATIC group.cpp assignor.cpp plugin_files.cpp plugin_library.cpp rack_model.cpp vector_file.cpp)
target_include_directories(assignor_test_kit PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}")
target_link_libraries(assignor_test_kit
  PUBLIC muster::sdk_testing range_static uniform_static muster_several_plugins ${CMAKE_DL_LIBS} PRIVATE muster_test_support ZLIB::ZLIB muster_warnings)
add_dependencies(assignor_test_kit failover lag-aware range spread uniform weighted)

add_executable(assignors_test
  outcome.cpp kafka_cases.cpp kafka_cases_test.cpp rack_option_test.cpp
  racks_test.cpp random_groups_test.cpp random_racks_test.cpp range_test.cpp uniform_test.cpp)
target_link_libraries(assignors_test
  PRIVATE assignor_test_kit GTest::gmock_main ZLIB::ZLIB muster_warnings)
gtest_discover_tests(assignors_test PROPERTIES LABELS unit)

add_executable(assignor_policies_test lag_aware_test.cpp policies_test.cpp)
target_link_libraries(assignor_policies_test PRIVATE assignor_test_kit GTest::gtest_main muster_warnings)
gtest_discover_tests(assignor_policies_test PROPERTIES LABELS unit)

add_executable(spread_test spread_test.cpp)
target_link_libraries(spread_test PRIVATE assignor_test_kit GTest::gtest_main muster_warnings)
gtest_discover_tests(spread_test PROPERTIES LABELS unit)

# The same for task assignors.
add_library(task_assignor_test_kit STATIC streams_group.cpp task_assignor.cpp)
target_link_libraries(task_assignor_test_kit
  PUBLIC assignor_test_kit assignor_tasks sticky_static PRIVATE muster_warnings)
add_dependencies(task_assignor_test_kit rack-aware sticky task-balance)

add_executable(task_assignors_test
  balanced_test.cpp lag_aware_tasks_test.cpp rack_aware_test.cpp random_streams.cpp random_streams_test.cpp random_zones_test.cpp
  sticky_kafka_test.cpp sticky_rolling_test.cpp sticky_test.cpp streams_outcome.cpp task_cases.cpp)
target_link_libraries(task_assignors_test
  PRIVATE task_assignor_test_kit GTest::gmock_main ZLIB::ZLIB muster_warnings)
gtest_discover_tests(task_assignors_test PROPERTIES LABELS unit)

# The same for share assignors.
add_executable(share_assignors_test share_pooled_test.cpp share_simple_test.cpp share_stories_test.cpp share_story.cpp)
target_link_libraries(share_assignors_test
  PRIVATE assignor_test_kit GTest::gmock_main muster_warnings)
add_dependencies(share_assignors_test share-pooled share-simple)
gtest_discover_tests(share_assignors_test PROPERTIES LABELS unit)

set_target_properties(assignor_test_kit task_assignor_test_kit PROPERTIES MUSTER_OPTIMIZE 1)
