rule_files: [clustercron.rules.yml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - {series: 'rollcall_cron_last_exit_code{cron_job="report",instance="a"}', values: "0 0 3 3 0"}
      - {series: 'rollcall_cron_last_exit_code{cron_job="report",instance="b"}', values: "0 0 3 3 0"}
      - {series: 'rollcall_cron_state{cron_job="report",state="paused",instance="a"}', values: "0x4"}
      - {series: 'rollcall_cron_last_exit_code{cron_job="stopped",instance="a"}', values: "1x4"}
      - {series: 'rollcall_cron_state{cron_job="stopped",state="paused",instance="a"}', values: "1x4"}
    alert_rule_test:
      - {eval_time: 1m, alertname: RollcallCronJobFailed, exp_alerts: []}
      - eval_time: 2m
        alertname: RollcallCronJobFailed
        exp_alerts:
          - exp_labels: {severity: page, cron_job: report}
            exp_annotations:
              summary: "The last run of report exited with 3"
              runbook: "The job's work may be incomplete, and no other node repeats the run. Follow docs/clustercron-runbook.md#responding-to-an-alert"
      - {eval_time: 4m, alertname: RollcallCronJobFailed, exp_alerts: []}
  - interval: 1m
    input_series:
      - {series: 'rollcall_cron_state{cron_job="report",state="lost"}', values: "0 1"}
      - {series: 'rollcall_cron_state{cron_job="report",state="running"}', values: "1 0"}
    alert_rule_test:
      - {eval_time: 0m, alertname: RollcallCronJobLost, exp_alerts: []}
      - eval_time: 1m
        alertname: RollcallCronJobLost
        exp_alerts:
          - exp_labels: {severity: page, cron_job: report}
            exp_annotations:
              summary: "The node that ran report did not report a result"
              runbook: "The job may have left unfinished work, or may still be running. Follow docs/clustercron-runbook.md#responding-to-an-alert"
  - interval: 1m
    input_series:
      - {series: 'rollcall_cron_state{cron_job="sync",state="lost"}', values: "0x60"}
      - {series: 'rollcall_cron_last_lost_run_timestamp_seconds{cron_job="sync"}', values: "_x5 180x44 2880x10"}
      - {series: 'rollcall_cron_last_lost_run_timestamp_seconds{cron_job="stopped"}', values: "_x5 180x55"}
      - {series: 'rollcall_cron_state{cron_job="stopped",state="paused"}', values: "1x60"}
    alert_rule_test:
      - {eval_time: 4m, alertname: RollcallCronJobLost, exp_alerts: []}
      - eval_time: 6m
        alertname: RollcallCronJobLost
        exp_alerts: &lost
          - exp_labels: {severity: page, cron_job: sync}
            exp_annotations:
              summary: "The node that ran sync did not report a result"
              runbook: "The job may have left unfinished work, or may still be running. Follow docs/clustercron-runbook.md#responding-to-an-alert"
      - {eval_time: 40m, alertname: RollcallCronJobLost, exp_alerts: []}
      - {eval_time: 52m, alertname: RollcallCronJobLost, exp_alerts: *lost}
  - interval: 1m
    input_series:
      - {series: 'rollcall_cron_overdue{cron_job="report"}', values: "0 1 1 1"}
    alert_rule_test:
      - {eval_time: 2m, alertname: RollcallCronJobOverdue, exp_alerts: []}
      - eval_time: 3m
        alertname: RollcallCronJobOverdue
        exp_alerts:
          - exp_labels: {severity: page, cron_job: report}
            exp_annotations:
              summary: "report has not succeeded within its expected interval"
              runbook: "A run may hang, or no node starts the job. Follow docs/clustercron-runbook.md#responding-to-an-alert"
  - interval: 1m
    input_series:
      - {series: 'rollcall_cron_report_timestamp_seconds', values: "0 60 120x15"}
    alert_rule_test:
      - {eval_time: 12m, alertname: RollcallCronReportStale, exp_alerts: []}
      - eval_time: 13m
        alertname: RollcallCronReportStale
        exp_alerts:
          - exp_labels: {severity: page}
            exp_annotations:
              summary: "The clustercron metrics are more than 10 minutes old"
              runbook: "No alert reports new failures meanwhile. If the store is unreachable, its jobs do not run either. Follow docs/clustercron-runbook.md#responding-to-an-alert"
  - name: the export moves to another node, and then that node is terminated
    interval: 1m
    input_series:
      - {series: 'rollcall_cron_report_timestamp_seconds{instance="a"}', values: "0+60x4 stale"}
      - {series: 'rollcall_cron_report_timestamp_seconds{instance="b"}', values: "_x10 600+60x19 stale"}
    alert_rule_test:
      - {eval_time: 25m, alertname: RollcallCronReportMissing, exp_alerts: []}
      - {eval_time: 39m, alertname: RollcallCronReportMissing, exp_alerts: []}
      - eval_time: 40m
        alertname: RollcallCronReportMissing
        exp_alerts:
          - exp_labels: {severity: page}
            exp_annotations:
              summary: "No node exports the clustercron metrics any more"
              runbook: "No alert reports failed or overdue jobs meanwhile. Export the metrics on another node and in its user data, as docs/clustercron-reference.md#alerts describes. If you stopped the export on purpose, silence this alert for one day."
      - {eval_time: 25h, alertname: RollcallCronReportMissing, exp_alerts: []}
  - name: a user without these metrics
    interval: 1m
    input_series:
      - {series: 'up{instance="a"}', values: "1x30"}
    alert_rule_test:
      - {eval_time: 30m, alertname: RollcallCronReportMissing, exp_alerts: []}
