muster_tests_of(upstream-offsets)
add_library(upstream_offsets_fixture STATIC upstream_fixture.cpp)
target_link_libraries(upstream_offsets_fixture
  PUBLIC muster::sdk_testing muster::protocol muster_test_support GTest::gmock PRIVATE muster_warnings)

add_executable(upstream_offsets_test both_sides_test.cpp placeholder_test.cpp quotas_test.cpp requests_test.cpp
  waiting_members_test.cpp sides_test.cpp)
target_link_libraries(upstream_offsets_test PRIVATE upstream_offsets_fixture group_common muster_warnings GTest::gmock_main)
muster_doors_of(upstream_offsets_test upstream-offsets)
add_executable(move_simulation_test move_simulation_test.cpp "${PROJECT_SOURCE_DIR}/plugins/offsets/upstream/moves/move.cpp")
target_include_directories(move_simulation_test PRIVATE "${PROJECT_SOURCE_DIR}/plugins/offsets/upstream" "${PROJECT_SOURCE_DIR}/tests")
target_link_libraries(move_simulation_test PRIVATE muster::protocol muster::sdk muster_base muster_warnings GTest::gtest_main)
gtest_discover_tests(move_simulation_test PROPERTIES LABELS simulation)
gtest_discover_tests(upstream_offsets_test TEST_PREFIX "unit." PROPERTIES LABELS unit)
