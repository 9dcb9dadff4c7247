# Each alert is silent before its condition has lasted long enough, and fires afterwards.
rule_files: [alerts.yaml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - series: 'up{job="codegraph",codegraph_cluster="c",instance="n"}'
        values: 1x10 0x20
    alert_rule_test:
      - {alertname: CodegraphNodeDown, eval_time: 14m}
      - alertname: CodegraphNodeDown
        eval_time: 17m
        exp_alerts:
          - exp_labels: {job: codegraph, codegraph_cluster: c, instance: n, severity: warning}
            exp_annotations:
              summary: A node cannot be scraped.
              runbook: docs/runbook.md#codegraphnodedown
  - interval: 1m
    input_series:
      - series: 'codegraph_node_ready{job="codegraph",codegraph_cluster="c",instance="n"}'
        values: 1x10 0x20
    alert_rule_test:
      - {alertname: CodegraphNodeNotReady, eval_time: 19m}
      - alertname: CodegraphNodeNotReady
        eval_time: 22m
        exp_alerts:
          - exp_labels: {job: codegraph, codegraph_cluster: c, instance: n, severity: warning}
            exp_annotations:
              summary: A node is running but not ready.
              runbook: docs/runbook.md#codegraphnodenotready
  - interval: 1m
    input_series:
      - series: 'codegraph_shard_unavailable{job="codegraph",codegraph_cluster="c",instance="n",shard="1"}'
        values: 0x10 1x20
      - series: 'codegraph_shard_unavailable{job="codegraph",codegraph_cluster="c",instance="n",shard="2"}'
        values: 0x30
    alert_rule_test:
      - {alertname: CodegraphShardUnavailable, eval_time: 10m}
      - alertname: CodegraphShardUnavailable
        eval_time: 13m
        exp_alerts:
          - exp_labels: {codegraph_cluster: c, severity: critical}
            exp_annotations:
              summary: A shard has no leader or no quorum.
              runbook: docs/runbook.md#codegraphshardunavailable
  - interval: 1m
    input_series:
      - series: 'codegraph_meta_leader{job="codegraph",codegraph_cluster="c",instance="n"}'
        values: 1x10 0x20
    alert_rule_test:
      - {alertname: CodegraphNoMetaLeader, eval_time: 10m}
      - alertname: CodegraphNoMetaLeader
        eval_time: 13m
        exp_alerts:
          - exp_labels: {codegraph_cluster: c, severity: critical}
            exp_annotations:
              summary: The meta group has no leader.
              runbook: docs/runbook.md#codegraphnometaleader
  - interval: 1m
    input_series:
      - series: 'codegraph_shard_under_replicated{job="codegraph",codegraph_cluster="c",instance="n",shard="1"}'
        values: 0x10 1x30
    alert_rule_test:
      - {alertname: CodegraphUnderReplicated, eval_time: 24m}
      - alertname: CodegraphUnderReplicated
        eval_time: 27m
        exp_alerts:
          - exp_labels: {codegraph_cluster: c, severity: warning}
            exp_annotations:
              summary: A shard has fewer live replicas than the replication factor.
              runbook: docs/runbook.md#codegraphunderreplicated
  - interval: 1m
    input_series:
      - series: 'codegraph_corrupt_replicas{job="codegraph",codegraph_cluster="c",instance="n"}'
        values: 0x10 1x20
    alert_rule_test:
      - {alertname: CodegraphReplicaDamaged, eval_time: 10m}
      - alertname: CodegraphReplicaDamaged
        eval_time: 12m
        exp_alerts:
          - exp_labels: {job: codegraph, codegraph_cluster: c, instance: n, severity: warning}
            exp_annotations:
              summary: A replica is corrupt or has diverged.
              runbook: docs/runbook.md#codegraphreplicadamaged
  - interval: 1m
    input_series:
      - series: 'codegraph_disk_full{job="codegraph",codegraph_cluster="c",instance="n"}'
        values: 0x10 1x20
    alert_rule_test:
      - {alertname: CodegraphDiskFull, eval_time: 10m}
      - alertname: CodegraphDiskFull
        eval_time: 13m
        exp_alerts:
          - exp_labels: {job: codegraph, codegraph_cluster: c, instance: n, severity: critical}
            exp_annotations:
              summary: A node refuses writes for lack of disk space.
              runbook: docs/runbook.md#codegraphdiskfull
  - interval: 1m
    input_series:
      - series: 'codegraph_disk_free_bytes{job="codegraph",codegraph_cluster="c",instance="n"}'
        values: 1000x120 1000-5x190
    alert_rule_test:
      - {alertname: CodegraphDiskFilling, eval_time: 2h}
      - alertname: CodegraphDiskFilling
        eval_time: 5h
        exp_alerts:
          - exp_labels: {job: codegraph, codegraph_cluster: c, instance: n, severity: warning}
            exp_annotations:
              summary: A disk will be full within a day.
              runbook: docs/runbook.md#codegraphdiskfilling
  - interval: 1m
    input_series:
      - series: 'codegraph_raftlog_sync_seconds_total{job="codegraph",codegraph_cluster="c",instance="n"}'
        values: 0+1x20 20+50x30
      - series: 'codegraph_raftlog_syncs_total{job="codegraph",codegraph_cluster="c",instance="n"}'
        values: 0+100x51
    alert_rule_test:
      - {alertname: CodegraphSlowDisk, eval_time: 20m}
      - alertname: CodegraphSlowDisk
        eval_time: 45m
        exp_alerts:
          - exp_labels: {job: codegraph, codegraph_cluster: c, instance: n, severity: warning}
            exp_annotations:
              summary: Writes to the Raft log take over 250 ms on average.
              runbook: docs/runbook.md#codegraphslowdisk
  - interval: 1m
    input_series:
      - series: 'memory_usage_bytes{job="codegraph",codegraph_cluster="c",instance="n"}'
        values: 50x20 99x30
      - series: 'codegraph_memory_limit_bytes{job="codegraph",codegraph_cluster="c",instance="n"}'
        values: 100x51
    alert_rule_test:
      - {alertname: CodegraphMemoryNearLimit, eval_time: 30m}
      - alertname: CodegraphMemoryNearLimit
        eval_time: 40m
        exp_alerts:
          - exp_labels: {job: codegraph, codegraph_cluster: c, instance: n, severity: warning}
            exp_annotations:
              summary: A node is at its memory limit.
              runbook: docs/runbook.md#codegraphmemorynearlimit
  - interval: 1m
    input_series:
      - series: 'http_requests_total{job="codegraph",codegraph_cluster="c",instance="n",outcome="ok"}'
        values: 0+100x51
      - series: 'http_requests_total{job="codegraph",codegraph_cluster="c",instance="n",outcome="invalid"}'
        values: 0+100x51
      - series: 'http_requests_total{job="codegraph",codegraph_cluster="c",instance="n",outcome="internal"}'
        values: 0x20 0+10x30
    alert_rule_test:
      - {alertname: CodegraphHighErrorRate, eval_time: 20m}
      - alertname: CodegraphHighErrorRate
        eval_time: 40m
        exp_alerts:
          - exp_labels: {codegraph_cluster: c, severity: critical}
            exp_annotations:
              summary: More than 1% of requests fail through a fault of the cluster.
              runbook: docs/runbook.md#codegraphhigherrorrate
  - interval: 1m
    input_series:
      - series: 'http_request_duration_seconds_bucket{job="codegraph",codegraph_cluster="c",instance="n",api="query",le="1"}'
        values: 0+100x20 2000x30
      - series: 'http_request_duration_seconds_bucket{job="codegraph",codegraph_cluster="c",instance="n",api="query",le="5"}'
        values: 0+100x51
      - series: 'http_request_duration_seconds_bucket{job="codegraph",codegraph_cluster="c",instance="n",api="query",le="+Inf"}'
        values: 0+100x51
    alert_rule_test:
      - {alertname: CodegraphSlowQueries, eval_time: 20m}
      - alertname: CodegraphSlowQueries
        eval_time: 40m
        exp_alerts:
          - exp_labels: {codegraph_cluster: c, severity: warning}
            exp_annotations:
              summary: The 95th percentile of query latency is over 2 s.
              runbook: docs/runbook.md#codegraphslowqueries
  - interval: 1m
    input_series:
      - series: 'codegraph_queries_refused_total{job="codegraph",codegraph_cluster="c",instance="n"}'
        values: 0x20 0+5x30
    alert_rule_test:
      - {alertname: CodegraphOverloaded, eval_time: 25m}
      - alertname: CodegraphOverloaded
        eval_time: 40m
        exp_alerts:
          - exp_labels: {job: codegraph, codegraph_cluster: c, instance: n, severity: warning}
            exp_annotations:
              summary: A node rejects requests because its queue is full.
              runbook: docs/runbook.md#codegraphoverloaded
  - interval: 1m
    input_series:
      - series: 'codegraph_jobs{job="codegraph",codegraph_cluster="c",instance="n",state="queued"}'
        values: 2x50
      - series: 'codegraph_jobs{job="codegraph",codegraph_cluster="c",instance="n",state="running"}'
        values: 1x20 0x30
    alert_rule_test:
      - {alertname: CodegraphJobsNotTaken, eval_time: 25m}
      - alertname: CodegraphJobsNotTaken
        eval_time: 35m
        exp_alerts:
          - exp_labels: {codegraph_cluster: c, severity: warning}
            exp_annotations:
              summary: Jobs are queued and no worker takes them.
              runbook: docs/runbook.md#codegraphjobsnottaken
  - interval: 1m
    input_series:
      - series: 'codegraph_backup_last_success_timestamp_seconds{job="codegraph",codegraph_cluster="c",instance="n"}'
        values: 1x200
      - series: 'codegraph_backup_interval_seconds{job="codegraph",codegraph_cluster="c",instance="n"}'
        values: 3600x200
    alert_rule_test:
      - {alertname: CodegraphBackupOverdue, eval_time: 2h}
      - alertname: CodegraphBackupOverdue
        eval_time: 150m
        exp_alerts:
          - exp_labels: {codegraph_cluster: c, severity: warning}
            exp_annotations:
              summary: The last good backup is older than two intervals.
              runbook: docs/runbook.md#codegraphbackupoverdue
  - interval: 1m
    input_series:
      - series: 'codegraph_backup_interval_seconds{job="codegraph",codegraph_cluster="c",instance="n"}'
        values: 3600x400
    alert_rule_test:
      - {alertname: CodegraphBackupMissing, eval_time: 5h}
      - alertname: CodegraphBackupMissing
        eval_time: 370m
        exp_alerts:
          - exp_labels: {codegraph_cluster: c, severity: warning}
            exp_annotations:
              summary: Backups are scheduled, but none has succeeded.
              runbook: docs/runbook.md#codegraphbackupmissing
  - interval: 1m
    input_series:
      - series: 'codegraph_certificate_expiry_timestamp_seconds{job="codegraph",codegraph_cluster="c",instance="n",certificate="node"}'
        values: 1210200x30
    alert_rule_test:
      - {alertname: CodegraphCertificateExpiring, eval_time: 9m}
      - alertname: CodegraphCertificateExpiring
        eval_time: 11m
        exp_alerts:
          - exp_labels: {job: codegraph, codegraph_cluster: c, instance: n, certificate: node, severity: warning}
            exp_annotations:
              summary: A certificate expires within 14 days.
              runbook: docs/runbook.md#codegraphcertificateexpiring
  - interval: 1m
    input_series:
      - series: 'codegraph_build_info{job="codegraph",codegraph_cluster="c",instance="n",version="v1"}'
        values: 1x200
      - series: 'codegraph_build_info{codegraph_cluster="c",instance="m",version="v2"}'
        values: 1x200
    alert_rule_test:
      - {alertname: CodegraphMixedReleases, eval_time: 119m}
      - alertname: CodegraphMixedReleases
        eval_time: 121m
        exp_alerts:
          - exp_labels: {codegraph_cluster: c, severity: warning}
            exp_annotations:
              summary: Nodes have run different releases for two hours.
              runbook: docs/runbook.md#codegraphmixedreleases
  - interval: 1m
    input_series:
      - series: 'codegraph_cluster_version_supported{job="codegraph",codegraph_cluster="c",instance="n"}'
        values: 2x1500
      - series: 'codegraph_cluster_version{job="codegraph",codegraph_cluster="c",instance="n"}'
        values: 1x1500
    alert_rule_test:
      - {alertname: CodegraphUpgradeNotFinalized, eval_time: 23h}
      - alertname: CodegraphUpgradeNotFinalized
        eval_time: 1450m
        exp_alerts:
          - exp_labels: {codegraph_cluster: c, severity: info}
            exp_annotations:
              summary: All nodes were upgraded a day ago, but the upgrade is not finalized.
              runbook: docs/runbook.md#codegraphupgradenotfinalized
  - interval: 1m
    input_series:
      - series: 'codegraph_secret_reload_failures{job="codegraph",codegraph_cluster="c",instance="n"}'
        values: 0x10 1x20
    alert_rule_test:
      - {alertname: CodegraphSecretNotLoaded, eval_time: 19m}
      - alertname: CodegraphSecretNotLoaded
        eval_time: 22m
        exp_alerts:
          - exp_labels: {job: codegraph, codegraph_cluster: c, instance: n, severity: warning}
            exp_annotations:
              summary: A changed certificate, key or token file cannot be loaded.
              runbook: docs/runbook.md#codegraphsecretnotloaded
