# The share group protocol (KIP-932): a paragraph a folder.

muster_add_plugin(share
  ID org.muster.share-group
  VERSION 0.1.0
  LICENSE Apache-2.0
  SOURCES
    bodies.cpp draft.cpp plugin.cpp record_batch.cpp replay.cpp settings.cpp
    shard.cpp shard_facet.cpp

    membership/advance.cpp membership/answer.cpp
    membership/describe.cpp membership/group.cpp membership/heartbeat.cpp
    membership/initialising.cpp membership/leave.cpp membership/state_partitions.cpp
    membership/target.cpp membership/validate.cpp

    partition/acknowledge.cpp partition/acquire.cpp partition/changes.cpp partition/in_flight.cpp
    partition/share_partition.cpp

    dead_letters/courier.cpp dead_letters/letter_batch.cpp dead_letters/letter_calls.cpp
    dead_letters/outbox.cpp dead_letters/outboxes.cpp dead_letters/source_records.cpp

    metrics/delivery_metrics.cpp metrics/topic_metrics.cpp

    sessions/check_request.cpp sessions/close_session.cpp sessions/session.cpp

    acknowledging/acknowledge.cpp acknowledging/share_acknowledge.cpp

    fetching/deliver.cpp fetching/delivery.cpp fetching/delivery_keys.cpp
    fetching/delivery_notes.cpp fetching/delivery_step.cpp fetching/fetch_answer.cpp
    fetching/fetch_end.cpp fetching/fetch_plan.cpp fetching/leader_changes.cpp
    fetching/read_batches.cpp fetching/read_call.cpp fetching/reset_policy.cpp
    fetching/share_fetch.cpp fetching/start_offset.cpp fetching/topics_gone.cpp

    state/alter_offsets.cpp state/coordinator_requests.cpp state/delete_offsets.cpp
    state/describe_offsets.cpp state/merge_batches.cpp state/mirrored_state.cpp
    state/missing_topics.cpp
    state/offsets_admin.cpp state/requests.cpp state/state_records.cpp state/state_writes.cpp
    state/stored_state.cpp state/stored_states.cpp state/topic_deletion.cpp
    state/waiting_descriptions.cpp

    report.cpp
  LIBRARIES group_common record_codecs muster::protocol)
