# For promtool test rules.
rule_files: [../prometheus-alerts.yaml]
evaluation_interval: 1m
tests:
  - name: a pool in which all is well
    interval: 1m
    input_series:
      - {series: 'up{job="parley", instance="n1"}', values: 1x10}
      - {series: 'parley_raft_is_leader{job="parley", instance="n1"}', values: 1x10}
      - {series: 'parley_health_check{job="parley", instance="n1", check="leader"}', values: 0x10}
      - {series: 'parley_pool_spare_voters{job="parley", instance="n1"}', values: 1x10}
      - {series: 'parley_raft_members{job="parley", instance="n1"}', values: 3x10}
      - {series: 'parley_certificate_not_after_seconds{job="parley", instance="n1"}', values: 9999999x10}
      - {series: 'parley_data_disk_free_bytes{job="parley", instance="n1"}', values: 50x10}
      - {series: 'parley_data_disk_size_bytes{job="parley", instance="n1"}', values: 100x10}
      - {series: 'parley_requests_waiting{job="parley", instance="n1"}', values: 50x10}
      - {series: 'parley_sip_deliver_seconds_count{job="parley", instance="n1"}', values: 0+5x10}
      - {series: 'parley_sip_deliver_seconds_bucket{job="parley", instance="n1", le="30"}', values: 0+5x10}
      - {series: 'parley_sip_deliver_seconds_bucket{job="parley", instance="n1", le="60"}', values: 0+5x10}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 10m}
  - name: the limits of the product's management pack
    interval: 1m
    input_series:
      - {series: 'up{job="parley", instance="n1"}', values: 1x60}
      - {series: 'parley_requests_waiting{job="parley", instance="busy"}', values: 0 51 51 51 51 0}
      - {series: 'parley_requests_waiting{job="parley", instance="peak"}', values: 0 999 0 0 999 0}
      - {series: 'parley_sip_deliver_seconds_count{job="parley", instance="late"}', values: 0+5x10}
      - {series: 'parley_sip_deliver_seconds_bucket{job="parley", instance="late", le="30.0"}', values: 0+4x10}
      - {series: 'parley_sip_deliver_seconds_bucket{job="parley", instance="late", le="60.0"}', values: 0+5x10}
      - {series: 'parley_browser_deliver_seconds_count{job="parley", instance="web"}', values: 0+5x10}
      - {series: 'parley_browser_deliver_seconds_bucket{job="parley", instance="web", le="30"}', values: 0+4x10}
    promql_expr_test:
      - expr: count by (alertname, instance, severity) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples:
          - {labels: '{alertname="ParleyQueue", instance="busy", severity="warning"}', value: 1}
          - {labels: '{alertname="ParleyMessagesLate", instance="late", severity="warning"}', value: 1}
          - {labels: '{alertname="ParleyMessagesLate", instance="web", severity="warning"}', value: 1}
  - name: all nodes are down, or no longer discovered
    interval: 1m
    input_series:
      - {series: 'up{job="parley", instance="n1"}', values: 1 1 0x8}
      - {series: 'up{job="parley", instance="n2"}', values: 1 0x9}
      - {series: 'up{job="parley gone", instance="n1"}', values: 1 1 stale}
      - {series: 'up{job="parley half", instance="n1"}', values: 1x10}
      - {series: 'up{job="parley half", instance="n2"}', values: 0x10}
      - {series: 'up{job="printers", instance="p1"}', values: 0x10}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing", severity="critical"})
        eval_time: 4m
        exp_samples:
          - {labels: '{alertname="ParleyAllNodesDown", job="parley"}', value: 1}
          - {labels: '{alertname="ParleyAllNodesDown", job="parley gone"}', value: 1}
      - expr: count by (job) (ALERTS{alertstate="firing", alertname="ParleyAllNodesDown", job="parley gone"})
        eval_time: 5h
        exp_samples:
          - {labels: '{job="parley gone"}', value: 1}
  - name: no node was ever discovered
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - {labels: '{alertname="ParleyAllNodesDown"}', value: 1}
  - name: outages that /readyz only warns of are critical at once
    interval: 1m
    input_series:
      - {series: 'up{job="parley", instance="n1"}', values: 1x60}
      - {series: 'parley_health_check{job="lag", instance="n1", check="archive"}', values: 1x5}
      - {series: 'parley_public_certificate_not_after_seconds{job="expired", instance="n1"}', values: 1x5}
      - {series: 'parley_public_certificate_not_after_seconds{job="valid", instance="n1"}', values: 999999x5}
      - {series: 'parley_public_certificate_not_after_seconds{job="not ordered yet", instance="n1"}', values: 0x5}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing", severity="critical"})
        eval_time: 1m
        exp_samples:
          - {labels: '{alertname="ParleyPostsRefused", job="lag"}', value: 1}
          - {labels: '{alertname="ParleyPublicCertificateEnds", job="expired"}', value: 1}
  - name: without a schedule, the last backup must be recent
    interval: 1m
    input_series:
      - {series: 'parley_backup_last_started_timestamp_seconds{job="by hand", instance="n1"}', values: -99999x70}
      - {series: 'parley_backup_last_started_timestamp_seconds{job="weekly", instance="n1"}', values: -99999x70}
      - {series: 'parley_backup_interval_seconds{job="weekly", instance="n1"}', values: 604800x70}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertstate="firing", alertname="ParleyNoBackup"})
        eval_time: 65m
        exp_samples:
          - {labels: '{job="by hand"}', value: 1}
  - name: no backup at all, and one that fails
    interval: 1m
    input_series:
      - {series: 'up{job="parley", instance="n1"}', values: 1x70}
      - {series: 'parley_backup_last_started_timestamp_seconds{job="none", instance="n1"}', values: 0x70}
      - {series: 'parley_backup_last_started_timestamp_seconds{job="fails", instance="n1"}', values: 5x70}
      - {series: 'parley_backup_failing{job="fails", instance="n1"}', values: 1x70}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 65m
        exp_samples:
          - {labels: '{alertname="ParleyNoBackup", job="none"}', value: 1}
          - {labels: '{alertname="ParleyBackupFails", job="fails"}', value: 1}
  - name: what ends soon, and who is missing
    interval: 1m
    input_series:
      - {series: 'up{job="parley", instance="n1"}', values: 1x10}
      - {series: 'up{job="parley", instance="n2"}', values: 0x10}
      - {series: 'parley_raft_is_leader{job="parley", instance="n1"}', values: 0x10}
      - {series: 'parley_health_check{job="parley", instance="n1", check="leader"}', values: 2x10}
      - {series: 'parley_pool_spare_voters{job="parley", instance="n1"}', values: 0x10}
      - {series: 'parley_raft_members{job="parley", instance="n1"}', values: 3x10}
      - {series: 'parley_pool_spare_voters{job="parley single", instance="n1"}', values: 0x10}
      - {series: 'parley_raft_members{job="parley single", instance="n1"}', values: 1x10}
      - {series: 'parley_certificate_not_after_seconds{job="parley", instance="n1"}', values: 864000x10}
      - {series: 'parley_data_disk_free_bytes{job="parley", instance="n1"}', values: 14x10}
      - {series: 'parley_data_disk_size_bytes{job="parley", instance="n1"}', values: 100x10}
    promql_expr_test:
      - expr: count by (alertname, job, severity) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="ParleyNodeUnreachable", job="parley", severity="warning"}', value: 1}
          - {labels: '{alertname="ParleyNoLeader", job="parley", severity="critical"}', value: 1}
          - {labels: '{alertname="ParleyNotReady", job="parley", severity="critical"}', value: 1}
          - {labels: '{alertname="ParleyNoReserve", job="parley", severity="warning"}', value: 1}
          - {labels: '{alertname="ParleyCertificateEnds", job="parley", severity="warning"}', value: 1}
          - {labels: '{alertname="ParleyDiskLow", job="parley", severity="warning"}', value: 1}
  - name: repeated elections
    interval: 1m
    input_series:
      - {series: 'up{job="parley", instance="n1"}', values: 1x30}
      - {series: 'parley_pool_repeated_elections{job="parley", instance="n1"}', values: 0 3 4 0x27}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="ParleyRepeatedElections"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples: []
  - name: directories
    interval: 1m
    input_series:
      - {series: 'up{job="parley", instance="n1"}', values: 1x60}
      - {series: 'parley_directory_interval_seconds{job="parley", instance="n1", directory="read"}', values: 300x60}
      - {series: 'parley_directory_last_success_timestamp_seconds{job="parley", instance="n1", directory="read"}', values: 0+60x60}
      - {series: 'parley_directory_interval_seconds{job="parley", instance="n1", directory="stopped"}', values: 300x60}
      - {series: 'parley_directory_last_success_timestamp_seconds{job="parley", instance="n1", directory="stopped"}', values: 60x60}
    promql_expr_test:
      - expr: count by (alertname, directory) (ALERTS{alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - {labels: '{alertname="ParleyDirectoryOld", directory="stopped"}', value: 1}
  - name: backups, of which only the leader knows
    interval: 1m
    input_series:
      - {series: 'up{job="parley", instance="n1"}', values: 1x60}
      - {series: 'parley_backup_interval_seconds{job="kept", instance="n1"}', values: 600x60}
      - {series: 'parley_backup_last_success_timestamp_seconds{job="kept", instance="n1"}', values: 0x60}
      - {series: 'parley_backup_last_success_timestamp_seconds{job="kept", instance="n2"}', values: 0+60x60}
      - {series: 'parley_backup_interval_seconds{job="without", instance="n1"}', values: 0x60}
      - {series: 'parley_backup_last_success_timestamp_seconds{job="without", instance="n1"}', values: 0x60}
      - {series: 'parley_backup_interval_seconds{job="stopped", instance="n1"}', values: 600x60}
      - {series: 'parley_backup_last_success_timestamp_seconds{job="stopped", instance="n1"}', values: 60x60}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - {labels: '{alertname="ParleyBackupOld", job="stopped"}', value: 1}
  - name: requests for approval
    interval: 1m
    input_series:
      - {series: 'up{job="parley", instance="n1"}', values: 1x60}
      - {series: 'parley_approvals_waiting{job="answered", instance="n1"}', values: 1x10 0x50}
      - {series: 'parley_approvals_waiting{job="forgotten", instance="n1"}', values: 1x60}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - {labels: '{alertname="ParleyApprovalWaits", job="forgotten"}', value: 1}
  - name: overdue review items
    interval: 1m
    input_series:
      - {series: 'up{job="parley", instance="n1"}', values: 1x60}
      - {series: 'parley_review_items_overdue{job="reviewed", instance="n1"}', values: 3x10 0x50}
      - {series: 'parley_review_items_overdue{job="forgotten", instance="n1"}', values: 3x60}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - {labels: '{alertname="ParleyReviewOverdue", job="forgotten"}', value: 1}
  - name: restores ahead of time, whose metrics come from node_exporter
    interval: 1m
    input_series:
      - {series: 'up{job="parley", instance="n1"}', values: 1x300}
      - {series: 'parley_prepare_failing{job="node", instance="works"}', values: 0x300}
      - {series: 'parley_prepare_last_success_timestamp_seconds{job="node", instance="works"}', values: 0+60x300}
      - {series: 'parley_prepare_newest_event_timestamp_seconds{job="node", instance="works"}', values: 0+60x300}
      - {series: 'parley_prepare_failing{job="node", instance="failed"}', values: 0x269 1x30}
      - {series: 'parley_prepare_last_success_timestamp_seconds{job="node", instance="failed"}', values: 0+60x300}
      - {series: 'parley_prepare_newest_event_timestamp_seconds{job="node", instance="failed"}', values: 0+60x300}
      - {series: 'parley_prepare_failing{job="node", instance="recovered"}', values: 0x200 1x60 0x39}
      - {series: 'parley_prepare_last_success_timestamp_seconds{job="node", instance="recovered"}', values: 0+60x300}
      - {series: 'parley_prepare_newest_event_timestamp_seconds{job="node", instance="recovered"}', values: 0+60x300}
      - {series: 'parley_prepare_failing{job="node", instance="killed"}', values: 0x300}
      - {series: 'parley_prepare_last_success_timestamp_seconds{job="node", instance="killed"}', values: 60x300}
      - {series: 'parley_prepare_newest_event_timestamp_seconds{job="node", instance="killed"}', values: 0+60x300}
      - {series: 'parley_prepare_failing{job="node", instance="daily-backup"}', values: 0x300}
      - {series: 'parley_prepare_last_success_timestamp_seconds{job="node", instance="daily-backup"}', values: 0+60x300}
      - {series: 'parley_prepare_newest_event_timestamp_seconds{job="node", instance="daily-backup"}', values: -72000x300}
      - {series: 'parley_prepare_failing{job="node", instance="stale-backup"}', values: 0x300}
      - {series: 'parley_prepare_last_success_timestamp_seconds{job="node", instance="stale-backup"}', values: 0+60x300}
      - {series: 'parley_prepare_newest_event_timestamp_seconds{job="node", instance="stale-backup"}', values: -86400x300}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 2h
        exp_samples: []
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 5h
        exp_samples:
          - {labels: '{alertname="ParleyPreparationFails", instance="failed"}', value: 1}
          - {labels: '{alertname="ParleyPreparationFails", instance="killed"}', value: 1}
          - {labels: '{alertname="ParleyPreparationFails", instance="stale-backup"}', value: 1}
