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
          summary: "{{ $labels.instance }} is registered with {{ $labels.target }}, but gets no traffic"
          runbook: "On the instance, run elb-presence --status with --elb NAME or --target-group NAME to see the reason. Then inspect the health check."
      - alert: RollcallNotRegistered
        # An instance in standby or in a warm pool is meant to be deregistered.
        expr: rollcall_target_registered == 0 unless on(instance) rollcall_lifecycle_absent == 1
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} is not registered with {{ $labels.target }} although its service runs"
          runbook: "Read elb-presence's log. Either AWS refuses the registration, or another client deregistered the instance. --reassert registers it again."
      - alert: RollcallNoSuccess
        # Three times --resync, which is 60s by default.
        expr: time() - rollcall_lb_last_success_timestamp_seconds > 180 and on(instance) rollcall_leader == 1 unless rollcall_lb_held_back_changes > 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.load_balancer }} has not been reconciled for three resync intervals"
          runbook: "http://127.0.0.1:9102/status.json on the instance shows the last response from AWS."
      - alert: RollcallRemovalsHeldBack
        expr: rollcall_lb_held_back_changes > 0 and on(instance) rollcall_leader == 1
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $value }} removals from {{ $labels.load_balancer }} are held back"
          runbook: "http://127.0.0.1:9102/status.json on the instance names the guard. Restore the keys, change the guard, or restart every replica with --accept-reset."
      - alert: RollcallNoLeader
        expr: sum(rollcall_leader) == 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "No replica of lbmanager is the leader"
          runbook: "Run etcdctl endpoint status on the hosts of the replicas, and read their logs."
      - alert: RollcallTwoLeaders
        # Two copies without --ha ask AWS twice, and one that is cut off from etcd undoes the other's changes for a while.
        expr: sum(rollcall_leader) > 1
        for: 2m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $value }} replicas of lbmanager are active at the same time"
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
          summary: "lbmanager on {{ $labels.instance }} has had no response from etcd for three resync intervals"
          runbook: "Run etcdctl endpoint status on that host. The load balancers stay unchanged during the outage."
      - alert: RollcallNotPublished
        expr: rollcall_container_out_of_sync == 1
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "The keys of {{ $labels.container }} on {{ $labels.instance }} are out of date in etcd"
          runbook: "GET /readyz names the reason. etcd is unreachable or refuses the request."
      - alert: RollcallNotReady
        expr: up{job="rollcall"} == 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} does not respond"
          runbook: "Run systemctl status on the host. If the daemon responds, GET /readyz names the reason."
      - alert: RollcallDockerSilent
        # With a long --interval Docker is asked rarely: only where it did not answer is it not ready.
        expr: time() - rollcall_docker_last_seen_timestamp_seconds > 120 and on (job, instance) rollcall_ready == 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "etcd-presence on {{ $labels.instance }} has had no response from Docker for two minutes"
          runbook: "GET /readyz names the reason, which can be etcd during start-up. Run docker ps on the host. The keys stay unchanged during the outage."
      - alert: RollcallEtcdLeasesLost
        expr: sum without (container) (increase(rollcall_lease_losses_total[15m])) > 2
        labels: {severity: ticket}
        annotations:
          summary: "etcd-presence on {{ $labels.instance }} lost its leases {{ $value }} times in 15 minutes"
          runbook: "etcd is repeatedly unreachable for longer than --ttl. Check its disk and its leader changes."
      - alert: RollcallAwsRefuses
        expr: sum by (instance, operation) (increase(rollcall_aws_calls_total{status=~"401|403"}[5m])) > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "AWS refuses {{ $labels.operation }} for {{ $labels.instance }}"
          runbook: "Compare the instance's role with the policy in examples/iam."
