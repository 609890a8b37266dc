muster_tests_of(muster_test_world)
add_executable(dispatch_test
  api_table_test.cpp api_versions_test.cpp declared_coordinators_test.cpp fanout_test.cpp find_coordinator_test.cpp
  mirror_topics_test.cpp moved_apis_test.cpp relaying_test.cpp report_topics_test.cpp route_parts_test.cpp)
target_link_libraries(dispatch_test PRIVATE muster_test_world muster_warnings nlohmann_json::nlohmann_json GTest::gmock_main)
gtest_discover_tests(dispatch_test TEST_PREFIX "unit." PROPERTIES LABELS unit)
