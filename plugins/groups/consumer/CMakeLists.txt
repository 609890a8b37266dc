# The consumer group protocol (KIP-848).
file(GLOB_RECURSE sources CONFIGURE_DEPENDS *.cpp)
muster_add_plugin(consumer
  ID org.muster.consumer-group
  VERSION 0.1.0
  LICENSE Apache-2.0
  SOURCES ${sources}
  LIBRARIES group_common muster::protocol name_patterns)
