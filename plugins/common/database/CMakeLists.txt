# RocksDB with damage checks and recovery from write failures. A library that plugins link, not a plugin.
muster_plugin_library(plugin_database
  database.cpp fail_stop.cpp faults.cpp files.cpp inspection.cpp ledger.cpp wal_scan.cpp)
target_link_libraries(plugin_database
  PUBLIC muster_base muster::sdk muster::protocol external::rocksdb Threads::Threads)
