# The streams group protocol (KIP-1071).

muster_add_plugin(streams
  ID org.muster.streams-group
  VERSION 0.1.0
  LICENSE Apache-2.0
  SOURCES
    bodies.cpp draft.cpp plugin.cpp record_batch.cpp replay.cpp settings.cpp shard.cpp
    shard_facet.cpp
    assignment/advance.cpp assignment/reconcile.cpp assignment/target.cpp
    assignment/task_owners.cpp assignment/task_view.cpp assignment/warmups.cpp
    classic/classic_join.cpp classic/classic_member.cpp classic/downgrade.cpp classic/translation.cpp
    classic/upgrade.cpp
    membership/answer.cpp membership/check_member.cpp membership/commit_fence.cpp membership/describe.cpp
    membership/described.cpp membership/endpoints.cpp membership/group.cpp membership/group_update.cpp
    membership/heartbeat.cpp membership/leave.cpp membership/status.cpp membership/subject.cpp membership/task_report.cpp
    membership/validate.cpp
    topology/configured_topologies.cpp topology/configured_topology.cpp topology/copartitioning.cpp
    topology/decided_counts.cpp topology/description.cpp topology/description_record.cpp
    topology/internal_topics.cpp topology/metadata_hash.cpp topology/topology.cpp topology/topology_limits.cpp
    topology/topology_rules.cpp
    classic/assignment_info.cpp classic/subscription_info.cpp
    report.cpp
  LIBRARIES group_common muster::protocol)
