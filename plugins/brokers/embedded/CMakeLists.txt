file(GLOB_RECURSE sources CONFIGURE_DEPENDS *.cpp)
muster_add_plugin(embedded
  ID org.muster.broker.embedded
  VERSION 0.1.0
  LICENSE Apache-2.0
  SOURCES ${sources}
  LIBRARIES record_codecs muster::protocol plugin_database name_patterns muster_acls muster_client
    muster_base Threads::Threads)
