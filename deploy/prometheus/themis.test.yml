# Unit tests of the alerts: promtool test rules themis.test.yml
rule_files: [themis.rules.yml]
evaluation_interval: 15s

tests:
  - name: a node that is killed
    interval: 15s
    input_series:
      - series: 'up{job="themis", instance="node-1:8080"}'
        values: "1x8 0x40"
      - series: 'up{job="themis", instance="node-2:8080"}'
        values: "1x48"
      # The other nodes notice when its lease expires.
      - series: 'themis_nodes{job="themis", instance="node-2:8080", health="down"}'
        values: "0x8 1x40"
      - series: 'themis_groups_at_risk{job="themis", instance="node-2:8080"}'
        values: "0x8 9x40"
    alert_rule_test:
      - eval_time: 3m
        alertname: ThemisNodeDown
        exp_alerts: []
      - eval_time: 4m
        alertname: ThemisNodeDown
        exp_alerts:
          - exp_labels: {severity: critical, job: themis, instance: "node-1:8080"}
            exp_annotations:
              summary: node-1:8080 is not responding.
              runbook: docs/operate/monitoring.md#themisnodedown
      - eval_time: 5m
        alertname: ThemisNodeReportedDown
        exp_alerts:
          - exp_labels: {severity: warning, job: themis}
            exp_annotations:
              summary: 1 nodes are reported down by their peers.
              runbook: docs/operate/monitoring.md#themisnodereporteddown
      - eval_time: 5m
        alertname: ThemisQuorumAtRisk
        exp_alerts: []
      - eval_time: 8m
        alertname: ThemisQuorumAtRisk
        exp_alerts:
          - exp_labels: {severity: warning, job: themis}
            exp_annotations:
              summary: 9 groups cannot tolerate another failure.
              runbook: docs/operate/monitoring.md#themisquorumatrisk

  - name: one of three racks holds a majority, and a sole datacenter is no risk to report
    interval: 1m
    input_series:
      - series: 'themis_groups_lost_with_domain{job="themis", instance="node-1", level="rack", domain="dc1/a"}'
        values: "2x40"
      - series: 'themis_groups_lost_with_domain{job="themis", instance="node-1", level="rack", domain="dc1/b"}'
        values: "0x40"
      - series: 'themis_groups_lost_with_domain{job="themis", instance="node-1", level="rack", domain="dc1/c"}'
        values: "0x40"
      - series: 'themis_groups_lost_with_domain{job="themis", instance="node-1", level="datacenter", domain="dc1"}'
        values: "9x40"
      - series: 'themis_groups_lost_with_domain{job="themis", instance="node-2", level="datacenter", domain="dc1"}'
        values: "9x40"
      - series: 'themis_groups_lost_with_domain{job="themis", instance="node-3", level="datacenter", domain="dc1"}'
        values: "9x40"
    alert_rule_test:
      - eval_time: 20m
        alertname: ThemisFailureDomainAtRisk
        exp_alerts: []
      - eval_time: 35m
        alertname: ThemisFailureDomainAtRisk
        exp_alerts:
          - exp_labels: {severity: warning, job: themis, level: rack, domain: dc1/a}
            exp_annotations:
              summary: The loss of rack dc1/a would stop 2 groups; themis-admin status names them.
              runbook: docs/operate/monitoring.md#themisfailuredomainatrisk

  - name: a standby is behind once all its nodes are
    interval: 1m
    input_series:
      - series: 'themis_standby_lag_seconds{job="themis", instance="node-1"}'
        values: "0x30"
      - series: 'themis_standby_lag_seconds{job="themis", instance="node-4"}'
        values: "90x30"
      - series: 'themis_standby_lag_seconds{job="themis", instance="node-5"}'
        values: "0.2x10 40x20"
    alert_rule_test:
      - eval_time: 9m
        alertname: ThemisStandbyBehind
        exp_alerts: []
      - eval_time: 20m
        alertname: ThemisStandbyBehind
        exp_alerts:
          - exp_labels: {severity: warning, job: themis}
            exp_annotations:
              summary: The standby site lags by 40 s.
              runbook: docs/operate/monitoring.md#themisstandbybehind

  - name: a failover is not an outage
    interval: 15s
    input_series:
      - series: 'themis_http_requests_total{job="themis", instance="failover", operation="getEntity", status="200"}'
        values: "0+150x60"
      - series: 'themis_http_requests_total{job="themis", instance="failover", operation="getEntity", status="503"}'
        values: "0x8 50 100 150x50"
      - series: 'themis_http_requests_total{job="themis", instance="outage", operation="getEntity", status="200"}'
        values: "0+150x60"
      - series: 'themis_http_requests_total{job="themis", instance="outage", operation="getEntity", status="503"}'
        values: "0x8 50+50x50"
      - series: 'themis_http_requests_total{job="themis", instance="stopping", operation="getMetrics", status="200"}'
        values: "0+1x60"
      - series: 'themis_http_requests_total{job="themis", instance="stopping", operation="getReady", status="503"}'
        values: "0+3x60"
    alert_rule_test:
      - eval_time: 4m
        alertname: ThemisUnavailable
        exp_alerts: []
      - eval_time: 5m
        alertname: ThemisUnavailable
        exp_alerts:
          - exp_labels: {severity: critical, job: themis, instance: outage}
            exp_annotations:
              summary: outage answers 25% of all requests with 503.
              runbook: docs/operate/monitoring.md#themisunavailable

  - name: the first error is seen because its counter was shown as zero before
    interval: 15s
    input_series:
      - series: 'themis_http_requests_total{job="themis", instance="a", operation="getEntity", status="500"}'
        values: "0x8 1x40"
      - series: 'themis_http_requests_total{job="themis", instance="b", operation="getEntity", status="500"}'
        values: "_x8 1x40"
    alert_rule_test:
      - eval_time: 4m
        alertname: ThemisServerErrors
        exp_alerts:
          - exp_labels: {severity: critical, job: themis, instance: a}
            exp_annotations:
              summary: "a returns internal server errors (500)."
              runbook: docs/operate/monitoring.md#themisservererrors

  - name: one election does not alert, but repeated elections do
    interval: 15s
    input_series:
      - series: 'themis_groups{job="themis", instance="calm", role="leader"}'
        values: "4x80"
      - series: 'themis_groups{job="themis", instance="calm", role="follower"}'
        values: "5x80"
      - series: 'themis_elections_total{job="themis", instance="calm"}'
        values: "0x20 9x60"
      - series: 'themis_groups{job="themis", instance="restless", role="follower"}'
        values: "9x80"
      - series: 'themis_elections_total{job="themis", instance="restless"}'
        values: "0+1x80"
    alert_rule_test:
      - eval_time: 20m
        alertname: ThemisLeadersUnstable
        exp_alerts:
          - exp_labels: {severity: warning, job: themis, instance: restless}
            exp_annotations:
              summary: Groups on restless hold repeated elections.
              runbook: docs/operate/monitoring.md#themisleadersunstable

  - name: topologies that stay apart
    interval: 15s
    input_series:
      - series: 'themis_topology_epoch{job="themis", instance="a"}'
        values: "6x4 7x40"
      - series: 'themis_topology_epoch{job="themis", instance="b"}'
        values: "6x6 7x2 8x36"
    alert_rule_test:
      - eval_time: 2m
        alertname: ThemisTopologyDisagrees
        exp_alerts: []
      - eval_time: 8m
        alertname: ThemisTopologyDisagrees
        exp_alerts:
          - exp_labels: {severity: warning, job: themis}
            exp_annotations:
              summary: Nodes use topologies that are 1 epochs apart.
              runbook: docs/operate/monitoring.md#themistopologydisagrees

  - name: backups that stop after an hour, and a cluster without a schedule
    interval: 1m
    input_series:
      - series: 'themis_backup_last_success_timestamp_seconds{job="themis", instance="a"}'
        values: "0+60x60 3600x120"
      - series: 'themis_backup_interval_seconds{job="themis", instance="a"}'
        values: "60x180"
      - series: 'themis_backup_last_success_timestamp_seconds{job="other", instance="b"}'
        values: "0x180"
      - series: 'themis_backup_interval_seconds{job="other", instance="b"}'
        values: "0x180"
    alert_rule_test:
      - eval_time: 2h
        alertname: ThemisBackupOld
        exp_alerts: []
      - eval_time: 2h30m
        alertname: ThemisBackupOld
        exp_alerts:
          - exp_labels: {severity: critical, job: themis}
            exp_annotations:
              summary: The scheduled backup is more than an hour overdue.
              runbook: docs/operate/monitoring.md#themisbackupold

  - name: a stalled restore that two nodes report, and a long query
    interval: 1m
    input_series:
      - series: 'themis_job_stalled_seconds{job="themis", instance="a", kind="restore"}'
        values: "0+60x40 0x10"
      - series: 'themis_job_stalled_seconds{job="themis", instance="b", kind="restore"}'
        values: "0+60x40 0x10"
      - series: 'themis_job_stalled_seconds{job="themis", instance="a", kind="query"}'
        values: "0+60x50"
    alert_rule_test:
      - eval_time: 30m
        alertname: ThemisJobStuck
        exp_alerts: []
      - eval_time: 40m
        alertname: ThemisJobStuck
        exp_alerts:
          - exp_labels: {severity: warning, job: themis, kind: restore}
            exp_annotations:
              summary: A job of the kind restore has made no progress for half an hour.
              runbook: docs/operate/monitoring.md#themisjobstuck
      - eval_time: 45m
        alertname: ThemisJobStuck
        exp_alerts: []

  - name: a conversion that is paused for ten minutes, and a cascade that is paused briefly
    interval: 1m
    input_series:
      - series: 'themis_paused_jobs_blocking_writes{job="themis", instance="a", kind="conversion"}'
        values: "1x10 0x5"
      - series: 'themis_paused_jobs_blocking_writes{job="themis", instance="a", kind="cascade"}'
        values: "0x5 1x3 0x5"
    alert_rule_test:
      - eval_time: 8m
        alertname: ThemisPausedJobBlocksWrites
        exp_alerts:
          - exp_labels: {severity: critical, job: themis, kind: conversion}
            exp_annotations:
              summary: A paused job of the kind conversion blocks writes.
              runbook: docs/operate/monitoring.md#themispausedjobblockswrites
      - eval_time: 12m
        alertname: ThemisPausedJobBlocksWrites
        exp_alerts: []

  - name: a large shard that changes its leader and is then rebalanced, and a small cluster that may be uneven
    interval: 1m
    input_series:
      - series: 'themis_shard_bytes{job="themis", instance="a", shard="shard_001"}'
        values: "9000000000x30 stale"
      - series: 'themis_shard_bytes{job="themis", instance="b", shard="shard_001"}'
        values: "_x33 9000000000x50 5000000000x40"
      - series: 'themis_shard_bytes{job="themis", instance="b", shard="shard_002"}'
        values: "1000000000x83 5000000000x40"
      - series: 'themis_shard_bytes{job="small", instance="c", shard="shard_001"}'
        values: "9000000x120"
      - series: 'themis_shard_bytes{job="small", instance="c", shard="shard_002"}'
        values: "0x120"
    alert_rule_test:
      - eval_time: 70m
        alertname: ThemisShardsImbalanced
        exp_alerts:
          - exp_labels: {severity: warning, job: themis}
            exp_annotations:
              summary: The largest shard has 1.8 times the mean size.
              runbook: docs/operate/monitoring.md#themisshardsimbalanced
      - eval_time: 100m
        alertname: ThemisShardsImbalanced
        exp_alerts: []

  - name: a rebalance that stalls, and then fails
    interval: 1m
    input_series:
      - series: 'themis_rebalance_stalled_seconds{job="themis", instance="a"}'
        values: "0+60x90 0x30"
      - series: 'themis_rebalance_state{job="themis", instance="a", state="failed"}'
        values: "0x90 1x30"
    alert_rule_test:
      - eval_time: 50m
        alertname: ThemisRebalanceStalled
        exp_alerts: []
      - eval_time: 80m
        alertname: ThemisRebalanceStalled
        exp_alerts:
          - exp_labels: {severity: warning, job: themis}
            exp_annotations:
              summary: A rebalance has made no progress for an hour.
              runbook: docs/operate/monitoring.md#themisrebalancestalled
      - eval_time: 80m
        alertname: ThemisRebalanceFailed
        exp_alerts: []
      - eval_time: 100m
        alertname: ThemisRebalanceFailed
        exp_alerts:
          - exp_labels: {severity: warning, job: themis}
            exp_annotations:
              summary: A rebalance has failed.
              runbook: docs/operate/monitoring.md#themisrebalancefailed

  - name: a disk that fills up
    interval: 1m
    input_series:
      - series: 'themis_disk_free_bytes{job="themis", instance="a"}'
        values: "100000000000-100000000x600"
      - series: 'themis_disk_reserve_bytes{job="themis", instance="a"}'
        values: "67108864x600"
    alert_rule_test:
      - eval_time: 8h
        alertname: ThemisDiskFillsUp
        exp_alerts:
          - exp_labels: {severity: warning, job: themis, instance: a}
            exp_annotations:
              summary: The disk of a will be full within a day at this rate.
              runbook: docs/operate/monitoring.md#themisdiskfillsup
      - eval_time: 8h
        alertname: ThemisDiskFull
        exp_alerts: []

  - name: damaged data alerts at once, and its repair for an hour
    interval: 1m
    input_series:
      - series: 'themis_storage_damaged{job="themis", instance="a"}'
        values: "0 1 0x90"
      - series: 'themis_storage_repairs_total{job="themis", instance="a"}'
        values: "0 0 1x90"
    alert_rule_test:
      - eval_time: 1m
        alertname: ThemisDataDamaged
        exp_alerts:
          - exp_labels: {severity: critical, job: themis, instance: a}
            exp_annotations:
              summary: a has damaged data that is not repaired yet.
              runbook: docs/operate/monitoring.md#themisdatadamaged
      - eval_time: 30m
        alertname: ThemisDataRepaired
        exp_alerts:
          - exp_labels: {severity: warning, job: themis, instance: a}
            exp_annotations:
              summary: "a has repaired damaged data: check its disk."
              runbook: docs/operate/monitoring.md#themisdatarepaired
      - eval_time: 80m
        alertname: ThemisDataRepaired
        exp_alerts: []
