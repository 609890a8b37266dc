# The store checks of `muster plugin check`: the shipped stores pass, and each check can fail.
muster_tests_of(muster_host_author memory rocksdb)

add_library(faulty_store MODULE faulty_store.c)
set_target_properties(faulty_store PROPERTIES PREFIX "" C_VISIBILITY_PRESET hidden
  LIBRARY_OUTPUT_DIRECTORY "$<1:${CMAKE_BINARY_DIR}/bad_plugins/faulty_store>")
target_link_libraries(faulty_store PRIVATE muster::sdk muster_warnings)

add_executable(store_check_test store_check_test.cpp)
target_link_libraries(store_check_test PRIVATE
  muster_host_author muster_test_support muster_warnings GTest::gmock_main)
add_dependencies(store_check_test faulty_store memory rocksdb)
gtest_discover_tests(store_check_test TEST_PREFIX "store_check." NO_PRETTY_VALUES
  PROPERTIES LABELS unit TIMEOUT 120)
