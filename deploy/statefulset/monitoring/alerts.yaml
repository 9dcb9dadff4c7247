# Needs the target labels job="codegraph" and codegraph_cluster; see prometheus.yaml.
groups:
  - name: codegraph
    rules:
      - alert: CodegraphNodeDown
        expr: up{job="codegraph"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A node cannot be scraped.
          runbook: docs/runbook.md#codegraphnodedown
      - alert: CodegraphNodeNotReady
        expr: codegraph_node_ready == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: A node is running but not ready.
          runbook: docs/runbook.md#codegraphnodenotready
      - alert: CodegraphShardUnavailable
        expr: max by (codegraph_cluster) (codegraph_shard_unavailable) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: A shard has no leader or no quorum.
          runbook: docs/runbook.md#codegraphshardunavailable
      - alert: CodegraphNoMetaLeader
        expr: max by (codegraph_cluster) (codegraph_meta_leader) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The meta group has no leader.
          runbook: docs/runbook.md#codegraphnometaleader
      - alert: CodegraphUnderReplicated
        expr: max by (codegraph_cluster) (codegraph_shard_under_replicated) == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: A shard has fewer live replicas than the replication factor.
          runbook: docs/runbook.md#codegraphunderreplicated
      - alert: CodegraphReplicaDamaged
        expr: codegraph_corrupt_replicas > 0 or increase(codegraph_replicas_diverged_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: A replica is corrupt or has diverged.
          runbook: docs/runbook.md#codegraphreplicadamaged
      - alert: CodegraphDiskFull
        expr: codegraph_disk_full == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: A node refuses writes for lack of disk space.
          runbook: docs/runbook.md#codegraphdiskfull
      - alert: CodegraphDiskFilling
        expr: predict_linear(codegraph_disk_free_bytes[6h], 86400) < 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: A disk will be full within a day.
          runbook: docs/runbook.md#codegraphdiskfilling
      - alert: CodegraphSlowDisk
        expr: rate(codegraph_raftlog_sync_seconds_total[5m]) / rate(codegraph_raftlog_syncs_total[5m]) > 0.25
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Writes to the Raft log take over 250 ms on average.
          runbook: docs/runbook.md#codegraphslowdisk
      - alert: CodegraphMemoryNearLimit
        expr: memory_usage_bytes / codegraph_memory_limit_bytes > 0.95
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: A node is at its memory limit.
          runbook: docs/runbook.md#codegraphmemorynearlimit
      - alert: CodegraphHighErrorRate
        expr: >-
          sum by (codegraph_cluster) (rate(http_requests_total{job="codegraph",outcome=~"internal|corrupt|other|unavailable|deadline|unknown_outcome|Internal|Unavailable|DeadlineExceeded|Unknown"}[5m]))
          / sum by (codegraph_cluster) (rate(http_requests_total{job="codegraph"}[5m])) > 0.01
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: More than 1% of requests fail through a fault of the cluster.
          runbook: docs/runbook.md#codegraphhigherrorrate
      - alert: CodegraphSlowQueries
        expr: >-
          histogram_quantile(0.95, sum by (codegraph_cluster, le)
          (rate(http_request_duration_seconds_bucket{job="codegraph",api="query"}[5m]))) > 2
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The 95th percentile of query latency is over 2 s.
          runbook: docs/runbook.md#codegraphslowqueries
      - alert: CodegraphOverloaded
        expr: rate(codegraph_queries_refused_total[5m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: A node rejects requests because its queue is full.
          runbook: docs/runbook.md#codegraphoverloaded
      - alert: CodegraphJobsNotTaken
        expr: >-
          max by (codegraph_cluster) (codegraph_jobs{state="queued"}) > 0
          and max by (codegraph_cluster) (codegraph_jobs{state="running"}) == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Jobs are queued and no worker takes them.
          runbook: docs/runbook.md#codegraphjobsnottaken
      - alert: CodegraphBackupOverdue
        expr: >-
          time() - max by (codegraph_cluster) (codegraph_backup_last_success_timestamp_seconds)
          > 2 * max by (codegraph_cluster) (codegraph_backup_interval_seconds)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The last good backup is older than two intervals.
          runbook: docs/runbook.md#codegraphbackupoverdue
      - alert: CodegraphBackupMissing
        expr: >-
          max by (codegraph_cluster) (codegraph_backup_interval_seconds)
          unless max by (codegraph_cluster) (codegraph_backup_last_success_timestamp_seconds)
        for: 6h
        labels: {severity: warning}
        annotations:
          summary: Backups are scheduled, but none has succeeded.
          runbook: docs/runbook.md#codegraphbackupmissing
      - alert: CodegraphCertificateExpiring
        expr: codegraph_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: A certificate expires within 14 days.
          runbook: docs/runbook.md#codegraphcertificateexpiring
      - alert: CodegraphSecretNotLoaded
        expr: codegraph_secret_reload_failures > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: A changed certificate, key or token file cannot be loaded.
          runbook: docs/runbook.md#codegraphsecretnotloaded
      - alert: CodegraphMixedReleases
        expr: count by (codegraph_cluster) (count by (codegraph_cluster, version) (codegraph_build_info)) > 1
        for: 2h
        labels: {severity: warning}
        annotations:
          summary: Nodes have run different releases for two hours.
          runbook: docs/runbook.md#codegraphmixedreleases
      - alert: CodegraphUpgradeNotFinalized
        expr: >-
          min by (codegraph_cluster) (codegraph_cluster_version_supported)
          > max by (codegraph_cluster) (codegraph_cluster_version)
        for: 1d
        labels: {severity: info}
        annotations:
          summary: All nodes were upgraded a day ago, but the upgrade is not finalized.
          runbook: docs/runbook.md#codegraphupgradenotfinalized
