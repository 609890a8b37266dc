# The consumer group protocol (KIP-848).
muster_add_plugin(consumer
  ID org.muster.consumer-group
  VERSION 0.1.0
  LICENSE Apache-2.0
  SOURCES
    bodies.cpp draft.cpp facet.cpp plugin.cpp record_batch.cpp replay.cpp settings.cpp
    shard.cpp shard_facet.cpp
    assignment/advance.cpp assignment/ownership.cpp
    assignment/reconcile.cpp assignment/target.cpp
    classic/classic_join.cpp classic/classic_member.cpp classic/co_partitioning.cpp classic/downgrade.cpp
    classic/embedded_protocol.cpp classic/server_assignment.cpp classic/upgrade.cpp
    membership/answer.cpp membership/describe.cpp membership/group.cpp membership/heartbeat.cpp
    membership/leave.cpp membership/member_update.cpp membership/subject.cpp membership/validate.cpp
    expressions/regex.cpp expressions/regex_work.cpp
    report.cpp
  LIBRARIES group_common muster::protocol name_patterns)
