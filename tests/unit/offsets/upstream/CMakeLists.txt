muster_tests_of(upstream-offsets)
add_executable(upstream_offsets_test placeholder_test.cpp requests_test.cpp upstream_fixture.cpp)
target_link_libraries(upstream_offsets_test PRIVATE
  muster::sdk_testing muster::protocol muster_warnings GTest::gmock_main)
muster_doors_of(upstream_offsets_test upstream-offsets)
gtest_discover_tests(upstream_offsets_test TEST_PREFIX "unit." PROPERTIES LABELS unit)
