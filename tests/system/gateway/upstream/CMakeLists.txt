# The cluster client, and all that the gateway does as the service principal.
muster_tests_of(gateway muster)

add_executable(upstream_test
  cluster_test.cpp fake_cluster.cpp host_calls_test.cpp hosted_gateway.cpp life_test.cpp quotas_test.cpp
  obstacles_test.cpp real_kafka_test.cpp "${PROJECT_SOURCE_DIR}/plugins/stores/kafka/broker_pings.cpp")
target_include_directories(upstream_test PRIVATE "${PROJECT_SOURCE_DIR}/plugins/stores/kafka")
target_link_libraries(upstream_test PRIVATE muster::sdk_testing muster_warnings GTest::gmock_main)
muster_doors_of(upstream_test gateway)
gtest_discover_tests(upstream_test TEST_PREFIX "gateway.upstream." TEST_FILTER "-Real*"
  PROPERTIES LABELS unit TIMEOUT 60)

# The upstream of the gateway that runs is an embedded broker.
set(with_muster "${PROJECT_SOURCE_DIR}/tests/with-muster.sh" --build "${CMAKE_BINARY_DIR}")
add_test(NAME gateway.upstream.loops COMMAND ${with_muster} "${CMAKE_CURRENT_SOURCE_DIR}/loops.sh" "${CMAKE_BINARY_DIR}" {})
add_test(NAME gateway.upstream.certificates COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/certificates.sh" "${CMAKE_BINARY_DIR}")
set_tests_properties(gateway.upstream.certificates PROPERTIES LABELS "full;gateway;security" TIMEOUT 120)
set_tests_properties(gateway.upstream.loops PROPERTIES LABELS "sockets;gateway" TIMEOUT 120)

set(with_kafka "${PROJECT_SOURCE_DIR}/tests/system/gateway/with-kafka.sh")
add_test(NAME gateway.upstream.kafka-3.9
  COMMAND "${with_kafka}" 3.9.1 3 $<TARGET_FILE:upstream_test> --gtest_filter=RealCluster.*)
add_test(NAME gateway.upstream.kafka-4.4-secured
  COMMAND "${with_kafka}" --secured 4.4.0 1 $<TARGET_FILE:upstream_test> --gtest_filter=Real*)
set_tests_properties(gateway.upstream.kafka-3.9 gateway.upstream.kafka-4.4-secured
  PROPERTIES LABELS "full;gateway" TIMEOUT 600 SKIP_RETURN_CODE 77)
