# The streams group protocol (KIP-1071).

file(GLOB_RECURSE sources CONFIGURE_DEPENDS *.cpp)
muster_add_plugin(streams
  ID org.muster.streams-group
  VERSION 0.1.0
  LICENSE Apache-2.0
  SOURCES ${sources}
  LIBRARIES group_common muster_deployment muster::protocol)
