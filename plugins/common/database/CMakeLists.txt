# RocksDB with damage checks and recovery from write failures. A library that plugins link, not a plugin.
find_package(Threads REQUIRED)
find_path(ROCKSDB_INCLUDE rocksdb/db.h REQUIRED)
find_library(ROCKSDB_LIBRARY rocksdb REQUIRED)

add_library(plugin_database STATIC
  database.cpp fail_stop.cpp faults.cpp files.cpp inspection.cpp ledger.cpp wal_scan.cpp)
target_link_libraries(plugin_database
  PUBLIC muster::sdk muster::protocol "${ROCKSDB_LIBRARY}" Threads::Threads
  PRIVATE muster_warnings)
target_include_directories(plugin_database PUBLIC
  "$<BUILD_INTERFACE:${CMAKE_CURRENT_SOURCE_DIR}/include>")
set_target_properties(plugin_database PROPERTIES
  POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)
target_compile_options(plugin_database PRIVATE $<$<COMPILE_LANG_AND_ID:CXX,GNU>:-fno-gnu-unique>)
