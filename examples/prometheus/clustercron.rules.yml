# Alerts for the metrics that `clustercron jobs --prometheus` writes for the node exporter's textfile collector.
# Several nodes may export the same jobs, so each rule aggregates by job.
groups:
  - name: clustercron
    rules:
      - alert: RollcallCronJobFailed
        # The exit code stays while the next run is going, so the alert does not resolve until a run succeeds.
        expr: max by (cron_job) (rollcall_cron_last_exit_code) > 0 unless on (cron_job) rollcall_cron_state{state="paused"} == 1
        labels: {severity: page}
        annotations:
          summary: "The last run of {{ $labels.cron_job }} exited with {{ $value }}"
          runbook: "The job's work may be incomplete, and no other node repeats the run. Follow docs/clustercron-runbook.md#responding-to-an-alert"
      - alert: RollcallCronJobLost
        # A frequent job starts again before its dead run counts as lost. The second part reports such a run for 30 minutes.
        expr: >-
          max by (cron_job) (rollcall_cron_state{state="lost"}) == 1
          or (
            max by (cron_job) (rollcall_cron_last_lost_run_timestamp_seconds)
            unless max by (cron_job) (rollcall_cron_last_lost_run_timestamp_seconds)
              <= max by (cron_job) (max_over_time(rollcall_cron_last_lost_run_timestamp_seconds[1d] offset 30m))
            unless on (cron_job) rollcall_cron_state{state="paused"} == 1
          )
        labels: {severity: page}
        annotations:
          summary: "The node that ran {{ $labels.cron_job }} did not report a result"
          runbook: "The job may have left unfinished work, or may still be running. Follow docs/clustercron-runbook.md#responding-to-an-alert"
      - alert: RollcallCronJobOverdue
        expr: max by (cron_job) (rollcall_cron_overdue) == 1
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.cron_job }} has not succeeded within its expected interval"
          runbook: "A run may hang, or no node starts the job. Follow docs/clustercron-runbook.md#responding-to-an-alert"
      - alert: RollcallCronReportStale
        # The second part finds a job whose reports are all old, while another node reports the jobs of another store.
        expr: >-
          time() - max(rollcall_cron_report_timestamp_seconds) > 600
          or time() - min(max by (cron_job) (
            rollcall_cron_overdue * 0 + ignoring (cron_job) group_left rollcall_cron_report_timestamp_seconds
          )) > 600
        labels: {severity: page}
        annotations:
          summary: "The clustercron metrics are more than 10 minutes old"
          runbook: "No alert reports new failures meanwhile. If the store is unreachable, its jobs do not run either. Follow docs/clustercron-runbook.md#responding-to-an-alert"
      - alert: RollcallCronReportMissing
        # The delay covers the replacement of the exporting node.
        expr: count(last_over_time(rollcall_cron_report_timestamp_seconds[1d])) unless count(rollcall_cron_report_timestamp_seconds)
        for: 10m
        labels: {severity: page}
        annotations:
          summary: "No node exports the clustercron metrics any more"
          runbook: "No alert reports failed or overdue jobs meanwhile. Export the metrics on another node and in its user data, as docs/clustercron-reference.md#alerts describes. If you stopped the export on purpose, silence this alert for one day."
