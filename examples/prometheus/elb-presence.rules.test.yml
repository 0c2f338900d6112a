# promtool test rules examples/prometheus/elb-presence.rules.test.yml
rule_files: [elb-presence.rules.yml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - {series: 'rollcall_lifecycle_hook_failing{instance="a", hook="drain"}', values: '1x20'}
      - {series: 'rollcall_lifecycle_hook_failing{instance="b", hook="drain"}', values: '1x3 0x16'}
      - {series: 'rollcall_lifecycle_metadata_up{instance="a"}', values: '0x20'}
      - {series: 'rollcall_lifecycle_metadata_up{instance="b"}', values: '0x3 1x16'}
    alert_rule_test:
      - {eval_time: 5m, alertname: RollcallLifecycleHookFailing}
      - {eval_time: 5m, alertname: RollcallNoticesUnreadable}
      - eval_time: 15m
        alertname: RollcallLifecycleHookFailing
        exp_alerts:
          - exp_labels: {severity: ticket, instance: a, hook: drain}
            exp_annotations:
              summary: "a cannot use the lifecycle hook drain"
              runbook: "The log names the missing hook or permission. A correction of the hook or the policy needs no restart. To correct a hook's name in the options, follow docs/install.md#changing-a-setting"
      - eval_time: 15m
        alertname: RollcallNoticesUnreadable
        exp_alerts:
          - exp_labels: {severity: ticket, instance: a}
            exp_annotations:
              summary: "a cannot read notices from the metadata service"
              runbook: "Check that the metadata service is enabled. In a container, check its hop limit, as in docs/operating-reference.md#this-instance. Make the same change in the launch template."
