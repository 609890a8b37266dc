muster_tests_of(streams)
# Also used by the fuzz targets.
add_library(streams_test_kit STATIC notation.cpp task_run.cpp)
target_include_directories(streams_test_kit PUBLIC "${PROJECT_SOURCE_DIR}/host")
target_link_libraries(streams_test_kit
  PUBLIC streams_static muster::sdk_testing muster_test_support PRIVATE muster_warnings)

muster_tests_of(muster_host_config)
add_executable(streams_test
  beat.cpp streams_rig.cpp vectors.cpp topology_limits_test.cpp
  assignment_test.cpp commit_fence_test.cpp configured_topology_test.cpp endpoints_test.cpp
  garbage_test.cpp handing_over_test.cpp kafka_steps_test.cpp kafka_topologies_test.cpp joining_test.cpp tools_test.cpp topology_updates_test.cpp
  member_test.cpp metadata_hash_test.cpp owners_test.cpp reconciliation_test.cpp random_walk_test.cpp records_test.cpp remembered_test.cpp
  settings_test.cpp status_test.cpp steady_test.cpp topology_test.cpp validation_test.cpp warmups_test.cpp
  report_test.cpp application.cpp queries_test.cpp state_placement_test.cpp topology_changes_test.cpp)
target_link_libraries(streams_test PRIVATE
  streams_test_kit muster_host_config muster::sdk_testing muster::protocol muster_test_allocations muster_warnings GTest::gmock_main ZLIB::ZLIB)
muster_doors_of(streams_test streams)
gtest_discover_tests(streams_test TEST_PREFIX "unit." PROPERTIES LABELS unit)

# Runs the classic plugin beside this one.
muster_tests_of(classic)
add_executable(migration_test beat.cpp streams_rig.cpp migration_world.cpp migration_test.cpp)
target_link_libraries(migration_test PRIVATE
  streams_test_kit muster::sdk_testing muster::protocol muster_warnings GTest::gmock_main)
muster_doors_of(migration_test streams)
add_dependencies(migration_test classic)
gtest_discover_tests(migration_test TEST_PREFIX "unit." PROPERTIES LABELS unit)
