# Every store plugin through its C table, linked in and loaded from its file; and what is RocksDB's own.
muster_tests_of(memory_static rocksdb_static)
add_library(store_rig STATIC store_rig.cpp)
target_link_libraries(store_rig
  PUBLIC muster_several_plugins memory_static rocksdb_static muster::sdk_testing muster_test_support GTest::gmock ${CMAKE_DL_LIBS}
  PRIVATE muster_warnings)
target_include_directories(store_rig INTERFACE "${CMAKE_CURRENT_SOURCE_DIR}")
add_dependencies(store_rig memory rocksdb)

# What is killed, locked out, or runs out of space.
add_executable(store_child store_child.cpp)
target_link_libraries(store_child PRIVATE store_rig muster_warnings)

add_executable(stores_test
  child.cpp damage_test.cpp faults_test.cpp kill_test.cpp promises_test.cpp reopen_test.cpp)
target_link_libraries(stores_test PRIVATE store_rig GTest::gmock_main muster_warnings)
add_dependencies(stores_test store_child)
gtest_discover_tests(stores_test TEST_PREFIX "stores." PROPERTIES LABELS unit)
