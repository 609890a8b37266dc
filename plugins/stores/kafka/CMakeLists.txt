# The store of a deployment of several hosts. Tests link the library.
file(GLOB_RECURSE sources CONFIGURE_DEPENDS *.cpp)
list(FILTER sources EXCLUDE REGEX "/plugin\\.cpp$")
muster_plugin_library(kafka_store ${sources})
target_include_directories(kafka_store PUBLIC "$<BUILD_INTERFACE:${CMAKE_CURRENT_SOURCE_DIR}>")
target_include_directories(kafka_store SYSTEM PRIVATE "${MUSTER_xxhash_INCLUDE}")
target_link_libraries(kafka_store PUBLIC muster_upstream muster::protocol Threads::Threads PRIVATE external::lz4 external::zstd)

muster_add_plugin(kafka
  ID org.muster.store.kafka
  VERSION 0.1.0
  LICENSE Apache-2.0
  SOURCES plugin.cpp
  LIBRARIES kafka_store)
