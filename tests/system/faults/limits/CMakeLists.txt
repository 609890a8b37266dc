# The limits of docs/limits.md.
add_library(costly_requests STATIC costly_requests.cpp)
target_link_libraries(costly_requests PUBLIC muster::protocol PRIVATE muster_warnings)

add_executable(limits_test limits_test.cpp)
target_link_libraries(limits_test
  PRIVATE costly_requests sockets_kit muster_host_dispatch muster_warnings GTest::gmock_main)
gtest_discover_tests(limits_test TEST_PREFIX "limits." PROPERTIES LABELS sockets TIMEOUT 300)

add_executable(memory_cap_test memory_cap_test.cpp)
target_link_libraries(memory_cap_test PRIVATE costly_requests sockets_kit muster_warnings GTest::gmock_main)
add_test(NAME limits.memory_cap COMMAND memory_cap_test
  --gtest_filter=*GroupHeartbeat:*/JoinGroup:*/OffsetCommit:*/ShareFetch:*/Produce:*/Metadata)
add_test(NAME limits.memory_cap.all COMMAND memory_cap_test)
set_tests_properties(limits.memory_cap limits.memory_cap.all PROPERTIES LABELS "full;faults" TIMEOUT 1800)
muster_rotate(limits.memory_cap.all)

add_executable(slow_requests_test slow_requests_test.cpp)
target_link_libraries(slow_requests_test PRIVATE sockets_kit muster_host_net muster_warnings GTest::gmock_main)
gtest_discover_tests(slow_requests_test TEST_PREFIX "limits." PROPERTIES LABELS sockets TIMEOUT 120)

set_target_properties(costly_requests memory_cap_test PROPERTIES MUSTER_OPTIMIZE 1)
