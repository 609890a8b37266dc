file(GLOB_RECURSE sources CONFIGURE_DEPENDS *.cpp)
muster_add_plugin(gateway
  ID org.muster.broker.gateway
  VERSION 0.1.0
  LICENSE Apache-2.0
  SOURCES ${sources}
  LIBRARIES muster_placeholder_search muster_upstream muster_acls muster_base muster::protocol Threads::Threads external::re2)
