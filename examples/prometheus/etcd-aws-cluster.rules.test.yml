rule_files:
  - etcd-aws-cluster.rules.yml
evaluation_interval: 1m
tests:
  - name: one node with a recent backup is enough
    interval: 1m
    input_series:
      - {series: 'rollcall_etcd_backup_age_seconds{job="rollcall",instance="a"}', values: '600x10 1900+60x10'}
      - {series: 'rollcall_etcd_backup_age_seconds{job="rollcall",instance="b"}', values: '5000+60x21'}
      - {series: 'rollcall_etcd_backup_interval_seconds{job="rollcall",instance="a"}', values: '900x21'}
    alert_rule_test:
      - {eval_time: 10m, alertname: RollcallEtcdBackupTooOld, exp_alerts: []}
      - eval_time: 17m
        alertname: RollcallEtcdBackupTooOld
        exp_alerts: &too-old
          - exp_labels: {severity: page, job: rollcall}
            exp_annotations:
              summary: "The etcd cluster has no recent backup"
              runbook: "Run journalctl -u etcd-watch on the coordinator, or open its status page, to see why backups fail."
  - name: a cluster without any backup
    interval: 1m
    input_series:
      - {series: 'rollcall_etcd_backup_age_seconds{job="rollcall",instance="a"}', values: 'Inf Inf Inf Inf Inf Inf Inf'}
      - {series: 'rollcall_etcd_backup_age_seconds{job="rollcall",instance="b"}', values: 'NaN NaN NaN NaN NaN NaN NaN'}
      - {series: 'rollcall_etcd_backup_interval_seconds{job="rollcall",instance="a"}', values: '900x6'}
    alert_rule_test:
      - {eval_time: 6m, alertname: RollcallEtcdBackupTooOld, exp_alerts: *too-old}
  - name: a store that no node can list
    interval: 1m
    input_series:
      - {series: 'rollcall_etcd_backup_age_seconds{job="rollcall",instance="a"}', values: 'NaN NaN NaN NaN NaN NaN NaN'}
      - {series: 'rollcall_etcd_backup_interval_seconds{job="rollcall",instance="a"}', values: '900x6'}
    alert_rule_test:
      - {eval_time: 6m, alertname: RollcallEtcdBackupTooOld, exp_alerts: *too-old}
  - name: a member that is leaving does not alert
    interval: 1m
    input_series:
      - {series: 'rollcall_etcd_member_serving{job="rollcall",instance="a"}', values: '0x12'}
      - {series: 'rollcall_etcd_member_serving{job="rollcall",instance="b"}', values: '0x12'}
      - {series: 'rollcall_lifecycle_absent{job="rollcall",instance="b",reason="scale-in"}', values: '1x12'}
    alert_rule_test:
      - eval_time: 11m
        alertname: RollcallEtcdMemberNotServing
        exp_alerts:
          - exp_labels: {severity: page, job: rollcall, instance: a}
            exp_annotations:
              summary: "The etcd member on a is down or has no quorum"
              runbook: "Run journalctl -u etcd-in-group on the instance. Do not terminate an instance that has the only copy of the data. Choose the steps in docs/etcd-recovery.md#etcd-recovery"
  - name: coordinator, alarm and task
    interval: 1m
    input_series:
      - {series: 'rollcall_etcd_coordinator{job="rollcall",instance="a"}', values: '1x10 0x20'}
      - {series: 'rollcall_etcd_coordinator{job="rollcall",instance="b"}', values: '0x31'}
      - {series: 'rollcall_etcd_alarms{job="rollcall",instance="a"}', values: '0x10 1x20'}
      - {series: 'rollcall_etcd_task_failing{job="rollcall",instance="a",task="prune"}', values: '0x10 1x20'}
    alert_rule_test:
      - {eval_time: 10m, alertname: RollcallEtcdNoCoordinator, exp_alerts: []}
      - {eval_time: 10m, alertname: RollcallEtcdAlarm, exp_alerts: []}
      - {eval_time: 20m, alertname: RollcallEtcdTaskFailing, exp_alerts: []}
      - eval_time: 17m
        alertname: RollcallEtcdNoCoordinator
        exp_alerts:
          - exp_labels: {severity: page, job: rollcall}
            exp_annotations:
              summary: "No node takes etcd backups or removes dead members"
              runbook: "Check that etcd-watch is running on every node. If its status page shows no quorum, choose the steps in docs/etcd-recovery.md#etcd-recovery"
      - eval_time: 13m
        alertname: RollcallEtcdAlarm
        exp_alerts:
          - exp_labels: {severity: page, job: rollcall}
            exp_annotations:
              summary: "etcd has raised an alarm and rejects writes"
              runbook: "The status page of etcd-watch names the alarm. For NOSPACE, follow docs/etcd-recovery.md#free-space-in-a-full-database from its first step. For CORRUPT, follow docs/etcd-recovery.md#replace-a-member"
      - eval_time: 27m
        alertname: RollcallEtcdTaskFailing
        exp_alerts:
          - exp_labels: {severity: warning, job: rollcall, task: prune}
            exp_annotations:
              summary: "The etcd upkeep task prune keeps failing"
              runbook: "The status page of etcd-watch shows the last error."
  - name: quorum, zones and certificates
    interval: 1m
    input_series:
      - {series: 'rollcall_etcd_failures_tolerated{job="rollcall",instance="a"}', values: '1x20 0x50'}
      - {series: 'rollcall_etcd_failures_tolerated{job="rollcall",instance="b"}', values: '0x71'}
      - {series: 'rollcall_etcd_failures_tolerated{job="rollcall",instance="c"}', values: '-2x71'}
      - {series: 'rollcall_etcd_zone_holds_quorum{job="rollcall",instance="a"}', values: '0x5 1x65'}
      - {series: 'rollcall_etcd_certificate_expiry_timestamp_seconds{job="rollcall",instance="a",certificate="peer-port"}', values: '2593200x70'}
      - {series: 'rollcall_etcd_certificate_expiry_timestamp_seconds{job="rollcall",instance="a",certificate="cacert"}', values: '9000000x70'}
    alert_rule_test:
      - {eval_time: 20m, alertname: RollcallEtcdQuorumAtRisk, exp_alerts: []}
      - {eval_time: 62m, alertname: RollcallEtcdZoneHoldsQuorum, exp_alerts: []}
      - {eval_time: 20m, alertname: RollcallEtcdCertificateExpiresSoon, exp_alerts: []}
      - eval_time: 40m
        alertname: RollcallEtcdQuorumAtRisk
        exp_alerts:
          - exp_labels: {severity: warning, job: rollcall}
            exp_annotations:
              summary: "One more failure would lose etcd's quorum"
              runbook: "The status page of etcd-watch shows which member is not serving. Do not restart or terminate a member that is serving. Run at least three members. If you cannot repair the member, follow docs/etcd-recovery.md#replace-a-member"
      - eval_time: 68m
        alertname: RollcallEtcdZoneHoldsQuorum
        exp_alerts:
          - exp_labels: {severity: warning, job: rollcall}
            exp_annotations:
              summary: "An outage of one Availability Zone would lose etcd's quorum"
              runbook: "The status page of etcd-watch names the zone. To add zones, follow docs/etcd-aws-cluster-runbook.md#a-new-image-or-size"
      - eval_time: 40m
        alertname: RollcallEtcdCertificateExpiresSoon
        exp_alerts:
          - exp_labels: {severity: warning, job: rollcall, instance: a, certificate: peer-port}
            exp_annotations:
              summary: "The etcd certificate peer-port on a expires within 30 days"
              runbook: "The status page of etcd-watch names its file or port. After the expiry, etcd and its clients cannot connect. Follow docs/etcd-recovery.md#renew-certificates-before-they-expire"
  - name: one node is replaced, and then the last node is terminated
    interval: 1m
    input_series:
      - {series: 'rollcall_etcd_coordinator{job="rollcall",instance="a"}', values: '1x4 stale'}
      - {series: 'rollcall_etcd_coordinator{job="rollcall",instance="b"}', values: '_x5 1x14 stale'}
    alert_rule_test:
      - {eval_time: 24m, alertname: RollcallEtcdNodesGone, exp_alerts: []}
      - eval_time: 26m
        alertname: RollcallEtcdNodesGone
        exp_alerts:
          - exp_labels: {severity: page, job: rollcall}
            exp_annotations:
              summary: "No node of the etcd cluster is left"
              runbook: "Check the Auto Scaling group and the scrape configuration. If the instances are gone, choose the steps in docs/etcd-recovery.md#etcd-recovery. If you retired the cluster, silence this alert for one day."
