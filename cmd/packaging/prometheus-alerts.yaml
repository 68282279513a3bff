# Alerts for Prometheus. Each pool is a job whose name begins with "parley"; see docs/operate/monitoring.md.
# Name this file in rule_files. Check it after a change: promtool check rules prometheus-alerts.yaml
groups:
  - name: parley
    rules:
      # The other alerts need a node that answers. Service discovery drops targets that are gone, so a job counts for
      # 15 days after its last target, and without any job the alert does not end. Silence it for a retired pool.
      - alert: ParleyAllNodesDown
        expr: >-
          (max by (job) (max_over_time(up{job=~"parley.*"}[15d])) unless max by (job) (up{job=~"parley.*"}) == 1)
          or on () absent(up{job=~"parley.*"})
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'No node of {{ or $labels.job "parley" }} answers'
          description: Start the nodes. If they run, Prometheus cannot reach them, and no other alert of this pool works.
      - alert: ParleyNoLeader
        expr: sum by (job) (parley_raft_is_leader) == 0
        for: 10s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }} has no leader, so posts wait"
          description: Start the nodes that are down. A majority of the voters must run and reach each other.
      - alert: ParleyNodeUnreachable
        expr: up{job=~"parley.*"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          description: Start the node, or look at the network. `parley pool status` shows what the others see.
      - alert: ParleyNotReady
        expr: parley_health_check{check!="drained"} == 2
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is not ready: {{ $labels.check }}"
          description: "`parley pool status` shows the reason and what to do."
      - alert: ParleyDrained
        expr: parley_health_check{check="drained"} == 2
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is drained, and accepts no clients"
          description: After the maintenance, restart the node or run `parley pool drain NODE --undo`.
      - alert: ParleyPostsRefused
        expr: max by (job, check) (parley_health_check{check="archive"}) > 0
        labels: {severity: critical}
        annotations:
          summary: "People cannot post in some rooms of {{ $labels.job }}, because an archive is behind"
          description: "`parley pool status` names the categories and the feed. Repair or resume the feed."
      - alert: ParleyNodeAway
        expr: max by (job, check) (parley_health_check{check="nodes"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A member of {{ $labels.job }} is away or cannot vote, or the network between the nodes has a fault"
          description: "`parley doctor` names the cause, and says what to do."
      - alert: ParleyRepeatedElections
        expr: max by (job) (max_over_time(parley_pool_repeated_elections[10m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "The leader of {{ $labels.job }} has changed {{ $value }} times in 5 minutes"
          description: Posts wait at each change. Look for a flapping link, or for a machine that stalls.
      - alert: ParleyHealthWarning
        expr: parley_health_check{check!~"archive|nodes"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} warns: {{ $labels.check }}"
          description: "`parley pool status` shows the reason and what to do."
      - alert: ParleyNoReserve
        expr: min by (job) (parley_pool_spare_voters) == 0 and on (job) max by (job) (parley_raft_members) > 2
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} cannot lose another voter"
          description: If one more fails, posts wait. `parley pool status` names the nodes that are away.

      - alert: ParleyCertificateEnds
        expr: parley_certificate_not_after_seconds - time() < 14 * 86400
        labels: {severity: warning}
        annotations: &certificate
          summary: "The certificate of {{ $labels.instance }} ends in {{ $value | humanizeDuration }}"
          description: "`parley pool renew` makes new ones. Copy them to the nodes; no restart is needed."
      - alert: ParleyCertificateEnds
        expr: parley_certificate_not_after_seconds - time() < 3 * 86400
        labels: {severity: critical}
        annotations: *certificate
      # The check public-certificate warns earlier, in the last quarter of the certificate's life.
      - alert: ParleyPublicCertificateEnds
        expr: (parley_public_certificate_not_after_seconds > 0) - time() < 86400
        labels: {severity: critical}
        annotations:
          summary: "The public certificate of {{ $labels.instance }} has expired, or expires within a day"
          description: Browsers and SIP clients cannot connect with an expired one. See 'parley manual operate/certificates'.
      - alert: ParleyDiskLow
        expr: parley_data_disk_free_bytes / parley_data_disk_size_bytes < 0.15
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the data disk of {{ $labels.instance }} is free"
          description: Free space or enlarge the disk. A node ends when its disk is full.
      - alert: ParleyDiskFills
        expr: predict_linear(parley_data_disk_free_bytes[6h], 4 * 86400) < 0 and parley_data_disk_free_bytes offset 6h
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The data disk of {{ $labels.instance }} will be full within 4 days"
          description: Free space or enlarge the disk. A node ends when its disk is full.
      - alert: ParleyDiskSlow
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(parley_log_append_seconds_bucket[5m]))) > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "One of 100 writes to the log of {{ $labels.instance }} takes {{ $value | humanizeDuration }}"
          description: Each post waits for such writes on a majority of the voters. Look for other load on the disk.
      - alert: ParleyClockWrong
        expr: increase(parley_sequencer_clock_alarms_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "The clock of {{ $labels.instance }} has leapt, or the audit log is ahead of it"
          description: "`parley doctor` says which. Check the time synchronisation, for example with `timedatectl`."
      - alert: ParleyDamage
        expr: parley_scrub_damaged > 0 or parley_scrub_nodes_differing > 0 or parley_raft_base_mismatches > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has damaged data, or its state differs from that of other nodes"
          description: >-
            `parley pool status` and the server log say what differs. Keep every data directory: it may have the only
            copy of some messages. See 'parley manual operate/disaster-recovery'.
      - alert: ParleyBackupOld
        expr: time() - max by (job) (parley_backup_last_success_timestamp_seconds) > 1.5 * max by (job) (parley_backup_interval_seconds > 0)
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "A scheduled backup of {{ $labels.job }} is missing"
          description: "`parley doctor` says how old the newest one is, and why the last attempt has failed."
      - alert: ParleyBackupFails
        expr: max by (job) (parley_backup_failing) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The scheduled backup of {{ $labels.job }} fails, or its destination is missing"
          description: "`parley doctor` says why. Is the share mounted?"
      - alert: ParleyNoBackup
        expr: >-
          max by (job) (parley_backup_last_started_timestamp_seconds) == 0
          or (time() - max by (job) (parley_backup_last_started_timestamp_seconds) > 26 * 3600
          unless max by (job) (parley_backup_interval_seconds) > 0)
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} has no backup, or no schedule and none of the last 26 hours"
          description: Set backup.dir or backup.s3 for a schedule, or run `parley backup create`. See 'parley manual operate/backup'.
      # node_exporter serves these metrics, from the file that `backup restore --prepare --metrics-file` writes. A run
      # that is killed or never starts writes no failure, so it counts as overdue. The limits are for a run every hour
      # and a backup every day.
      - alert: ParleyPreparationFails
        expr: >-
          parley_prepare_failing > 0
          or time() - parley_prepare_last_success_timestamp_seconds > 3 * 3600
          or time() - parley_prepare_newest_event_timestamp_seconds > 28 * 3600
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The restore ahead of time on {{ $labels.instance }} fails, is overdue, or gets no new backups"
          description: >-
            `journalctl -u parley-prepare` on that machine says why. If the runs succeed, check that new backups reach
            the machine. The alert also fires until the first run has ended.
      - alert: ParleyDeletionPaused
        expr: max by (job) (parley_deletion_paused) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} keeps expired messages, unused files and old backups"
          description: "`parley pool resume --what-if` says why automatic deletion is paused, and what is due."
      - alert: ParleyUpgradeUnfinished
        expr: max by (job) (parley_upgrade_unfinished) > 0
        for: 1d
        labels: {severity: warning}
        annotations:
          summary: "The upgrade of {{ $labels.job }} is not finished"
          description: "`parley doctor` says what is left. After `parley pool upgrade finish` there is no way back."
      - alert: ParleyDirectoryOld
        expr: time() - max by (job, directory) (parley_directory_last_success_timestamp_seconds) > 2 * max by (job, directory) (parley_directory_interval_seconds > 0)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Directory {{ $labels.directory }} of {{ $labels.job }} has had no good sync lately, so leavers may still chat"
          description: "`parley directory get {{ $labels.directory }}` says why the last sync has failed, or what it asks."
      - alert: ParleyApprovalWaits
        expr: max by (job) (parley_approvals_waiting) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} requests of {{ $labels.job }} wait for a second administrator"
          description: "`parley approval list` shows them. Approve or decline each."
      - alert: ParleyReviewOverdue
        expr: max by (job) (parley_review_items_overdue) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} items in the review queue of {{ $labels.job }} are overdue"
          description: "Tell a compliance officer. `parley review list --status overdue` shows the items."
      - alert: ParleyFeedBehind
        expr: time() - (parley_compliance_oldest_waiting_timestamp_seconds > 0) > 26 * 3600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The feed {{ $labels.feed }} has not archived events for {{ $value | humanizeDuration }}"
          description: "`parley feed list` has its last error. If the feed delivers less than once a day, raise this limit."

      # The thresholds of Microsoft's management pack for its Persistent Chat Server, over three samples: requests in the
      # queue (50, 100), and how long messages waited (30 s, 60 s). A pool that takes thousands of posts a second always has
      # more than 50 requests on their way: raise the limits there.
      - alert: ParleyQueue
        expr: min_over_time(parley_requests_waiting[3m]) > 50
        labels: {severity: warning}
        annotations: &queue
          summary: "{{ $value }} requests wait on {{ $labels.instance }}"
          description: Look for a slow disk (ParleyDiskSlow), a slow network between the nodes, or more users than the machines can serve.
      - alert: ParleyQueue
        expr: min_over_time(parley_requests_waiting[3m]) > 100
        labels: {severity: critical}
        annotations: *queue
      - alert: ParleyMessagesLate
        expr: >-
          increase(parley_sip_deliver_seconds_count[3m]) - on (job, instance) increase(parley_sip_deliver_seconds_bucket{le=~"30(\\.0)?"}[3m]) > 0
          or increase(parley_browser_deliver_seconds_count[3m]) - on (job, instance) increase(parley_browser_deliver_seconds_bucket{le=~"30(\\.0)?"}[3m]) > 0
        labels: {severity: warning}
        annotations: &late
          summary: "Messages reached the clients of {{ $labels.instance }} late: after 30 seconds, or 60 if this is critical"
          description: The node is overloaded or stood still. Look at its processor, memory and disk.
      - alert: ParleyMessagesLate
        expr: >-
          increase(parley_sip_deliver_seconds_count[3m]) - on (job, instance) increase(parley_sip_deliver_seconds_bucket{le=~"60(\\.0)?"}[3m]) > 0
          or increase(parley_browser_deliver_seconds_count[3m]) - on (job, instance) increase(parley_browser_deliver_seconds_bucket{le=~"60(\\.0)?"}[3m]) > 0
        labels: {severity: critical}
        annotations: *late
