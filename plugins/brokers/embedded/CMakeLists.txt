find_package(Threads REQUIRED)

muster_add_plugin(embedded
  ID org.muster.broker.embedded
  VERSION 0.1.0
  LICENSE Apache-2.0
  SOURCES
    apis/acls.cpp apis/alter_configs.cpp apis/alter_replica_log_dirs.cpp apis/client_quotas.cpp
    apis/cluster_members.cpp apis/create_partitions.cpp apis/create_topics.cpp
    apis/delegation_tokens.cpp apis/delete_records.cpp apis/delete_topics.cpp
    apis/describe_cluster.cpp apis/describe_configs.cpp apis/describe_log_dirs.cpp
    apis/describe_producers.cpp apis/describe_quorum.cpp
    apis/describe_topic_partitions.cpp apis/elect_leaders.cpp apis/fetch.cpp
    apis/fetch_answer.cpp apis/fetch_plan.cpp apis/fetch_session.cpp apis/fetch_sessions.cpp
    apis/fetch_waits.cpp apis/init_producer_id.cpp
    apis/list_offsets.cpp apis/metadata.cpp apis/offset_for_leader_epoch.cpp
    apis/partition_reassignments.cpp apis/produce.cpp apis/sasl.cpp apis/scram_credentials.cpp
    apis/topic_creation.cpp apis/transactions.cpp
    apis/produce_appends.cpp apis/produce_waits.cpp apis/write_txn_markers.cpp
    broker.cpp core.cpp settings.cpp plugin.cpp
    log/disk_log.cpp log/disk_storage.cpp log/file_budget.cpp log/index_entry.cpp log/memory_log.cpp
    log/access_file.cpp log/producer_snapshot.cpp
    log/rocks_database.cpp log/rocks_keys.cpp log/segment_file.cpp log/segment_index.cpp
    log/segments.cpp log/segments_restore.cpp log/segment_reader.cpp
    log/aborted_ranges.cpp log/batches.cpp log/disk_replacement.cpp log/producer_replay.cpp
    log/segment_name.cpp log/segments_read.cpp
    log/disk_storage_check.cpp log/log_salvage.cpp log/log_survey.cpp log/log_volume.cpp
    partition/arrivals.cpp partition/partition.cpp partition/producer_states.cpp
    records/batch_check.cpp records/record_scanner.cpp
    security/access_control.cpp security/access_state.cpp security/logins.cpp
    security/former_principals.cpp security/users_file.cpp
    topics/announcer.cpp topics/retention.cpp topics/topic_config.cpp
    topics/topic_config_words.cpp topics/topic_name.cpp topics/topic_registry.cpp
    compaction/batch_filter.cpp compaction/cleaner.cpp compaction/key_map.cpp compaction/pass.cpp
    compaction/schedule.cpp
  LIBRARIES record_codecs muster::protocol plugin_database name_patterns muster_acls muster_client
    muster_base Threads::Threads)
