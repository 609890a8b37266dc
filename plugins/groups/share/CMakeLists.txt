# The share group protocol (KIP-932): a paragraph a folder.

file(GLOB_RECURSE sources CONFIGURE_DEPENDS *.cpp)
muster_add_plugin(share
  ID org.muster.share-group
  VERSION 0.1.0
  LICENSE Apache-2.0
  SOURCES ${sources}
  LIBRARIES group_common record_codecs muster_deployment muster::protocol)
