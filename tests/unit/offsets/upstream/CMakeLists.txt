muster_tests_of(upstream-offsets)
add_library(upstream_offsets_fixture STATIC upstream_fixture.cpp)
target_link_libraries(upstream_offsets_fixture
  PUBLIC muster::sdk_testing muster::protocol muster_test_support GTest::gmock PRIVATE muster_warnings)

add_executable(upstream_offsets_test both_sides_test.cpp placeholder_test.cpp quotas_test.cpp requests_test.cpp
  waiting_members_test.cpp)
target_link_libraries(upstream_offsets_test PRIVATE upstream_offsets_fixture group_common muster_warnings GTest::gmock_main)
muster_doors_of(upstream_offsets_test upstream-offsets)
gtest_discover_tests(upstream_offsets_test TEST_PREFIX "unit." PROPERTIES LABELS unit)
