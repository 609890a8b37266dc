# Prometheus alerting rules for Muster; docs/runbook.md says what to do about each. They expect
# a scrape job named "muster", or the labels of the Helm chart's pods.
# The thresholds are starting points.
groups:
  - name: muster-hosts
    rules:
      - alert: MusterDown
        expr: (up{job="muster"} or up{app_kubernetes_io_name="muster"}) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Prometheus cannot scrape Muster on {{ $labels.instance }}.

      # A pod that is deleted or cannot be scheduled is no target, so it has no `up` that could be 0.
      - alert: MusterAbsent
        expr: |
          max without (instance, pod, node, pod_template_hash, controller_revision_hash, app_kubernetes_io_version) (max_over_time(muster_ready[6h]))
            unless max without (instance, pod, node, pod_template_hash, controller_revision_hash, app_kubernetes_io_version) (up)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: Prometheus finds no Muster host in the job {{ $labels.job }} any more.

      - alert: MusterInternalErrors
        expr: increase(muster_internal_errors_total[30m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has caught an unexpected exception. The log has its text."

      - alert: MusterRestarting
        expr: |
          changes(process_start_time_seconds{job="muster"}[30m]) > 2
            or changes(process_start_time_seconds{app_kubernetes_io_name="muster"}[30m]) > 2
        labels: {severity: warning}
        annotations:
          summary: Muster on {{ $labels.instance }} restarted {{ $value }} times in 30 minutes.

      - alert: MusterStoreCommitsFailing
        expr: increase(muster_store_commit_failures_total{cause="error"}[5m]) > 0
        labels: {severity: critical}
        annotations:
          summary: The store of {{ $labels.instance }} fails to commit. /readyz and the log give the cause.

      - alert: MusterStoreCommitsSlow
        expr: histogram_quantile(0.99, rate(muster_store_commit_seconds_bucket[5m])) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: More than 1% of the store's commits on {{ $labels.instance }} take over 500 ms.

      - alert: MusterHeartbeatsSlow
        expr: histogram_quantile(0.99, rate(muster_api_request_seconds_bucket{api=~".*Heartbeat"}[5m])) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: More than 1% of {{ $labels.api }} requests on {{ $labels.instance }} take over 1 s.

      # These errors are the server's. Others, such as REBALANCE_IN_PROGRESS, are part of the protocols.
      - alert: MusterServerErrors
        expr: |
          sum without (error) (rate(muster_api_errors_total{error=~"UNKNOWN_SERVER_ERROR|KAFKA_STORAGE_ERROR|COORDINATOR_NOT_AVAILABLE|COORDINATOR_LOAD_IN_PROGRESS"}[5m]))
            / rate(muster_api_requests_total[5m]) > 0.05
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value | humanizePercentage }} of {{ $labels.api }} requests on {{ $labels.instance }} get a server error."

      # The series appears with the first fault, which increase() cannot see. One that was in every
      # scrape of its host may be old, so it counts only if the host has just started.
      - alert: MusterPluginFaults
        expr: |
          increase(muster_plugin_faults_total[10m]) > 0
            or (muster_plugin_faults_total unless last_over_time(muster_plugin_faults_total[1h] offset 10m)) unless (
              count_over_time(muster_plugin_faults_total[1h]) >= on (job, instance) group_left sum by (job, instance) (sum_over_time(up[1h]))
                unless on (job, instance) time() - process_start_time_seconds < 600
            )
        labels: {severity: warning}
        annotations:
          summary: Plugin {{ $labels.plugin }} failed on {{ $labels.instance }}. /api/v1/plugins gives the last fault.

      - alert: MusterReloadFailed
        expr: muster_reload_last_successful == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} rejected its last reload and runs its previous configuration."

      - alert: MusterConnectionsNearLimit
        expr: muster_connections / muster_connections_max > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanizePercentage }} of the connections that it accepts."

      # Bundles of CAs keep some that expired long ago.
      - alert: MusterCertificateExpiring
        expr: |
          muster_tls_certificate_expiry_seconds - time() < 14 * 86400
            unless time() - muster_tls_certificate_expiry_seconds{use="trusted"} > 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: >-
            The certificate {{ with $labels.listener }}of listener {{ . }}{{ else }}{{ $labels.subject }} in {{ $labels.file }}{{ end }}
            on {{ $labels.instance }} has under 14 days left.

      - alert: MusterUpstreamDown
        expr: muster_gateway_upstream_up == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot reach its upstream Kafka cluster."

      - alert: MusterGroupsBlocked
        expr: max without (instance, pod, node, pod_template_hash, controller_revision_hash, app_kubernetes_io_version) (max_over_time(muster_upstream_placeholders{state="blocked"}[2m])) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "Groups cannot start, because the upstream refuses their placeholders."

      - alert: MusterMoveStuck
        expr: sum without (state) (muster_upstream_groups{state=~"revoking|closed"}) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "A move keeps a group on {{ $labels.instance }} stopped. The console shows for whom it waits."

      - alert: MusterUpstreamObstacle
        expr: muster_gateway_obstacles{level="error"} > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has a problem with its upstream's {{ $labels.kind }}. Search its log for `obstacle:`."

      - alert: MusterBypassed
        expr: muster_gateway_obstacles{kind="coordinators"} > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Clients may bypass {{ $labels.instance }}, because not all replicas of __consumer_offsets are fronted. Run `muster check`."

      - alert: MusterShardsUnavailable
        expr: muster_shards_unavailable > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot reach {{ $value }} shards. Run `muster cluster status`."

      - alert: MusterNotReady
        expr: muster_ready == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is not ready. /readyz gives the cause."

      - alert: MusterCredentialsStale
        expr: muster_credentials_stale == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot use its changed certificate or secret files."

  - name: muster-deployment
    rules:
      - alert: MusterStateTopicUnsafe
        expr: muster_kafka_store_topic_unsafe == 1
        labels: {severity: critical}
        annotations:
          summary: "The state topic has an unsafe setting. The log of {{ $labels.instance }} has the command that corrects it."

      - alert: MusterStateOnlyInMemory
        expr: muster_kafka_store_shards_at_risk > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Only {{ $labels.instance }} has the state of {{ $value }} shards. Do not stop it."

      - alert: MusterStateRepaired
        expr: increase(muster_kafka_store_repairs_total[30m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "The state topic was harmed, and {{ $labels.instance }} has written its shards again."

      # It rises before the first scrape, so `increase` would miss it.
      - alert: MusterStateRolledBack
        expr: muster_kafka_store_lost_ends_total > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has taken a shard whose last writes Kafka has lost."

      - alert: MusterRepairAbandoned
        expr: increase(muster_kafka_store_repairs_abandoned_total[30m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "A shard has left {{ $labels.instance }} before its log was repaired, so state may be lost."

      - alert: MusterShardsDamaged
        expr: muster_shards_damaged > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} finds {{ $value }} shards damaged. Restore them or give them up."

      - alert: MusterHostUnlinked
        expr: muster_hosts_unlinked > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} knows {{ $value }} hosts that get no shards, because they lack links."

      - alert: MusterPeersUnreachable
        expr: muster_peers_unreachable > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has no link to {{ $value }} hosts."

      - alert: MusterBrokerUnreachable
        expr: muster_broker_unreachable == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot reach broker {{ $labels.broker }}."

      - alert: MusterLeasesExpired
        expr: increase(muster_kafka_store_leases_expired_total[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has closed shards, because the brokers did not confirm that it owns them."

      - alert: MusterClientsTurnedAway
        expr: increase(muster_clients_turned_away_total[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} was cut off, and has closed the connections of its clients."

      - alert: MusterAssignorsDiffer
        expr: muster_assignors_differ == 1
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "The assignors of {{ $labels.instance }} differ from those of other hosts, so no stable group moves to a new one."

      - alert: MusterBackupOverdue
        expr: time() - muster_backup_last_complete_seconds > 2 * muster_backup_interval_seconds
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has no recent complete backup."

  # An alert must continue when its group changes its host, its type or its side. So these aggregate the host's labels
  # and `type` away, and a series that has ended counts with its last value until the next one has taken over.
  - name: muster-groups
    rules:
      - alert: MusterGroupLagGrowing
        expr: |
          max without (type, instance, pod, node, pod_template_hash, controller_revision_hash, app_kubernetes_io_version) (last_over_time(muster_group_lag[4m])) > 10000
            and max without (type, instance, pod, node, pod_template_hash, controller_revision_hash, app_kubernetes_io_version) (last_over_time(muster_group_lag[4m]))
              > max without (type, instance, pod, node, pod_template_hash, controller_revision_hash, app_kubernetes_io_version) (last_over_time(muster_group_lag[4m] offset 10m))
            and max without (type, instance, pod, node, pod_template_hash, controller_revision_hash, app_kubernetes_io_version) (max_over_time(muster_group_members[4m])) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Group {{ $labels.group }} is {{ $value | humanize }} records behind, and its lag is growing.

      - alert: MusterGroupLostItsMembers
        expr: |
          max without (type, instance, pod, node, pod_template_hash, controller_revision_hash, app_kubernetes_io_version) (last_over_time(muster_group_lag[4m])) > 0
            and max without (type, instance, pod, node, pod_template_hash, controller_revision_hash, app_kubernetes_io_version) (last_over_time(muster_group_members[4m])) == 0
            and max without (type, instance, pod, node, pod_template_hash, controller_revision_hash, app_kubernetes_io_version) (max_over_time(muster_group_members[6h])) > 0
            unless max without (type, instance, pod, node, pod_template_hash, controller_revision_hash, app_kubernetes_io_version) (last_over_time(muster_group_lag_seconds[4m])) == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Group {{ $labels.group }} has records to read, but no members any more.

      # A host that has restarted reports 0 in these two until the stuck timeout has passed again.
      - alert: MusterPartitionsStuck
        expr: |
          max without (type, instance, pod, node, pod_template_hash, controller_revision_hash, app_kubernetes_io_version) (
            max_over_time(muster_group_stuck_partitions[4m]) and on (job, instance) changes(process_start_time_seconds[5m]) > 0
              or last_over_time(muster_group_stuck_partitions[4m])
          ) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Group {{ $labels.group }} makes no progress on {{ $value }} of its partitions.

      - alert: MusterPartitionsUnassigned
        expr: max without (type, instance, pod, node, pod_template_hash, controller_revision_hash, app_kubernetes_io_version) (last_over_time(muster_group_unassigned_partitions[4m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Group {{ $labels.group }} has records in {{ $value }} of its partitions that no member is assigned.

      - alert: MusterPartitionsBlocked
        expr: |
          max without (type, instance, pod, node, pod_template_hash, controller_revision_hash, app_kubernetes_io_version) (
            max_over_time(muster_group_blocked_partitions[4m]) and on (job, instance) changes(process_start_time_seconds[5m]) > 0
              or last_over_time(muster_group_blocked_partitions[4m])
          ) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Group {{ $labels.group }} waits for an open transaction on {{ $value }} of its partitions.

      # The series has gaps while consumers that fail at the error restart.
      - alert: MusterSharePartitionUnreadable
        expr: max without (instance, pod, node, pod_template_hash, controller_revision_hash, app_kubernetes_io_version) (last_over_time(muster_share_partition_unreadable[4m])) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: Group {{ $labels.group }} cannot read partition {{ $labels.partition }} of {{ $labels.topic }}. The console shows why.

      # A series appears with its first burst, which increase() cannot see. So these two add up the rise
      # in each step of 15 s. A step starts from 0 if the host was scraped and had no such series, and
      # from the last known value if the scrape failed. A value that has fallen counts in full.
      # What the first scrape of a host finds may be old, so it counts only if the host has just started.
      # muster_ready shows the scrapes of a day, since a day of `up` would be read for all jobs' targets.
      - alert: MusterJobsGivenUp
        expr: |
          sum_over_time(sum without (instance, pod, node, pod_template_hash, controller_revision_hash, app_kubernetes_io_version) (
            last_over_time(muster_share_records_given_up_total{cause!="dead_letter_failed"}[15s]) - (
              muster_share_records_given_up_total offset 15s
                or last_over_time(muster_share_records_given_up_total[1d] offset 15s) unless on (job, instance) up offset 15s == 1
            ) >= 0
              or last_over_time(muster_share_records_given_up_total{cause!="dead_letter_failed"}[15s]) and on (job, instance) (
                max_over_time(up[15m] offset 15s) == 1 or last_over_time(muster_ready[1d] offset 15s) or time() - process_start_time_seconds < 900
              )
          )[15m:15s]) > 0
        labels: {severity: warning}
        annotations:
          summary: Group {{ $labels.group }} gave up {{ $value }} jobs in 15 minutes ({{ $labels.cause }}). The log has their offsets.

      - alert: MusterDeadLettersWaiting
        expr: max without (instance, pod, node, pod_template_hash, controller_revision_hash, app_kubernetes_io_version) (last_over_time(muster_share_dead_letters_waiting[4m])) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: Group {{ $labels.group }} cannot write {{ $value }} dead letters, and will stop behind them. `muster group describe` says why.

      - alert: MusterDeadLettersFailing
        expr: |
          sum_over_time(sum without (instance, pod, node, pod_template_hash, controller_revision_hash, app_kubernetes_io_version) (
            last_over_time(muster_share_records_given_up_total{cause="dead_letter_failed"}[15s]) - (
              muster_share_records_given_up_total offset 15s
                or last_over_time(muster_share_records_given_up_total[1d] offset 15s) unless on (job, instance) up offset 15s == 1
            ) >= 0
              or last_over_time(muster_share_records_given_up_total{cause="dead_letter_failed"}[15s]) and on (job, instance) (
                max_over_time(up[15m] offset 15s) == 1 or last_over_time(muster_ready[1d] offset 15s) or time() - process_start_time_seconds < 900
              )
          )[15m:15s]) > 0
        labels: {severity: critical}
        annotations:
          summary: Group {{ $labels.group }} could not write {{ $value }} dead letters in 15 minutes. The log has the cause and the offsets.

      # One offset in each partition may have been a transaction marker.
      - alert: MusterUnreadRecordsDeleted
        expr: |
          max without (type, instance, pod, node, pod_template_hash, controller_revision_hash, app_kubernetes_io_version) (last_over_time(muster_group_deleted_records[4m]))
            - min without (type, instance, pod, node, pod_template_hash, controller_revision_hash, app_kubernetes_io_version) (min_over_time(muster_group_deleted_records[1h]))
            > max without (type, instance, pod, node, pod_template_hash, controller_revision_hash, app_kubernetes_io_version) (last_over_time(muster_group_partitions[4m]))
            and max without (type, instance, pod, node, pod_template_hash, controller_revision_hash, app_kubernetes_io_version) (max_over_time(muster_group_members[6h])) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} records were deleted before group {{ $labels.group }} read them."

      # These two series also end when all is well, so they count for a shorter time.
      - alert: MusterGroupSteered
        expr: max without (instance, pod, node, pod_template_hash, controller_revision_hash, app_kubernetes_io_version) (last_over_time(muster_group_steered[2m])) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: Group {{ $labels.group }} has been {{ $labels.state }} for 30 minutes.

      - alert: MusterTopologyWaiting
        expr: max without (instance, pod, node, pod_template_hash, controller_revision_hash, app_kubernetes_io_version) (last_over_time(muster_group_waiting_instances[2m])) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Instances of {{ $labels.group }} have waited with another topology for 15 minutes. Finish or undo the rollout.

      # Each host counts from 0, so the times of the group's hosts add up.
      - alert: MusterRebalanceStuck
        expr: |
          sum without (instance, pod, node, pod_template_hash, controller_revision_hash, app_kubernetes_io_version) (max without (type) (
            max_over_time(muster_group_rebalancing_seconds[10m]) and on (job, instance) changes(process_start_time_seconds[10m]) > 0
              or last_over_time(muster_group_rebalancing_seconds[10m])
          )) > 360
            and max without (type, instance, pod, node, pod_template_hash, controller_revision_hash, app_kubernetes_io_version) (max_over_time(muster_group_rebalancing_seconds[4m])) > 0
        labels: {severity: warning}
        annotations:
          summary: Group {{ $labels.group }} has been rebalancing for {{ $value | humanizeDuration }}. The console shows for whom it waits.

      - alert: MusterLagStale
        expr: muster_lag_survey_age_seconds > 600 or muster_lag_survey_complete == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The lag that {{ $labels.instance }} reports is incomplete or over 10 minutes old.
