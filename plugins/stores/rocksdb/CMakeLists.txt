# The durable store. RocksDB is what it is made of.
muster_add_plugin(rocksdb
  ID org.muster.store.rocksdb
  VERSION 0.1.0
  LICENSE Apache-2.0
  SOURCES commit_queue.cpp database.cpp keys.cpp plugin.cpp rocks_store.cpp
  LIBRARIES plugin_database)
