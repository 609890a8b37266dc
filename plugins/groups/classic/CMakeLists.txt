# The classic group protocol: JoinGroup, SyncGroup, Heartbeat, LeaveGroup.
find_path(XXHASH_INCLUDE xxhash.h REQUIRED)

muster_add_plugin(classic
  ID org.muster.classic-group
  VERSION 0.1.0
  LICENSE Apache-2.0
  SOURCES
    answers.cpp bodies.cpp describe.cpp draft.cpp export.cpp facet.cpp group.cpp heartbeat.cpp history.cpp
    join.cpp join_static.cpp keys.cpp leave.cpp notes.cpp plugin.cpp rebalance.cpp records.cpp
    replay.cpp roster.cpp settings.cpp shard.cpp sync.cpp
    report.cpp
  LIBRARIES group_common muster::protocol)
