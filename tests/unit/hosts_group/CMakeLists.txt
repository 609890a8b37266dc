# The hosts' group: its format, the leader's decisions, and members against a real coordinator.
muster_tests_of(muster)

file(GLOB sources CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/plugins/stores/kafka/hosts/*.cpp")
add_executable(membership_test leader_test.cpp membership_test.cpp ${sources})
target_include_directories(membership_test PRIVATE "${PROJECT_SOURCE_DIR}/plugins/stores/kafka")
target_link_libraries(membership_test PRIVATE muster_cluster_client muster::sdk muster_test_support muster_warnings GTest::gmock_main)
gtest_discover_tests(membership_test TEST_PREFIX "cluster.membership." TEST_FILTER "-HostsGroup.*"
  PROPERTIES LABELS unit TIMEOUT 60)

set(live $<TARGET_FILE:membership_test> --gtest_filter=HostsGroup.*)
add_test(NAME cluster.membership.embedded
  COMMAND "${PROJECT_SOURCE_DIR}/tests/with-muster.sh" --build "${CMAKE_BINARY_DIR}" --set group.min.session.timeout.ms=1000
    env KAFKA_UPSTREAM={} SESSION_MS=1500 ${live})
set_tests_properties(cluster.membership.embedded PROPERTIES LABELS "sockets;cluster" TIMEOUT 120)
foreach(version 3.9.1 4.4.0)
  add_test(NAME cluster.membership.kafka-${version}
    COMMAND "${PROJECT_SOURCE_DIR}/tests/system/gateway/with-kafka.sh" ${version} 1 env SESSION_MS=6000 ${live})
  set_tests_properties(cluster.membership.kafka-${version} PROPERTIES LABELS "full;cluster" TIMEOUT 600 SKIP_RETURN_CODE 77)
endforeach()
