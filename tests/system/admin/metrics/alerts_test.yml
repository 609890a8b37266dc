# `promtool test rules` runs this. Each alert fires for host a or group g, and not for its neighbours.
rule_files: [../../../../config/monitoring/alerts.yml]
tests:
  - name: MusterDown
    interval: 1m
    input_series:
      - {series: 'up{job="muster", instance="a"}', values: 0x5}
      - {series: 'up{job="muster", instance="b"}', values: 1x5}
      - {series: 'up{job="other", instance="c"}', values: 0x5}
    alert_rule_test:
      - {eval_time: 0m, alertname: MusterDown}
      - eval_time: 2m
        alertname: MusterDown
        exp_alerts:
          - exp_labels: {severity: critical, instance: a, job: muster}
            exp_annotations: {summary: "Prometheus cannot scrape Muster on a."}
  - name: MusterAbsent
    interval: 1m
    input_series:
      - {series: 'muster_ready{job="muster", instance="a"}', values: 1 stale}
      - {series: 'up{job="muster", instance="a"}', values: 1 stale}
      - {series: 'up{job="muster", instance="b"}', values: _ 1x4 stale}
      - {series: 'up{job="other", instance="c"}', values: 1x10}
    alert_rule_test:
      - {eval_time: 5m, alertname: MusterAbsent}
      - eval_time: 10m
        alertname: MusterAbsent
        exp_alerts:
          - exp_labels: {severity: critical, job: muster}
            exp_annotations: {summary: "Prometheus finds no Muster host in the job muster any more."}
  - name: MusterInternalErrors
    interval: 1m
    input_series:
      - {series: 'muster_internal_errors_total{instance="a"}', values: 0 0 1}
      - {series: 'muster_internal_errors_total{instance="b"}', values: 1 1 1}
    alert_rule_test:
      - eval_time: 2m
        alertname: MusterInternalErrors
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "a has caught an unexpected exception. The log has its text."}
  - name: MusterRestarting
    interval: 1m
    input_series:
      - {series: 'process_start_time_seconds{job="muster", instance="a"}', values: 1 2 3 4}
      - {series: 'process_start_time_seconds{job="muster", instance="b"}', values: 1 1 2 2}
    alert_rule_test:
      - eval_time: 3m
        alertname: MusterRestarting
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, job: muster}
            exp_annotations: {summary: "Muster on a restarted 3 times in 30 minutes."}
  - name: MusterStoreCommitsFailing
    interval: 1m
    input_series:
      - {series: 'muster_store_commit_failures_total{instance="a", cause="error"}', values: 0 0 1x10}
      - {series: 'muster_store_commit_failures_total{instance="b", cause="fenced"}', values: 0+1x12}
    alert_rule_test:
      - eval_time: 3m
        alertname: MusterStoreCommitsFailing
        exp_alerts:
          - exp_labels: {severity: critical, instance: a, cause: error}
            exp_annotations: {summary: "The store of a fails to commit. /readyz and the log give the cause."}
      - {eval_time: 12m, alertname: MusterStoreCommitsFailing}
  - name: MusterStoreCommitsSlow
    interval: 1m
    input_series:
      - {series: 'muster_store_commit_seconds_bucket{instance="a", le="0.5"}', values: 0+980x15}
      - {series: 'muster_store_commit_seconds_bucket{instance="a", le="10"}', values: 0+1000x15}
      - {series: 'muster_store_commit_seconds_bucket{instance="a", le="+Inf"}', values: 0+1000x15}
      - {series: 'muster_store_commit_seconds_bucket{instance="b", le="0.5"}', values: 0+995x15}
      - {series: 'muster_store_commit_seconds_bucket{instance="b", le="10"}', values: 0+1000x15}
      - {series: 'muster_store_commit_seconds_bucket{instance="b", le="+Inf"}', values: 0+1000x15}
    alert_rule_test:
      - {eval_time: 5m, alertname: MusterStoreCommitsSlow}
      - eval_time: 15m
        alertname: MusterStoreCommitsSlow
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "More than 1% of the store's commits on a take over 500 ms."}
  - name: MusterHeartbeatsSlow
    interval: 1m
    input_series:
      - {series: 'muster_api_request_seconds_bucket{instance="a", api="Heartbeat", le="1"}', values: 0+980x15}
      - {series: 'muster_api_request_seconds_bucket{instance="a", api="Heartbeat", le="10"}', values: 0+1000x15}
      - {series: 'muster_api_request_seconds_bucket{instance="a", api="Heartbeat", le="+Inf"}', values: 0+1000x15}
      - {series: 'muster_api_request_seconds_bucket{instance="a", api="Fetch", le="1"}', values: 0+0x15}
      - {series: 'muster_api_request_seconds_bucket{instance="a", api="Fetch", le="10"}', values: 0+1000x15}
      - {series: 'muster_api_request_seconds_bucket{instance="a", api="Fetch", le="+Inf"}', values: 0+1000x15}
      - {series: 'muster_api_request_seconds_bucket{instance="b", api="Heartbeat", le="1"}', values: 0+995x15}
      - {series: 'muster_api_request_seconds_bucket{instance="b", api="Heartbeat", le="10"}', values: 0+1000x15}
      - {series: 'muster_api_request_seconds_bucket{instance="b", api="Heartbeat", le="+Inf"}', values: 0+1000x15}
    alert_rule_test:
      - {eval_time: 5m, alertname: MusterHeartbeatsSlow}
      - eval_time: 15m
        alertname: MusterHeartbeatsSlow
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, api: Heartbeat}
            exp_annotations: {summary: "More than 1% of Heartbeat requests on a take over 1 s."}
  - name: MusterServerErrors
    interval: 1m
    input_series:
      - {series: 'muster_api_requests_total{instance="a", api="Heartbeat"}', values: 0+100x15}
      - {series: 'muster_api_requests_total{instance="b", api="Heartbeat"}', values: 0+100x15}
      - {series: 'muster_api_errors_total{instance="a", api="Heartbeat", error="UNKNOWN_SERVER_ERROR"}', values: 0+4x15}
      - {series: 'muster_api_errors_total{instance="a", api="Heartbeat", error="COORDINATOR_NOT_AVAILABLE"}', values: 0+4x15}
      - {series: 'muster_api_errors_total{instance="b", api="Heartbeat", error="UNKNOWN_SERVER_ERROR"}', values: 0+4x15}
      - {series: 'muster_api_errors_total{instance="b", api="Heartbeat", error="REBALANCE_IN_PROGRESS"}', values: 0+50x15}
    alert_rule_test:
      - {eval_time: 5m, alertname: MusterServerErrors}
      - eval_time: 15m
        alertname: MusterServerErrors
        exp_alerts:
          - exp_labels: {severity: critical, instance: a, api: Heartbeat}
            exp_annotations: {summary: "8% of Heartbeat requests on a get a server error."}
  - name: MusterPluginFaults
    interval: 1m
    input_series:
      - {series: 'muster_plugin_faults_total{instance="a", plugin="mine"}', values: _ _ 1x20 2x20}
    alert_rule_test:
      - eval_time: 3m
        alertname: MusterPluginFaults
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, plugin: mine}
            exp_annotations: {summary: "Plugin mine failed on a. /api/v1/plugins gives the last fault."}
      - {eval_time: 20m, alertname: MusterPluginFaults}
      - eval_time: 25m
        alertname: MusterPluginFaults
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, plugin: mine}
            exp_annotations: {summary: "Plugin mine failed on a. /api/v1/plugins gives the last fault."}
      - {eval_time: 40m, alertname: MusterPluginFaults}
  # Hosts a and b have run for a day, and c for a minute. Only b has its fault after the first scrape.
  - name: MusterPluginFaults ignores old faults in a Prometheus without history
    interval: 1m
    input_series:
      - {series: 'up{instance="a"}', values: 0 1 0 1x20}
      - {series: 'up{instance="b"}', values: 1x20}
      - {series: 'up{instance="c"}', values: 1x20}
      - {series: 'process_start_time_seconds{instance="a"}', values: _ -86400 stale -86400x20}
      - {series: 'process_start_time_seconds{instance="b"}', values: -86400x20}
      - {series: 'process_start_time_seconds{instance="c"}', values: -60x20}
      - {series: 'muster_plugin_faults_total{instance="a", plugin="mine"}', values: _ 4 stale 4x11 5x5}
      - {series: 'muster_plugin_faults_total{instance="b", plugin="mine"}', values: _ 1x19}
      - {series: 'muster_plugin_faults_total{instance="c", plugin="mine"}', values: 1x20}
    alert_rule_test:
      - eval_time: 4m
        alertname: MusterPluginFaults
        exp_alerts:
          - exp_labels: {severity: warning, instance: b, plugin: mine}
            exp_annotations: {summary: "Plugin mine failed on b. /api/v1/plugins gives the last fault."}
          - exp_labels: {severity: warning, instance: c, plugin: mine}
            exp_annotations: {summary: "Plugin mine failed on c. /api/v1/plugins gives the last fault."}
      - eval_time: 16m
        alertname: MusterPluginFaults
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, plugin: mine}
            exp_annotations: {summary: "Plugin mine failed on a. /api/v1/plugins gives the last fault."}
  - name: MusterReloadFailed
    interval: 1m
    input_series:
      - {series: 'muster_reload_last_successful{instance="a"}', values: 0x6}
      - {series: 'muster_reload_last_successful{instance="b"}', values: 0 1x5}
    alert_rule_test:
      - eval_time: 6m
        alertname: MusterReloadFailed
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "a rejected its last reload and runs its previous configuration."}
  - name: MusterConnectionsNearLimit
    interval: 1m
    input_series:
      - {series: 'muster_connections{instance="a"}', values: 95x6}
      - {series: 'muster_connections{instance="b"}', values: 85x6}
      - {series: 'muster_connections_max{instance="a"}', values: 100x6}
      - {series: 'muster_connections_max{instance="b"}', values: 100x6}
    alert_rule_test:
      - eval_time: 6m
        alertname: MusterConnectionsNearLimit
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "a has 95% of the connections that it accepts."}
  - name: MusterCertificateExpiring
    interval: 1m
    input_series:
      - {series: 'muster_tls_certificate_expiry_seconds{instance="a", listener="SSL"}', values: 1200000x1}
      - {series: 'muster_tls_certificate_expiry_seconds{instance="b", listener="SSL"}', values: 1300000x1}
      - {series: 'muster_tls_certificate_expiry_seconds{instance="a", file="ca.pem", subject="CN=ca", use="trusted"}', values: 0x1}
      - {series: 'muster_tls_certificate_expiry_seconds{instance="a", file="ca.pem", subject="CN=old", use="trusted"}', values: -1300000x1}
    alert_rule_test:
      - eval_time: 1m
        alertname: MusterCertificateExpiring
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, listener: SSL}
            exp_annotations: {summary: "The certificate of listener SSL on a has under 14 days left."}
          - exp_labels: {severity: warning, instance: a, file: ca.pem, subject: CN=ca, use: trusted}
            exp_annotations: {summary: "The certificate CN=ca in ca.pem on a has under 14 days left."}
  - name: MusterUpstreamDown
    interval: 1m
    input_series:
      - {series: 'muster_gateway_upstream_up{instance="a"}', values: 0x2}
      - {series: 'muster_gateway_upstream_up{instance="b"}', values: 1 1 0}
    alert_rule_test:
      - eval_time: 2m
        alertname: MusterUpstreamDown
        exp_alerts:
          - exp_labels: {severity: critical, instance: a}
            exp_annotations: {summary: "a cannot reach its upstream Kafka cluster."}
  - name: MusterUpstreamObstacle
    interval: 1m
    input_series:
      - {series: 'muster_gateway_obstacles{instance="a",kind="rights",level="error"}', values: 1x3}
      - {series: 'muster_gateway_obstacles{instance="a",kind="configs",level="warning"}', values: 1x3}
      - {series: 'muster_gateway_obstacles{instance="b",kind="connections",level="error"}', values: 0 0 0 1}
    alert_rule_test:
      - eval_time: 3m
        alertname: MusterUpstreamObstacle
        exp_alerts:
          - exp_labels: {severity: critical, instance: a, kind: rights, level: error}
            exp_annotations: {summary: "a has a problem with its upstream's rights. Search its log for `obstacle:`."}
  - name: MusterBypassed
    interval: 1m
    input_series:
      - {series: 'muster_gateway_obstacles{instance="a",kind="coordinators",level="warning"}', values: 1x3}
      - {series: 'muster_gateway_obstacles{instance="b",kind="fronting",level="warning"}', values: 1x3}
    alert_rule_test:
      - eval_time: 3m
        alertname: MusterBypassed
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, kind: coordinators, level: warning}
            exp_annotations: {summary: "Clients may bypass a, because not all replicas of __consumer_offsets are fronted. Run `muster check`."}
  - name: MusterShardsUnavailable
    interval: 1m
    input_series:
      - {series: 'muster_shards_unavailable{instance="a"}', values: 17x3}
      - {series: 'muster_shards_unavailable{instance="b"}', values: 0 17 17 0}
    alert_rule_test:
      - eval_time: 3m
        alertname: MusterShardsUnavailable
        exp_alerts:
          - exp_labels: {severity: critical, instance: a}
            exp_annotations: {summary: "a cannot reach 17 shards. Run `muster cluster status`."}
  - name: MusterGroupLagGrowing
    interval: 1m
    input_series:
      - {series: 'muster_group_lag{instance="a", group="g"}', values: 20000+1000x19 stale}
      - {series: 'muster_group_lag{instance="b", group="g"}', values: _x20 40000+1000x10}
      - {series: 'muster_group_members{instance="a", group="g"}', values: 1x19 stale}
      - {series: 'muster_group_members{instance="b", group="g"}', values: _x20 1x10}
      - {series: 'muster_group_lag{instance="a", group="catching-up"}', values: 90000-1000x30}
      - {series: 'muster_group_members{instance="a", group="catching-up"}', values: 1x30}
      - {series: 'muster_group_lag{instance="a", group="small"}', values: 0+10x30}
      - {series: 'muster_group_members{instance="a", group="small"}', values: 1x30}
      - {series: 'muster_group_lag{instance="a", group="abandoned"}', values: 20000+1000x30}
      - {series: 'muster_group_members{instance="a", group="abandoned"}', values: 0x30}
    alert_rule_test:
      - {eval_time: 20m, alertname: MusterGroupLagGrowing}
      - eval_time: 30m
        alertname: MusterGroupLagGrowing
        exp_alerts:
          - exp_labels: {severity: warning, group: g}
            exp_annotations: {summary: "Group g is 50k records behind, and its lag is growing."}
  - name: MusterGroupLostItsMembers
    interval: 1m
    input_series:
      - {series: 'muster_group_lag{instance="a", group="g"}', values: 5x20}
      - {series: 'muster_group_members{instance="a", group="g"}', values: 2 0x19}
      - {series: 'muster_group_lag{instance="a", group="done"}', values: 0x20}
      - {series: 'muster_group_members{instance="a", group="done"}', values: 2 0x19}
      - {series: 'muster_group_lag{instance="a", group="aborted-tail"}', values: 5x20}
      - {series: 'muster_group_lag_seconds{instance="a", group="aborted-tail"}', values: 0x20}
      - {series: 'muster_group_members{instance="a", group="aborted-tail"}', values: 2 0x19}
      - {series: 'muster_group_lag{instance="a", group="assigns-by-hand"}', values: 5x20}
      - {series: 'muster_group_members{instance="a", group="assigns-by-hand"}', values: 0x20}
    alert_rule_test:
      - {eval_time: 10m, alertname: MusterGroupLostItsMembers}
      - eval_time: 20m
        alertname: MusterGroupLostItsMembers
        exp_alerts:
          - exp_labels: {severity: warning, group: g}
            exp_annotations: {summary: "Group g has records to read, but no members any more."}
  - name: MusterPartitionsStuck
    interval: 1m
    input_series:
      - {series: 'muster_group_stuck_partitions{instance="a", group="g"}', values: 2x10}
      - {series: 'muster_group_stuck_partitions{instance="a", group="h"}', values: 1 1 0x8}
    alert_rule_test:
      - eval_time: 6m
        alertname: MusterPartitionsStuck
        exp_alerts:
          - exp_labels: {severity: warning, group: g}
            exp_annotations: {summary: "Group g makes no progress on 2 of its partitions."}
  - name: MusterPartitionsUnassigned
    interval: 1m
    input_series:
      - {series: 'muster_group_unassigned_partitions{instance="a", group="g"}', values: 2x10}
      - {series: 'muster_group_unassigned_partitions{instance="a", group="h"}', values: 1 1 0x8}
    alert_rule_test:
      - eval_time: 6m
        alertname: MusterPartitionsUnassigned
        exp_alerts:
          - exp_labels: {severity: warning, group: g}
            exp_annotations: {summary: "Group g has records in 2 of its partitions that no member is assigned."}
  - name: MusterPartitionsBlocked
    interval: 1m
    input_series:
      - {series: 'muster_group_blocked_partitions{instance="a", group="g"}', values: 2x10}
      - {series: 'muster_group_blocked_partitions{instance="a", group="h"}', values: 1 1 0x8}
    alert_rule_test:
      - eval_time: 6m
        alertname: MusterPartitionsBlocked
        exp_alerts:
          - exp_labels: {severity: warning, group: g}
            exp_annotations: {summary: "Group g waits for an open transaction on 2 of its partitions."}
  - name: MusterSharePartitionUnreadable
    interval: 1m
    input_series:
      - {series: 'muster_share_partition_unreadable{instance="a", group="g", topic="t", partition="0"}', values: 1 stale _ 1 stale 1}
      - {series: 'muster_share_partition_unreadable{instance="a", group="g", topic="t", partition="1"}', values: 1x3 0x3}
      - {series: 'muster_share_partition_unreadable{instance="a", group="gone", topic="t", partition="0"}', values: 1 stale}
    alert_rule_test:
      - eval_time: 5m
        alertname: MusterSharePartitionUnreadable
        exp_alerts:
          - exp_labels: {severity: critical, group: g, topic: t, partition: "0"}
            exp_annotations: {summary: "Group g cannot read partition 0 of t. The console shows why."}
  - name: MusterUnreadRecordsDeleted
    interval: 1m
    input_series:
      - {series: 'muster_group_deleted_records{instance="a", group="g"}', values: 0 995x70}
      - {series: 'muster_group_partitions{instance="a", group="g"}', values: 2x70}
      - {series: 'muster_group_members{instance="a", group="g"}', values: 1x70}
      - {series: 'muster_group_deleted_records{instance="a", group="markers"}', values: 0 2x70}
      - {series: 'muster_group_partitions{instance="a", group="markers"}', values: 2x70}
      - {series: 'muster_group_members{instance="a", group="markers"}', values: 1x70}
      - {series: 'muster_group_deleted_records{instance="a", group="abandoned"}', values: 0+100x70}
      - {series: 'muster_group_partitions{instance="a", group="abandoned"}', values: 2x70}
      - {series: 'muster_group_members{instance="a", group="abandoned"}', values: 0x70}
    alert_rule_test:
      - {eval_time: 65m, alertname: MusterUnreadRecordsDeleted}
      - eval_time: 5m
        alertname: MusterUnreadRecordsDeleted
        exp_alerts:
          - exp_labels: {severity: warning, group: g}
            exp_annotations: {summary: "995 records were deleted before group g read them."}
  - name: MusterGroupSteered
    interval: 1m
    input_series:
      - {series: 'muster_group_steered{instance="a", group="g", state="paused"}', values: 1x40}
      - {series: 'muster_group_steered{instance="a", group="h", state="draining"}', values: 1x5 stale}
    alert_rule_test:
      - eval_time: 31m
        alertname: MusterGroupSteered
        exp_alerts:
          - exp_labels: {severity: warning, group: g, state: paused}
            exp_annotations: {summary: "Group g has been paused for 30 minutes."}
  - name: MusterTopologyWaiting
    interval: 1m
    input_series:
      - {series: 'muster_group_waiting_instances{instance="a", group="g"}', values: 1x20}
      - {series: 'muster_group_waiting_instances{instance="a", group="h"}', values: 2x5 stale}
    alert_rule_test:
      - eval_time: 16m
        alertname: MusterTopologyWaiting
        exp_alerts:
          - exp_labels: {severity: warning, group: g}
            exp_annotations: {summary: "Instances of g have waited with another topology for 15 minutes. Finish or undo the rollout."}
  - name: MusterRebalanceStuck
    interval: 1m
    input_series:
      - {series: 'muster_group_rebalancing_seconds{instance="a", group="g"}', values: 0+60x7}
      - {series: 'muster_group_rebalancing_seconds{instance="a", group="done"}', values: 0+60x5 0 0}
    alert_rule_test:
      - {eval_time: 6m, alertname: MusterRebalanceStuck}
      - eval_time: 7m
        alertname: MusterRebalanceStuck
        exp_alerts:
          - exp_labels: {severity: warning, group: g}
            exp_annotations: {summary: "Group g has been rebalancing for 7m 0s. The console shows for whom it waits."}
  - name: MusterLagStale
    interval: 1m
    input_series:
      - {series: 'muster_lag_survey_age_seconds{instance="a"}', values: 0+60x26 0x20}
      - {series: 'muster_lag_survey_age_seconds{instance="b"}', values: 30x47}
      - {series: 'muster_lag_survey_complete{instance="a"}', values: 1x29 0x17}
      - {series: 'muster_lag_survey_complete{instance="b"}', values: 1x47}
    alert_rule_test:
      - {eval_time: 20m, alertname: MusterLagStale}
      - eval_time: 26m
        alertname: MusterLagStale
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "The lag that a reports is incomplete or over 10 minutes old."}
      - {eval_time: 35m, alertname: MusterLagStale}
      - eval_time: 47m
        alertname: MusterLagStale
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "The lag that a reports is incomplete or over 10 minutes old."}
  - name: MusterNotReady
    interval: 1m
    input_series:
      - {series: 'muster_ready{instance="a"}', values: 0x40}
      - {series: 'muster_ready{instance="b"}', values: 1x40}
    alert_rule_test:
      - eval_time: 35m
        alertname: MusterNotReady
        exp_alerts:
          - exp_labels: {severity: critical, instance: a}
            exp_annotations: {summary: "a is not ready. /readyz gives the cause."}
  - name: MusterCredentialsStale
    interval: 1m
    input_series:
      - {series: 'muster_credentials_stale{instance="a"}', values: 1x40}
      - {series: 'muster_credentials_stale{instance="b"}', values: 0x40}
    alert_rule_test:
      - eval_time: 35m
        alertname: MusterCredentialsStale
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "a cannot use its changed certificate or secret files."}
  - name: MusterStateTopicUnsafe
    interval: 1m
    input_series:
      - {series: 'muster_kafka_store_topic_unsafe{instance="a"}', values: 1x40}
      - {series: 'muster_kafka_store_topic_unsafe{instance="b"}', values: 0x40}
    alert_rule_test:
      - eval_time: 35m
        alertname: MusterStateTopicUnsafe
        exp_alerts:
          - exp_labels: {severity: critical, instance: a}
            exp_annotations: {summary: "The state topic has an unsafe setting. The log of a has the command that corrects it."}
  - name: MusterStateOnlyInMemory
    interval: 1m
    input_series:
      - {series: 'muster_kafka_store_shards_at_risk{instance="a"}', values: 2x40}
      - {series: 'muster_kafka_store_shards_at_risk{instance="b"}', values: 0x40}
    alert_rule_test:
      - eval_time: 35m
        alertname: MusterStateOnlyInMemory
        exp_alerts:
          - exp_labels: {severity: critical, instance: a}
            exp_annotations: {summary: "Only a has the state of 2 shards. Do not stop it."}
  - name: MusterStateRepaired
    interval: 1m
    input_series:
      - {series: 'muster_kafka_store_repairs_total{instance="a"}', values: 0x30 2x10}
      - {series: 'muster_kafka_store_repairs_total{instance="b"}', values: 2x40}
    alert_rule_test:
      - eval_time: 35m
        alertname: MusterStateRepaired
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "The state topic was harmed, and a has written its shards again."}
  - name: MusterShardsDamaged
    interval: 1m
    input_series:
      - {series: 'muster_shards_damaged{instance="a"}', values: 2x40}
      - {series: 'muster_shards_damaged{instance="b"}', values: 0x40}
    alert_rule_test:
      - eval_time: 35m
        alertname: MusterShardsDamaged
        exp_alerts:
          - exp_labels: {severity: critical, instance: a}
            exp_annotations: {summary: "a finds 2 shards damaged. Restore them or give them up."}
  - name: MusterHostUnlinked
    interval: 1m
    input_series:
      - {series: 'muster_hosts_unlinked{instance="a"}', values: 2x40}
      - {series: 'muster_hosts_unlinked{instance="b"}', values: 0x40}
    alert_rule_test:
      - eval_time: 35m
        alertname: MusterHostUnlinked
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "a knows 2 hosts that get no shards, because they lack links."}
  - name: MusterPeersUnreachable
    interval: 1m
    input_series:
      - {series: 'muster_peers_unreachable{instance="a"}', values: 2x40}
      - {series: 'muster_peers_unreachable{instance="b"}', values: 0x40}
    alert_rule_test:
      - eval_time: 35m
        alertname: MusterPeersUnreachable
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "a has no link to 2 hosts."}
  - name: MusterLeasesExpired
    interval: 1m
    input_series:
      - {series: 'muster_kafka_store_leases_expired_total{instance="a"}', values: 0x30 2x10}
      - {series: 'muster_kafka_store_leases_expired_total{instance="b"}', values: 2x40}
    alert_rule_test:
      - eval_time: 35m
        alertname: MusterLeasesExpired
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "a has closed shards, because the brokers did not confirm that it owns them."}
  - name: MusterBrokerUnreachable
    interval: 1m
    input_series:
      - {series: 'muster_broker_unreachable{instance="a",broker="2"}', values: 0x30 1x10}
      - {series: 'muster_broker_unreachable{instance="b",broker="2"}', values: 0x34 1 0x5}
    alert_rule_test:
      - eval_time: 35m
        alertname: MusterBrokerUnreachable
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, broker: "2"}
            exp_annotations: {summary: "a cannot reach broker 2."}
  - name: MusterClientsTurnedAway
    interval: 1m
    input_series:
      - {series: 'muster_clients_turned_away_total{instance="a"}', values: 0x30 2x10}
      - {series: 'muster_clients_turned_away_total{instance="b"}', values: 2x40}
    alert_rule_test:
      - eval_time: 35m
        alertname: MusterClientsTurnedAway
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "a was cut off, and has closed the connections of its clients."}
  - name: MusterAssignorsDiffer
    interval: 1m
    input_series:
      - {series: 'muster_assignors_differ{instance="a"}', values: 1x40}
      - {series: 'muster_assignors_differ{instance="b"}', values: 0x40}
    alert_rule_test:
      - eval_time: 35m
        alertname: MusterAssignorsDiffer
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "The assignors of a differ from those of other hosts, so no stable group moves to a new one."}
  - name: MusterGroupsBlocked
    interval: 1m
    input_series:
      - {series: 'muster_upstream_placeholders{instance="a",state="blocked"}', values: 1x40}
      - {series: 'muster_upstream_placeholders{instance="b",state="blocked"}', values: 0x20 1x20}
    alert_rule_test:
      - eval_time: 35m
        alertname: MusterGroupsBlocked
        exp_alerts:
          - exp_labels: {severity: warning, state: blocked}
            exp_annotations: {summary: "Groups cannot start, because the upstream refuses their placeholders."}
  - name: MusterStateRolledBack
    interval: 1m
    input_series:
      - {series: 'muster_kafka_store_lost_ends_total{instance="a"}', values: 1x40}
      - {series: 'muster_kafka_store_lost_ends_total{instance="b"}', values: 0x40}
    alert_rule_test:
      - eval_time: 35m
        alertname: MusterStateRolledBack
        exp_alerts:
          - exp_labels: {severity: critical, instance: a}
            exp_annotations: {summary: "a has taken a shard whose last writes Kafka has lost."}
  - name: MusterBackupOverdue
    interval: 1m
    input_series:
      - {series: 'muster_backup_last_complete_seconds{instance="a"}', values: 0x40}
      - {series: 'muster_backup_last_complete_seconds{instance="b"}', values: 0+60x40}
      - {series: 'muster_backup_interval_seconds{instance="a"}', values: 300x40}
      - {series: 'muster_backup_interval_seconds{instance="b"}', values: 300x40}
    alert_rule_test:
      - eval_time: 35m
        alertname: MusterBackupOverdue
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "a has no recent complete backup."}
  - name: MusterRepairAbandoned
    interval: 1m
    input_series:
      - {series: 'muster_kafka_store_repairs_abandoned_total{instance="a"}', values: 0x30 2x10}
      - {series: 'muster_kafka_store_repairs_abandoned_total{instance="b"}', values: 2x40}
    alert_rule_test:
      - eval_time: 35m
        alertname: MusterRepairAbandoned
        exp_alerts:
          - exp_labels: {severity: critical, instance: a}
            exp_annotations: {summary: "A shard has left a before its log was repaired, so state may be lost."}
  - name: MusterMoveStuck
    interval: 1m
    input_series:
      - {series: 'muster_upstream_groups{instance="a",state="revoking"}', values: 0x30 1x3 0x5}
      - {series: 'muster_upstream_groups{instance="a",state="closed"}', values: 0x34 1x5}
      - {series: 'muster_upstream_groups{instance="b",state="revoking"}', values: 0x34 1 0x4}
      - {series: 'muster_upstream_groups{instance="b",state="watching"}', values: 1x40}
      - {series: 'muster_upstream_groups{instance="b",state="upstream"}', values: 1x40}
    alert_rule_test:
      - eval_time: 35m
        alertname: MusterMoveStuck
        exp_alerts:
          - exp_labels: {severity: critical, instance: a}
            exp_annotations: {summary: "A move keeps a group on a stopped. The console shows for whom it waits."}
  - name: MusterJobsGivenUp sees the first burst and later ones
    interval: 1m
    input_series:
      - {series: 'up{instance="a"}', values: 1x40}
      - {series: 'muster_share_records_given_up_total{instance="a", group="g", cause="delivery_limit"}', values: _ _ 37x20 40x17}
    alert_rule_test:
      - {eval_time: 1m, alertname: MusterJobsGivenUp}
      - eval_time: 2m
        alertname: MusterJobsGivenUp
        exp_alerts:
          - exp_labels: {severity: warning, group: g, cause: delivery_limit}
            exp_annotations: {summary: "Group g gave up 37 jobs in 15 minutes (delivery_limit). The log has their offsets."}
      - {eval_time: 2m, alertname: MusterDeadLettersFailing}
      - eval_time: 16m
        alertname: MusterJobsGivenUp
        exp_alerts:
          - exp_labels: {severity: warning, group: g, cause: delivery_limit}
            exp_annotations: {summary: "Group g gave up 37 jobs in 15 minutes (delivery_limit). The log has their offsets."}
      - {eval_time: 20m, alertname: MusterJobsGivenUp}
      - eval_time: 25m
        alertname: MusterJobsGivenUp
        exp_alerts:
          - exp_labels: {severity: warning, group: g, cause: delivery_limit}
            exp_annotations: {summary: "Group g gave up 3 jobs in 15 minutes (delivery_limit). The log has their offsets."}
      - {eval_time: 40m, alertname: MusterJobsGivenUp}
  - name: MusterJobsGivenUp counts nothing twice after failed scrapes or an outage of Prometheus
    interval: 1m
    input_series:
      - {series: 'up{instance="a"}', values: 1 1 1 0 1x15 0x89 1x9 _x30 1x4 0 1x2}
      - {series: 'muster_share_records_given_up_total{instance="a", group="g", cause="delivery_limit"}', values: _ 37 37 stale 37x15 stale _x89 37x9 _x30 37x4 stale 39x2}
    alert_rule_test:
      - eval_time: 3m
        alertname: MusterJobsGivenUp
        exp_alerts:
          - exp_labels: {severity: warning, group: g, cause: delivery_limit}
            exp_annotations: {summary: "Group g gave up 37 jobs in 15 minutes (delivery_limit). The log has their offsets."}
      - eval_time: 6m
        alertname: MusterJobsGivenUp
        exp_alerts:
          - exp_labels: {severity: warning, group: g, cause: delivery_limit}
            exp_annotations: {summary: "Group g gave up 37 jobs in 15 minutes (delivery_limit). The log has their offsets."}
      - {eval_time: 21m, alertname: MusterJobsGivenUp}
      - {eval_time: 112m, alertname: MusterJobsGivenUp}
      - {eval_time: 152m, alertname: MusterJobsGivenUp}
      - eval_time: 157m
        alertname: MusterJobsGivenUp
        exp_alerts:
          - exp_labels: {severity: warning, group: g, cause: delivery_limit}
            exp_annotations: {summary: "Group g gave up 2 jobs in 15 minutes (delivery_limit). The log has their offsets."}
  - name: MusterJobsGivenUp follows a group to another host and back, and over a restart
    interval: 1m
    input_series:
      - {series: 'up{instance="a"}', values: 1x60}
      - {series: 'up{instance="b"}', values: 1x60}
      - {series: 'muster_share_records_given_up_total{instance="a", group="g", cause="rejected"}', values: _ 5 stale _x22 5x20 2x14}
      - {series: 'muster_share_records_given_up_total{instance="b", group="g", cause="rejected"}', values: _ _ _ 4 stale}
    alert_rule_test:
      - eval_time: 6m
        alertname: MusterJobsGivenUp
        exp_alerts:
          - exp_labels: {severity: warning, group: g, cause: rejected}
            exp_annotations: {summary: "Group g gave up 9 jobs in 15 minutes (rejected). The log has their offsets."}
      - {eval_time: 24m, alertname: MusterJobsGivenUp}
      - eval_time: 26m
        alertname: MusterJobsGivenUp
        exp_alerts:
          - exp_labels: {severity: warning, group: g, cause: rejected}
            exp_annotations: {summary: "Group g gave up 5 jobs in 15 minutes (rejected). The log has their offsets."}
      - eval_time: 47m
        alertname: MusterJobsGivenUp
        exp_alerts:
          - exp_labels: {severity: warning, group: g, cause: rejected}
            exp_annotations: {summary: "Group g gave up 2 jobs in 15 minutes (rejected). The log has their offsets."}
  - name: MusterDeadLettersWaiting
    interval: 1m
    input_series:
      - {series: 'muster_share_dead_letters_waiting{instance="a", group="g"}', values: 3x3}
      - {series: 'muster_share_dead_letters_waiting{instance="a", group="h"}', values: 1 0 0 1}
    alert_rule_test:
      - eval_time: 3m
        alertname: MusterDeadLettersWaiting
        exp_alerts:
          - exp_labels: {severity: critical, group: g}
            exp_annotations: {summary: "Group g cannot write 3 dead letters, and will stop behind them. `muster group describe` says why."}
  - name: MusterDeadLettersFailing
    interval: 1m
    input_series:
      - {series: 'up{instance="a"}', values: 1x20 0 1x19}
      - {series: 'muster_share_records_given_up_total{instance="a", group="g", cause="dead_letter_failed"}', values: _ _ 37x18 stale 37x7 38x11}
    alert_rule_test:
      - eval_time: 2m
        alertname: MusterDeadLettersFailing
        exp_alerts:
          - exp_labels: {severity: critical, group: g, cause: dead_letter_failed}
            exp_annotations: {summary: "Group g could not write 37 dead letters in 15 minutes. The log has the cause and the offsets."}
      - {eval_time: 2m, alertname: MusterJobsGivenUp}
      - {eval_time: 24m, alertname: MusterDeadLettersFailing}
      - eval_time: 31m
        alertname: MusterDeadLettersFailing
        exp_alerts:
          - exp_labels: {severity: critical, group: g, cause: dead_letter_failed}
            exp_annotations: {summary: "Group g could not write 1 dead letters in 15 minutes. The log has the cause and the offsets."}
  # Both hosts have run for a day. The first scrapes of b fail, as they do without the admin token.
  - name: Old jobs that were given up raise no alert in a Prometheus without history, but further ones do
    interval: 1m
    input_series:
      - {series: 'up{instance="a"}', values: 1x10}
      - {series: 'up{instance="b"}', values: 0 0 1x8}
      - {series: 'process_start_time_seconds{instance="a"}', values: -86400x10}
      - {series: 'process_start_time_seconds{instance="b"}', values: _ _ -86400x8}
      - {series: 'muster_share_records_given_up_total{instance="a", group="g", cause="rejected"}', values: 37x4 39x5}
      - {series: 'muster_share_records_given_up_total{instance="a", group="g", cause="dead_letter_failed"}', values: 37x4 39x5}
      - {series: 'muster_share_records_given_up_total{instance="b", group="h", cause="rejected"}', values: _ _ 37x8}
      - {series: 'muster_share_records_given_up_total{instance="b", group="h", cause="dead_letter_failed"}', values: _ _ 37x8}
    alert_rule_test:
      - {eval_time: 0m, alertname: MusterJobsGivenUp}
      - {eval_time: 0m, alertname: MusterDeadLettersFailing}
      - {eval_time: 4m, alertname: MusterJobsGivenUp}
      - {eval_time: 4m, alertname: MusterDeadLettersFailing}
      - eval_time: 6m
        alertname: MusterJobsGivenUp
        exp_alerts:
          - exp_labels: {severity: warning, group: g, cause: rejected}
            exp_annotations: {summary: "Group g gave up 2 jobs in 15 minutes (rejected). The log has their offsets."}
      - eval_time: 6m
        alertname: MusterDeadLettersFailing
        exp_alerts:
          - exp_labels: {severity: critical, group: g, cause: dead_letter_failed}
            exp_annotations: {summary: "Group g could not write 2 dead letters in 15 minutes. The log has the cause and the offsets."}
  - name: Jobs that a new host has given up before its first scrape raise their alerts
    interval: 1m
    input_series:
      - {series: 'up{instance="a"}', values: _x20 1x20}
      - {series: 'process_start_time_seconds{instance="a"}', values: _x20 1170x20}
      - {series: 'muster_share_records_given_up_total{instance="a", group="g", cause="rejected"}', values: _x20 37x20}
      - {series: 'muster_share_records_given_up_total{instance="a", group="g", cause="dead_letter_failed"}', values: _x20 37x20}
    alert_rule_test:
      - eval_time: 21m
        alertname: MusterJobsGivenUp
        exp_alerts:
          - exp_labels: {severity: warning, group: g, cause: rejected}
            exp_annotations: {summary: "Group g gave up 37 jobs in 15 minutes (rejected). The log has their offsets."}
      - eval_time: 21m
        alertname: MusterDeadLettersFailing
        exp_alerts:
          - exp_labels: {severity: critical, group: g, cause: dead_letter_failed}
            exp_annotations: {summary: "Group g could not write 37 dead letters in 15 minutes. The log has the cause and the offsets."}
      - {eval_time: 36m, alertname: MusterJobsGivenUp}
      - {eval_time: 36m, alertname: MusterDeadLettersFailing}
  - name: A first burst of jobs during an hour of failed scrapes raises its alerts
    interval: 1m
    input_series:
      - {series: 'up{instance="a"}', values: 1 0x59 1x5}
      - {series: 'muster_ready{instance="a"}', values: 1 stale _x59 1x5}
      - {series: 'process_start_time_seconds{instance="a"}', values: -86400 stale _x59 -86400x5}
      - {series: 'muster_share_records_given_up_total{instance="a", group="g", cause="rejected"}', values: _x61 37x5}
      - {series: 'muster_share_records_given_up_total{instance="a", group="g", cause="dead_letter_failed"}', values: _x61 37x5}
    alert_rule_test:
      - eval_time: 62m
        alertname: MusterJobsGivenUp
        exp_alerts:
          - exp_labels: {severity: warning, group: g, cause: rejected}
            exp_annotations: {summary: "Group g gave up 37 jobs in 15 minutes (rejected). The log has their offsets."}
      - eval_time: 62m
        alertname: MusterDeadLettersFailing
        exp_alerts:
          - exp_labels: {severity: critical, group: g, cause: dead_letter_failed}
            exp_annotations: {summary: "Group g could not write 37 dead letters in 15 minutes. The log has the cause and the offsets."}
  # In the following cases, group g changes its type and its host, and has no series for a while.
  - name: MusterGroupLagGrowing survives a move in which the group has no members
    interval: 1m
    input_series:
      - {series: 'muster_group_lag{instance="a", group="g", type="classic"}', values: 20000+1000x19 stale}
      - {series: 'muster_group_lag{instance="b", group="g", type="consumer"}', values: _x22 42000+1000x20}
      - {series: 'muster_group_members{instance="a", group="g", type="classic"}', values: 1x18 0 stale}
      - {series: 'muster_group_members{instance="b", group="g", type="consumer"}', values: _x22 1x20}
    alert_rule_test:
      - eval_time: 26m
        alertname: MusterGroupLagGrowing
        exp_alerts:
          - exp_labels: {severity: warning, group: g}
            exp_annotations: {summary: "Group g is 46k records behind, and its lag is growing."}
      - eval_time: 31m
        alertname: MusterGroupLagGrowing
        exp_alerts:
          - exp_labels: {severity: warning, group: g}
            exp_annotations: {summary: "Group g is 51k records behind, and its lag is growing."}
  - name: MusterGroupLostItsMembers remembers the members of another type
    interval: 1m
    input_series:
      - {series: 'muster_group_lag{instance="a", group="g", type="consumer"}', values: 5x7 stale}
      - {series: 'muster_group_lag{instance="b", group="g", type="classic"}', values: _x10 5x20}
      - {series: 'muster_group_members{instance="a", group="g", type="consumer"}', values: 2 0x6 stale}
      - {series: 'muster_group_members{instance="b", group="g", type="classic"}', values: _x10 0x20}
    alert_rule_test:
      - eval_time: 16m
        alertname: MusterGroupLostItsMembers
        exp_alerts:
          - exp_labels: {severity: warning, group: g}
            exp_annotations: {summary: "Group g has records to read, but no members any more."}
  - name: MusterPartitionsStuck survives a failover and a restart, after which the timeout starts again
    interval: 1m
    input_series:
      - {series: 'muster_group_stuck_partitions{instance="a", group="g", type="classic"}', values: 2x2 stale}
      - {series: 'muster_group_stuck_partitions{instance="b", group="g", type="consumer"}', values: _x4 0 2x4 stale 0 2x5 0}
      - {series: 'process_start_time_seconds{instance="b"}', values: 1x9 stale 660x10}
    alert_rule_test:
      - eval_time: 5m
        alertname: MusterPartitionsStuck
        exp_alerts:
          - exp_labels: {severity: warning, group: g}
            exp_annotations: {summary: "Group g makes no progress on 2 of its partitions."}
      - eval_time: 11m
        alertname: MusterPartitionsStuck
        exp_alerts:
          - exp_labels: {severity: warning, group: g}
            exp_annotations: {summary: "Group g makes no progress on 2 of its partitions."}
      - eval_time: 17m
        alertname: MusterPartitionsStuck
        exp_alerts:
          - exp_labels: {severity: warning, group: g}
            exp_annotations: {summary: "Group g makes no progress on 2 of its partitions."}
      - {eval_time: 18m, alertname: MusterPartitionsStuck}
  - name: MusterPartitionsBlocked survives a failover and a restart, after which the timeout starts again
    interval: 1m
    input_series:
      - {series: 'muster_group_blocked_partitions{instance="a", group="g", type="classic"}', values: 2x2 stale}
      - {series: 'muster_group_blocked_partitions{instance="b", group="g", type="consumer"}', values: _x4 0 2x4 stale 0 2x5 0}
      - {series: 'process_start_time_seconds{instance="b"}', values: 1x9 stale 660x10}
    alert_rule_test:
      - eval_time: 5m
        alertname: MusterPartitionsBlocked
        exp_alerts:
          - exp_labels: {severity: warning, group: g}
            exp_annotations: {summary: "Group g waits for an open transaction on 2 of its partitions."}
      - eval_time: 11m
        alertname: MusterPartitionsBlocked
        exp_alerts:
          - exp_labels: {severity: warning, group: g}
            exp_annotations: {summary: "Group g waits for an open transaction on 2 of its partitions."}
      - eval_time: 17m
        alertname: MusterPartitionsBlocked
        exp_alerts:
          - exp_labels: {severity: warning, group: g}
            exp_annotations: {summary: "Group g waits for an open transaction on 2 of its partitions."}
      - {eval_time: 18m, alertname: MusterPartitionsBlocked}
  - name: MusterPartitionsUnassigned survives a failover
    interval: 1m
    input_series:
      - {series: 'muster_group_unassigned_partitions{instance="a", group="g", type="classic"}', values: 2x2 stale}
      - {series: 'muster_group_unassigned_partitions{instance="b", group="g", type="consumer"}', values: _x5 2x4 0}
    alert_rule_test:
      - eval_time: 5m
        alertname: MusterPartitionsUnassigned
        exp_alerts:
          - exp_labels: {severity: warning, group: g}
            exp_annotations: {summary: "Group g has records in 2 of its partitions that no member is assigned."}
      - {eval_time: 10m, alertname: MusterPartitionsUnassigned}
  - name: MusterUnreadRecordsDeleted survives a failover
    interval: 1m
    input_series:
      - {series: 'muster_group_deleted_records{instance="a", group="g", type="classic"}', values: 0 995 stale}
      - {series: 'muster_group_deleted_records{instance="b", group="g", type="consumer"}', values: _x4 995x9}
      - {series: 'muster_group_partitions{instance="a", group="g", type="classic"}', values: 2 2 stale}
      - {series: 'muster_group_partitions{instance="b", group="g", type="consumer"}', values: _x4 2x9}
      - {series: 'muster_group_members{instance="a", group="g", type="classic"}', values: 1 1 stale}
    alert_rule_test:
      - eval_time: 3m
        alertname: MusterUnreadRecordsDeleted
        exp_alerts:
          - exp_labels: {severity: warning, group: g}
            exp_annotations: {summary: "995 records were deleted before group g read them."}
      - eval_time: 10m
        alertname: MusterUnreadRecordsDeleted
        exp_alerts:
          - exp_labels: {severity: warning, group: g}
            exp_annotations: {summary: "995 records were deleted before group g read them."}
  - name: MusterGroupSteered survives a failover
    interval: 1m
    input_series:
      - {series: 'muster_group_steered{instance="a", group="g", state="paused"}', values: 1x19 stale}
      - {series: 'muster_group_steered{instance="b", group="g", state="paused"}', values: _x21 1x10 stale}
    alert_rule_test:
      - eval_time: 30m
        alertname: MusterGroupSteered
        exp_alerts:
          - exp_labels: {severity: warning, group: g, state: paused}
            exp_annotations: {summary: "Group g has been paused for 30 minutes."}
      - {eval_time: 34m, alertname: MusterGroupSteered}
  - name: MusterTopologyWaiting survives a failover
    interval: 1m
    input_series:
      - {series: 'muster_group_waiting_instances{instance="a", group="g"}', values: 1x9 stale}
      - {series: 'muster_group_waiting_instances{instance="b", group="g"}', values: _x11 1x10}
    alert_rule_test:
      - eval_time: 15m
        alertname: MusterTopologyWaiting
        exp_alerts:
          - exp_labels: {severity: warning, group: g}
            exp_annotations: {summary: "Instances of g have waited with another topology for 15 minutes. Finish or undo the rollout."}
  - name: MusterDeadLettersWaiting survives a failover
    interval: 1m
    input_series:
      - {series: 'muster_share_dead_letters_waiting{instance="a", group="g"}', values: 3x2 stale}
      - {series: 'muster_share_dead_letters_waiting{instance="b", group="g"}', values: _x4 3x4 0}
    alert_rule_test:
      - eval_time: 3m
        alertname: MusterDeadLettersWaiting
        exp_alerts:
          - exp_labels: {severity: critical, group: g}
            exp_annotations: {summary: "Group g cannot write 3 dead letters, and will stop behind them. `muster group describe` says why."}
      - eval_time: 4m
        alertname: MusterDeadLettersWaiting
        exp_alerts:
          - exp_labels: {severity: critical, group: g}
            exp_annotations: {summary: "Group g cannot write 3 dead letters, and will stop behind them. `muster group describe` says why."}
      - {eval_time: 9m, alertname: MusterDeadLettersWaiting}
  - name: MusterRebalanceStuck adds up the times on two hosts, but not those of two types
    interval: 1m
    input_series:
      - {series: 'muster_group_rebalancing_seconds{instance="a", group="g", type="classic"}', values: 0+60x3 stale}
      - {series: 'muster_group_rebalancing_seconds{instance="a", group="g", type="consumer"}', values: _x4 240 300 stale}
      - {series: 'muster_group_rebalancing_seconds{instance="b", group="g", type="consumer"}', values: _x7 0+60x10 0}
      - {series: 'muster_group_rebalancing_seconds{instance="a", group="ends-with-the-move", type="classic"}', values: 0+60x5 stale}
      - {series: 'muster_group_rebalancing_seconds{instance="b", group="ends-with-the-move", type="classic"}', values: _x7 0x11}
    alert_rule_test:
      - eval_time: 9m
        alertname: MusterRebalanceStuck
        exp_alerts:
          - exp_labels: {severity: warning, group: g}
            exp_annotations: {summary: "Group g has been rebalancing for 7m 0s. The console shows for whom it waits."}
      - eval_time: 16m
        alertname: MusterRebalanceStuck
        exp_alerts:
          - exp_labels: {severity: warning, group: g}
            exp_annotations: {summary: "Group g has been rebalancing for 9m 0s. The console shows for whom it waits."}
      - {eval_time: 18m, alertname: MusterRebalanceStuck}
  - name: MusterRebalanceStuck survives a restart
    interval: 1m
    input_series:
      - {series: 'muster_group_rebalancing_seconds{instance="b", group="g", type="classic"}', values: 0+60x7 stale 0+60x10}
      - {series: 'process_start_time_seconds{instance="b"}', values: 1x7 stale 540x10}
    alert_rule_test:
      - eval_time: 8m
        alertname: MusterRebalanceStuck
        exp_alerts:
          - exp_labels: {severity: warning, group: g}
            exp_annotations: {summary: "Group g has been rebalancing for 7m 0s. The console shows for whom it waits."}
      - eval_time: 9m
        alertname: MusterRebalanceStuck
        exp_alerts:
          - exp_labels: {severity: warning, group: g}
            exp_annotations: {summary: "Group g has been rebalancing for 7m 0s. The console shows for whom it waits."}
      - eval_time: 15m
        alertname: MusterRebalanceStuck
        exp_alerts:
          - exp_labels: {severity: warning, group: g}
            exp_annotations: {summary: "Group g has been rebalancing for 7m 0s. The console shows for whom it waits."}
      - eval_time: 18m
        alertname: MusterRebalanceStuck
        exp_alerts:
          - exp_labels: {severity: warning, group: g}
            exp_annotations: {summary: "Group g has been rebalancing for 9m 0s. The console shows for whom it waits."}
  - name: MusterGroupsBlocked survives a move of the shard
    interval: 1m
    input_series:
      - {series: 'muster_upstream_placeholders{instance="a",state="blocked"}', values: 1x19 0x20}
      - {series: 'muster_upstream_placeholders{instance="b",state="blocked"}', values: 0x20 1x20}
    alert_rule_test:
      - eval_time: 30m
        alertname: MusterGroupsBlocked
        exp_alerts:
          - exp_labels: {severity: warning, state: blocked}
            exp_annotations: {summary: "Groups cannot start, because the upstream refuses their placeholders."}
