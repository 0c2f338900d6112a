# Alerts for what deserves waking an operator; each names what to do first. Checked by promtool test rules.
# Call the Prometheus job that scrapes the daemons "rollcall": without that no alert fires where all copies of one are dead.
groups:
  - name: rollcall
    rules:
      - alert: RollcallOutOfService
        expr: rollcall_target_registered == 1 and on(instance, target) rollcall_target_in_service == 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.target }} has {{ $labels.instance }} registered, and it gets no traffic"
          runbook: "elb-presence --status --elb NAME (or --target-group NAME) on the instance names the reason that AWS gives; look at the health check."
      - alert: RollcallNotRegistered
        # An instance in standby or in a warm pool is meant to be deregistered.
        expr: rollcall_target_registered == 0 unless on(instance) rollcall_lifecycle_absent == 1
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} is not registered with {{ $labels.target }} although its service runs"
          runbook: "Read elb-presence's log: AWS refuses, or another client removed it; with --reassert it is put back."
      - alert: RollcallNoSuccess
        # Three times --resync, which is 60s by default.
        expr: time() - rollcall_lb_last_success_timestamp_seconds > 180 and on(instance) rollcall_leader == 1 unless rollcall_lb_held_back_changes > 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.load_balancer }} was not brought into its state for three resyncs"
          runbook: "http://127.0.0.1:9102/status.json on the instance shows what AWS answered last for it."
      - alert: RollcallRemovalsHeldBack
        expr: rollcall_lb_held_back_changes > 0 and on(instance) rollcall_leader == 1
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $value }} removals from {{ $labels.load_balancer }} are held back"
          runbook: "http://127.0.0.1:9102/status.json on the instance names the guard; restore the keys, change the guard, or restart every copy with --accept-reset."
      - alert: RollcallNoLeader
        expr: sum(rollcall_leader) == 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "no copy of lbmanager acts"
          runbook: "Is etcd reachable from the copies? etcdctl endpoint status; then their logs."
      - alert: RollcallTwoLeaders
        # Two copies without --ha ask AWS twice, and one that is cut off from etcd undoes the other's changes for a while.
        expr: sum(rollcall_leader) > 1
        for: 2m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $value }} copies of lbmanager act at once"
          runbook: "Start them with --ha and the same --config-path, or stop all but one."
      - alert: RollcallMalformedKeys
        expr: rollcall_malformed_keys > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $value }} keys below lbmanager's --config-path are ignored"
          runbook: "lbmanager's log names each key and what was expected."
      - alert: RollcallEtcdSilent
        # Three times --resync.
        expr: time() - rollcall_etcd_last_seen_timestamp_seconds > 180
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "lbmanager on {{ $labels.instance }} has not heard from etcd for three resyncs"
          runbook: "etcdctl endpoint status from that host; load balancers stay as they are meanwhile."
      - alert: RollcallNotPublished
        expr: rollcall_container_out_of_sync == 1
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "etcd does not have what it should of {{ $labels.container }} on {{ $labels.instance }}"
          runbook: "GET /readyz names the reason: etcd is silent or refuses."
      - alert: RollcallNotReady
        expr: up{job="rollcall"} == 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          runbook: "systemctl status on the host; GET /readyz names the reason where it answers."
      - alert: RollcallDockerSilent
        # With a long --interval Docker is asked rarely: only where it did not answer is it not ready.
        expr: time() - rollcall_docker_last_seen_timestamp_seconds > 120 and on (job, instance) rollcall_ready == 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "etcd-presence on {{ $labels.instance }} has not heard from Docker for two minutes"
          runbook: "GET /readyz names the reason, which may be etcd at the start; docker ps on the host. The keys stay as they are meanwhile."
      - alert: RollcallEtcdLeasesLost
        expr: sum without (container) (increase(rollcall_lease_losses_total[15m])) > 2
        labels: {severity: ticket}
        annotations:
          summary: "etcd-presence on {{ $labels.instance }} lost its leases {{ $value }} times in 15 minutes"
          runbook: "etcd is unreachable for longer than --ttl again and again: look at its disk and leader changes."
      - alert: RollcallAwsRefuses
        expr: sum by (instance, operation) (increase(rollcall_aws_calls_total{status=~"401|403"}[5m])) > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "AWS refuses {{ $labels.operation }} for {{ $labels.instance }}"
          runbook: "Compare the instance's role with the policy in examples/iam."
