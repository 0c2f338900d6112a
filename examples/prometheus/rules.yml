# Alerts for the Rollcall daemons. Each runbook annotation names the first step. Test them with promtool test rules.
# Name the Prometheus job that scrapes the daemons "rollcall". Otherwise no alert fires if all replicas of a daemon are down.
groups:
  - name: rollcall
    rules:
      - alert: RollcallOutOfService
        expr: rollcall_target_registered == 1 and on(instance, target) rollcall_target_in_service == 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} is registered with {{ $labels.target }}, but receives no traffic"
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
          runbook: "Open http://127.0.0.1:9102/status.json on the instance to see the last error from AWS."
      - alert: RollcallRemovalsHeldBack
        expr: rollcall_lb_held_back_changes > 0 and on(instance) rollcall_leader == 1
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $value }} removals from {{ $labels.load_balancer }} are held back"
          runbook: "Open http://127.0.0.1:9102/status.json on the instance to see which guard applies. Restore the keys, change the guard, or restart every replica with --accept-reset."
      - alert: RollcallNoLeader
        expr: sum(rollcall_leader) == 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "No replica of lbmanager is the leader"
          runbook: "Run etcdctl endpoint status on the hosts of the replicas, and read their logs."
      - alert: RollcallTwoLeaders
        # Two replicas without --ha send every request twice, and a replica that is cut off from etcd registers old members again.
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
          runbook: "Correct or delete the keys. lbmanager's log names each key and the expected form."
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
          runbook: "etcd is unreachable or refuses the request. Open /readyz on the instance to see the reason."
      - alert: RollcallNotReady
        expr: up{job="rollcall"} == 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} cannot be scraped"
          runbook: "Run systemctl status on the host. If the daemon is running, open /readyz to see the reason."
      - alert: RollcallDockerSilent
        # With a long --interval, Docker is rarely polled. The alert therefore also requires that the daemon is not ready.
        expr: time() - rollcall_docker_last_seen_timestamp_seconds > 120 and on (job, instance) rollcall_ready == 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "etcd-presence on {{ $labels.instance }} has had no response from Docker for two minutes"
          runbook: "Run docker ps on the host, and open /readyz to see the reason. During start-up, the cause can also be etcd. The keys stay unchanged during the outage."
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
          summary: "AWS denies {{ $labels.operation }} for {{ $labels.instance }}"
          runbook: "Compare the instance's role with the policy in examples/iam."
