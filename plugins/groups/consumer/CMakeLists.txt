# The consumer group protocol (KIP-848).
muster_add_plugin(consumer
  ID org.muster.consumer-group
  VERSION 0.1.0
  SOURCES
    advance.cpp answer.cpp assignor_view.cpp bodies.cpp claims.cpp classic_answers.cpp classic_join.cpp
    classic_member.cpp describe.cpp downgrade.cpp draft.cpp embedded_protocol.cpp facet.cpp
    group.cpp heartbeat.cpp keys.cpp leave.cpp member_update.cpp notes.cpp
    ownership.cpp plugin.cpp reconcile.cpp record_batch.cpp regex.cpp regex_work.cpp replay.cpp
    settings.cpp shard.cpp shard_facet.cpp subject.cpp target.cpp upgrade.cpp
    validate.cpp
  LIBRARIES group_common muster::protocol name_patterns)
