muster_tests_of(muster_host_net)
add_executable(net_test
  addresses_test.cpp connection_quota_test.cpp frame_budget_test.cpp
  answer_queue_test.cpp frames_test.cpp in_flight_test.cpp local_socket_test.cpp worker_pool_test.cpp)
target_sources(net_test PRIVATE client_timing_test.cpp proxy_header_test.cpp request_stats_test.cpp)
target_link_libraries(net_test PRIVATE muster_host_net muster_test_support muster_warnings GTest::gmock_main)
gtest_discover_tests(net_test TEST_PREFIX "unit." PROPERTIES LABELS unit)

# frames_test.cpp replaces operator new, which only the shared runtime of Clang's TSan allows.
if(MUSTER_SANITIZE MATCHES thread AND CMAKE_CXX_COMPILER_ID STREQUAL Clang)
  execute_process(COMMAND "${CMAKE_CXX_COMPILER}" -print-resource-dir OUTPUT_VARIABLE resources OUTPUT_STRIP_TRAILING_WHITESPACE)
  target_link_options(net_test PRIVATE -shared-libsan "LINKER:-rpath,${resources}/lib/linux")
endif()
