# Alerts for --leave-on and lifecycle hooks. They also apply to the other tools that use these options.
groups:
  - name: rollcall-lifecycle
    rules:
      - alert: RollcallLifecycleHookFailing
        expr: rollcall_lifecycle_hook_failing == 1
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} cannot use the lifecycle hook {{ $labels.hook }}"
          runbook: "The log names the missing hook or permission. A correction of the hook or the policy needs no restart. To correct a hook's name in the options, follow docs/install.md#changing-a-setting"
      - alert: RollcallNoticesUnreadable
        expr: rollcall_lifecycle_metadata_up == 0
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} cannot read notices from the metadata service"
          runbook: "Check that the metadata service is enabled. In a container, check its hop limit, as in docs/operating-reference.md#this-instance. Make the same change in the launch template."
