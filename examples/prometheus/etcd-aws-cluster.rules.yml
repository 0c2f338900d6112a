# Alerts for etcd-aws-cluster --watch. They assume that the Prometheus job is called "rollcall" and scrapes one etcd cluster.
# For several clusters, add a label for the cluster to the targets and to each "by" clause.
groups:
  - name: rollcall-etcd
    rules:
      - alert: RollcallEtcdBackupTooOld
        # Every node reports the age, and one recent report is enough. This also fires if no node can list the store.
        expr: >-
          max by (job) (rollcall_etcd_backup_interval_seconds)
          unless on (job) (rollcall_etcd_backup_age_seconds <= 2 * rollcall_etcd_backup_interval_seconds + 60)
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "The etcd cluster has no recent backup"
          runbook: "Run journalctl -u etcd-watch on the coordinator, or open its status page, to see why backups fail."
      - alert: RollcallEtcdMemberNotServing
        expr: rollcall_etcd_member_serving == 0 unless on (instance) rollcall_lifecycle_absent == 1
        for: 10m
        labels: {severity: page}
        annotations:
          summary: "The etcd member on {{ $labels.instance }} is down or has no quorum"
          runbook: "Run journalctl -u etcd-in-group on the instance. Do not terminate an instance that has the only copy of the data. Choose the steps in docs/etcd-recovery.md#etcd-recovery"
      - alert: RollcallEtcdNoCoordinator
        expr: sum by (job) (rollcall_etcd_coordinator) == 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "No node takes etcd backups or removes dead members"
          runbook: "Check that etcd-watch is running on every node. If its status page shows no quorum, choose the steps in docs/etcd-recovery.md#etcd-recovery"
      - alert: RollcallEtcdNodesGone
        # Service discovery drops terminated instances, and the other alerts then have no series.
        expr: >-
          count by (job) (last_over_time(rollcall_etcd_coordinator[1d]) unless on (instance) up)
          unless on (job) rollcall_etcd_coordinator
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "No node of the etcd cluster is left"
          runbook: "Check the Auto Scaling group and the scrape configuration. If the instances are gone, choose the steps in docs/etcd-recovery.md#etcd-recovery. If you retired the cluster, silence this alert for one day."
      - alert: RollcallEtcdAlarm
        expr: max by (job) (rollcall_etcd_alarms > 0)
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "etcd has raised an alarm and rejects writes"
          runbook: "The status page of etcd-watch names the alarm. For NOSPACE, follow docs/etcd-recovery.md#free-space-in-a-full-database from its first step. For CORRUPT, follow docs/etcd-recovery.md#replace-a-member"
      - alert: RollcallEtcdTaskFailing
        expr: max by (job, task) (rollcall_etcd_task_failing) == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The etcd upkeep task {{ $labels.task }} keeps failing"
          runbook: "The status page of etcd-watch shows the last error."
      - alert: RollcallEtcdQuorumAtRisk
        # The node with the best view counts. The delay covers the replacement of an instance.
        expr: max by (job) (rollcall_etcd_failures_tolerated >= 0) == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "One more failure would lose etcd's quorum"
          runbook: "The status page of etcd-watch shows which member is not serving. Do not restart or terminate a member that is serving. Run at least three members. If you cannot repair the member, follow docs/etcd-recovery.md#replace-a-member"
      - alert: RollcallEtcdZoneHoldsQuorum
        expr: max by (job) (rollcall_etcd_zone_holds_quorum == 1)
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "An outage of one Availability Zone would lose etcd's quorum"
          runbook: "The status page of etcd-watch names the zone. To add zones, follow docs/etcd-aws-cluster-runbook.md#a-new-image-or-size"
      - alert: RollcallEtcdCertificateExpiresSoon
        # Shorten the 30 days if your certificates are renewed automatically and are valid for less.
        expr: rollcall_etcd_certificate_expiry_timestamp_seconds - time() < 30 * 86400
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The etcd certificate {{ $labels.certificate }} on {{ $labels.instance }} expires within 30 days"
          runbook: "The status page of etcd-watch names its file or port. After the expiry, etcd and its clients cannot connect. Follow docs/etcd-recovery.md#renew-certificates-before-they-expire"
