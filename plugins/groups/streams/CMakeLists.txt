# The streams group protocol (KIP-1071).

muster_add_plugin(streams
  ID org.muster.streams-group
  VERSION 0.1.0
  SOURCES
    advance.cpp answer.cpp bodies.cpp check_member.cpp commit_fence.cpp configured_topologies.cpp
    configured_topology.cpp copartitioning.cpp decided_counts.cpp describe.cpp described.cpp
    description.cpp description_record.cpp draft.cpp endpoints.cpp group.cpp group_update.cpp
    heartbeat.cpp internal_topics.cpp keys.cpp leave.cpp measure.cpp metadata_hash.cpp notes.cpp plugin.cpp
    reconcile.cpp record_batch.cpp replay.cpp settings.cpp shard.cpp shard_facet.cpp status.cpp
    subject.cpp target.cpp task_owners.cpp task_view.cpp topology.cpp topology_rules.cpp
    topology_limits.cpp validate.cpp warmups.cpp
  LIBRARIES group_common muster::protocol)
