muster_add_plugin(memory
  ID org.muster.store.memory
  VERSION 0.1.0
  LICENSE Apache-2.0
  SOURCES memory_store.cpp plugin.cpp)
