# The classic group protocol: JoinGroup, SyncGroup, Heartbeat, LeaveGroup.
file(GLOB_RECURSE sources CONFIGURE_DEPENDS *.cpp)
muster_add_plugin(classic
  ID org.muster.classic-group
  VERSION 0.1.0
  LICENSE Apache-2.0
  SOURCES ${sources}
  LIBRARIES group_common muster::protocol)
