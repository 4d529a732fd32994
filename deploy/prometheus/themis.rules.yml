# Alerts for a ThemisDB cluster. Each links to its runbook in the manual.
# The durations assume a scrape interval of 15 s. `critical` alerts should page someone.
groups:
  # Current and imminent outages.
  - name: themis-availability
    rules:
      - alert: ThemisNodeDown
        expr: up{job="themis"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is not responding."
          runbook: docs/operate/monitoring.md#themisnodedown
      - alert: ThemisNodeNotReady
        expr: themis_ready == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is running but not ready."
          runbook: docs/operate/monitoring.md#themisnodenotready
      - alert: ThemisNodeReportedDown
        expr: max by (job) (themis_nodes{health="down"}) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} nodes are reported down by their peers."
          runbook: docs/operate/monitoring.md#themisnodereporteddown
      - alert: ThemisGroupsWithoutLeader
        expr: themis_groups_without_leader > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} knows no leader of {{ $value }} groups: their writes and strong reads fail."
          runbook: docs/operate/monitoring.md#themisgroupswithoutleader
      - alert: ThemisMajorityLost
        expr: min by (job) (themis_groups_without_majority) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} groups have lost the majority of their voters."
          runbook: docs/operate/monitoring.md#themismajoritylost
      - alert: ThemisQuorumAtRisk
        expr: max by (job) (themis_groups_at_risk) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} groups cannot tolerate another failure."
          runbook: docs/operate/monitoring.md#themisquorumatrisk
      - alert: ThemisFailureDomainAtRisk
        # With fewer than three racks or datacenters, no placement survives the loss of each.
        expr: >-
          max by (job, level, domain) (themis_groups_lost_with_domain) > 0
          and on (job, level) count by (job, level) (max by (job, level, domain) (themis_groups_lost_with_domain)) >= 3
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "The loss of {{ $labels.level }} {{ $labels.domain }} would stop {{ $value }} groups; themis-admin status names them."
          runbook: docs/operate/monitoring.md#themisfailuredomainatrisk
      - alert: ThemisStandbyBehind
        # Other nodes export 0.
        expr: min by (job) (themis_standby_lag_seconds > 0) > 10
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The standby site lags by {{ $value }} s."
          runbook: docs/operate/monitoring.md#themisstandbybehind
      - alert: ThemisUnavailable
        # A failover is over within a minute; a longer window would still count its errors. Load balancers poll getReady.
        expr: >-
          sum by (job, instance) (rate(themis_http_requests_total{status="503", operation!="getReady"}[1m]))
          / sum by (job, instance) (rate(themis_http_requests_total[1m])) > 0.05
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} answers {{ $value | humanizePercentage }} of all requests with 503."
          runbook: docs/operate/monitoring.md#themisunavailable
  # Topology and catalog.
  - name: themis-metadata
    rules:
      - alert: ThemisMetadataRefused
        expr: themis_metadata_refused == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} rejects its metadata store, which is older than what the node has seen."
          runbook: docs/operate/monitoring.md#themismetadatarefused
      - alert: ThemisNoCoordinator
        expr: sum by (job) (themis_coordinator) < 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "No node runs the placer: lost replicas are not replaced."
          runbook: docs/operate/monitoring.md#themisnocoordinator
      - alert: ThemisTopologyDisagrees
        expr: max by (job) (themis_topology_epoch) - min by (job) (themis_topology_epoch) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Nodes use topologies that are {{ $value }} epochs apart."
          runbook: docs/operate/monitoring.md#themistopologydisagrees
      - alert: ThemisNodeDegraded
        expr: themis_node_degraded == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} reports itself degraded."
          runbook: docs/operate/monitoring.md#themisnodedegraded
  # Replication lag, membership changes and elections.
  - name: themis-replication
    rules:
      - alert: ThemisReplicaLags
        expr: max by (job, peer) (themis_replication_lag_entries) > 10000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The replicas on {{ $labels.peer }} lag by up to {{ $value }} entries."
          runbook: docs/operate/monitoring.md#themisreplicalags
      - alert: ThemisReplicasUnsettled
        expr: sum by (job) (themis_groups_unsettled) > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} groups have not reached their desired replicas for an hour."
          runbook: docs/operate/monitoring.md#themisreplicasunsettled
      - alert: ThemisLeadersUnstable
        expr: increase(themis_elections_total[15m]) > 5 * sum without (role) (themis_groups)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Groups on {{ $labels.instance }} hold repeated elections."
          runbook: docs/operate/monitoring.md#themisleadersunstable
      - alert: ThemisSnapshotsFailing
        expr: increase(themis_snapshots_total{result="failed"}[30m]) > 3
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} fails to send snapshots."
          runbook: docs/operate/monitoring.md#themissnapshotsfailing
  # Peer connections.
  - name: themis-peers
    rules:
      - alert: ThemisPeersUnreachable
        expr: themis_peers - themis_peers_connected > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has no stream to {{ $value }} of its peers."
          runbook: docs/operate/monitoring.md#themispeersunreachable
      - alert: ThemisPeerRefused
        expr: sum by (job, instance, by, code) (rate(themis_peer_refusals_total[5m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: peer handshakes are rejected ({{ $labels.code }})."
          runbook: docs/operate/monitoring.md#themispeerrefused
      - alert: ThemisStrangersAtPeerPort
        expr: sum by (job, instance, reason) (rate(themis_peer_connections_rejected_total{reason=~"tls_failed|bad_preamble|bad_frame|crowded_out|too_fast"}[5m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} closes connections at its peer port ({{ $labels.reason }})."
          runbook: docs/operate/monitoring.md#themisstrangersatpeerport
      - alert: ThemisCertificateExpires
        expr: themis_certificate_expires_timestamp_seconds - time() < 14 * 86400
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The peer certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}."
          runbook: docs/operate/monitoring.md#themiscertificateexpires
      - alert: ThemisCertificateExpiresSoon
        expr: themis_certificate_expires_timestamp_seconds - time() < 2 * 86400
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The peer certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}."
          runbook: docs/operate/monitoring.md#themiscertificateexpiressoon
  # Disk space and latency.
  - name: themis-disk
    rules:
      - alert: ThemisDataDamaged
        expr: themis_storage_damaged == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has damaged data that is not repaired yet."
          runbook: docs/operate/monitoring.md#themisdatadamaged
      - alert: ThemisDataRepaired
        expr: increase(themis_storage_repairs_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has repaired damaged data: check its disk."
          runbook: docs/operate/monitoring.md#themisdatarepaired
      - alert: ThemisDiskFull
        expr: themis_disk_free_bytes < themis_disk_reserve_bytes
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} refuses writes: its disk is full up to the reserve."
          runbook: docs/operate/monitoring.md#themisdiskfull
      - alert: ThemisDiskFillsUp
        expr: predict_linear(themis_disk_free_bytes[6h], 86400) < themis_disk_reserve_bytes
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} will be full within a day at this rate."
          runbook: docs/operate/monitoring.md#themisdiskfillsup
      - alert: ThemisSlowFsync
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(themis_log_fsync_seconds_bucket[5m]))) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The p99 fsync latency is {{ $value | humanizeDuration }} on {{ $labels.instance }}."
          runbook: docs/operate/monitoring.md#themisslowfsync
      - alert: ThemisStorageErrors
        expr: themis_rocksdb_background_errors_total > 0
        labels: {severity: critical}
        annotations:
          summary: "A flush or a compaction of {{ $labels.db }} failed on {{ $labels.instance }}."
          runbook: docs/operate/monitoring.md#themisstorageerrors
      - alert: ThemisStorageBehind
        expr: themis_rocksdb_write_stopped == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "RocksDB stalls writes to {{ $labels.db }} on {{ $labels.instance }}."
          runbook: docs/operate/monitoring.md#themisstoragebehind
  # Client requests and background work.
  - name: themis-requests
    rules:
      - alert: ThemisServerErrors
        expr: sum by (job, instance) (rate(themis_http_requests_total{status="500"}[5m])) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} returns internal server errors (500)."
          runbook: docs/operate/monitoring.md#themisservererrors
      - alert: ThemisCallsCrash
        expr: increase(themis_peer_handlers_crashed_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "Peer calls fail with internal errors on {{ $labels.instance }}."
          runbook: docs/operate/monitoring.md#themiscallscrash
      - alert: ThemisOutcomesUnknown
        expr: sum by (job, instance) (rate(themis_http_requests_total{status="504"}[5m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} answers 504: writes were not committed in time."
          runbook: docs/operate/monitoring.md#themisoutcomesunknown
      - alert: ThemisOverloaded
        expr: sum by (job, instance) (rate(themis_http_requests_total{status="429"}[5m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is overloaded and returns 429."
          runbook: docs/operate/monitoring.md#themisoverloaded
      - alert: ThemisLoopBlocked
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(themis_event_loop_lag_seconds_bucket[5m]))) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The event loop is blocked on {{ $labels.instance }}."
          runbook: docs/operate/monitoring.md#themisloopblocked
      - alert: ThemisBackupOld
        expr: >-
          time() - max by (job) (themis_backup_last_success_timestamp_seconds)
          > max by (job) (themis_backup_interval_seconds > 0) + 3600
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: The scheduled backup is more than an hour overdue.
          runbook: docs/operate/monitoring.md#themisbackupold
      - alert: ThemisJobStuck
        # A query may compute for long without reading or writing, and has its own time limit.
        expr: max by (job, kind) (themis_job_stalled_seconds{kind!="query"}) > 1800
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A job of the kind {{ $labels.kind }} has made no progress for half an hour."
          runbook: docs/operate/monitoring.md#themisjobstuck
      - alert: ThemisPausedJobBlocksWrites
        expr: max by (job, kind) (themis_paused_jobs_blocking_writes) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "A paused job of the kind {{ $labels.kind }} blocks writes."
          runbook: docs/operate/monitoring.md#themispausedjobblockswrites
      - alert: ThemisAuditFailing
        expr: themis_audit_failing == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot write its audit log."
          runbook: docs/operate/monitoring.md#themisauditfailing
      - alert: ThemisShardsImbalanced
        # The range bridges a change of leader, after which no node reports the shard for up to a minute.
        expr: >-
          (max by (job) (max_over_time(themis_shard_bytes[5m])) > 2 ^ 30)
          / avg by (job) (max by (job, shard) (max_over_time(themis_shard_bytes[5m]))) > 1.5
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: 'The largest shard has {{ $value | printf "%.1f" }} times the mean size.'
          runbook: docs/operate/monitoring.md#themisshardsimbalanced
      - alert: ThemisRebalanceFailed
        expr: max by (job) (themis_rebalance_state{state="failed"}) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: A rebalance has failed.
          runbook: docs/operate/monitoring.md#themisrebalancefailed
      - alert: ThemisRebalanceStalled
        expr: max by (job) (themis_rebalance_stalled_seconds) > 3600
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: A rebalance has made no progress for an hour.
          runbook: docs/operate/monitoring.md#themisrebalancestalled
      - alert: ThemisFilesRunOut
        expr: process_open_fds{job="themis"} / process_max_fds{job="themis"} > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has most of its file descriptors in use."
          runbook: docs/operate/monitoring.md#themisfilesrunout
