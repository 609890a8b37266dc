# Damaged data directories, full disks and exhausted file descriptors, against the built binary.
add_executable(storage_faults_test damage_test.cpp outage_test.cpp workload.cpp)
target_link_libraries(storage_faults_test PRIVATE sockets_kit muster_warnings GTest::gmock_main)
# The damage matrix starts Muster for each damaged file, and a start takes seconds under ASan and UBSan.
gtest_discover_tests(storage_faults_test TEST_PREFIX "faults.storage." TEST_FILTER "-StorageOutage.*:*Killed"
  NO_PRETTY_VALUES PROPERTIES LABELS sockets TIMEOUT 1200)
add_test(NAME faults.storage.killed COMMAND storage_faults_test --gtest_filter=*Killed)
set_tests_properties(faults.storage.killed PROPERTIES LABELS "full;faults" TIMEOUT 900)
gtest_discover_tests(storage_faults_test TEST_PREFIX "faults.storage." TEST_FILTER "StorageOutage.*"
  TEST_LIST storage_outage_tests PROPERTIES LABELS faults TIMEOUT 300)
