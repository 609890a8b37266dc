muster_tests_of(muster_test_world)
add_executable(router_test asked_rights_test.cpp assignor_agreement_test.cpp link_messages_test.cpp linkage_test.cpp router_test.cpp)
target_link_libraries(router_test PRIVATE muster_host_dispatch muster_linkage muster_test_world muster_warnings GTest::gmock_main)
gtest_discover_tests(router_test TEST_PREFIX "unit." PROPERTIES LABELS unit)
