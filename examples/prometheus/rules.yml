# Alerts for the Rollcall daemons. Each runbook annotation names the first step or a section of the manual.
# Test them with promtool test rules.
# Name the Prometheus job that scrapes the daemons "rollcall". Otherwise no alert fires for most daemons that are down.
# With EC2 service discovery, keep only running instances. Otherwise a stopped instance in a warm pool counts as down.
# If you run several sets of lbmanager replicas, such as one for each --config-path, give the targets of each set their own value
# of the label "replica_set". Each set has its own leader.
groups:
  - name: rollcall
    rules:
      - alert: RollcallOutOfService
        expr: >-
          rollcall_target_registered == 1 and on(instance, target) rollcall_target_in_service == 0
          unless on(instance, target) rollcall_target_cordoned == 1
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} is registered with {{ $labels.target }}, but receives no traffic"
          runbook: "Open the status page of elb-presence on the instance to see the reason. Then inspect the health check."
      - alert: RollcallNotRegistered
        # An instance in standby, in a warm pool or under a cordon is meant to be deregistered.
        expr: >-
          rollcall_target_registered == 0 unless on(instance) rollcall_lifecycle_absent == 1
          unless on(instance, target) rollcall_target_cordoned == 1
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} is not registered with {{ $labels.target }} although its service runs"
          runbook: "Read elb-presence's log. Either AWS refuses the registration, or another client deregistered the instance. See docs/elb-presence-runbook.md#troubleshooting"
      - alert: RollcallAwsSilent
        # elb-presence reads the health every 5 minutes. Its other gauges keep their last values during an outage.
        expr: time() - rollcall_target_last_seen_timestamp_seconds > 900 and rollcall_target_registered == 1
        for: 1m
        labels: {severity: ticket}
        annotations:
          summary: "elb-presence on {{ $labels.instance }} has not read its health in {{ $labels.target }} for 15 minutes"
          runbook: "Open the status page of elb-presence on the instance to see the last error. Until AWS responds, a stop cannot deregister the instance."
      - alert: RollcallNoSuccess
        # Three times --resync, which is 60s by default.
        expr: time() - rollcall_lb_last_success_timestamp_seconds > 180 and on(instance) rollcall_leader == 1 unless rollcall_lb_held_back_changes > 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.load_balancer }} has not been reconciled for three resync intervals"
          runbook: "Open the status page of lbmanager on the instance to see the last error from AWS."
      - alert: RollcallRemovalsHeldBack
        expr: rollcall_lb_held_back_changes > 0 and on(instance) rollcall_leader == 1
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $value }} removals from {{ $labels.load_balancer }} are held back"
          runbook: "These members have no key and stay registered. A new key, another limit or --accept-reset can deregister healthy members. Follow docs/lbmanager-runbook.md#removals-are-held-back"
      - alert: RollcallNoLeader
        expr: sum by (replica_set) (rollcall_leader) == 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "No replica of lbmanager is the leader"
          runbook: "No load balancer is updated. Read the logs of the replicas. On their hosts, run etcdctl endpoint status with the unit's variables, as in docs/install.md#running-a-command-with-a-units-settings"
      - alert: RollcallReplicasGone
        # Service discovery drops a terminated instance, so RollcallNotReady does not report it.
        # The last line ignores the old series without a label after you have added "replica_set".
        expr: >-
          count by (replica_set) (last_over_time(rollcall_leader[1d]) unless on (job, instance) up)
          unless on (replica_set) rollcall_leader
          unless on (replica_set) count(rollcall_leader)
        for: 10m
        labels: {severity: page}
        annotations:
          summary: "No replica of lbmanager is left"
          runbook: "No load balancer is updated. Check the hosts of the replicas and their scrape configuration. If you removed lbmanager on purpose, silence this alert for one day."
      - alert: RollcallTwoLeaders
        # Two replicas without --ha send every request twice, and a replica that is cut off from etcd registers old members again.
        expr: sum by (replica_set) (rollcall_leader) > 1
        for: 2m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $value }} replicas of lbmanager are active at the same time"
          runbook: "Replicas that manage the same keys can undo each other's changes. Stopping a replica that manages other keys leaves those keys unmanaged. Follow docs/lbmanager-runbook.md#several-replicas-are-active"
      - alert: RollcallMalformedKeys
        expr: rollcall_malformed_keys > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $value }} keys below lbmanager's --config-path are ignored"
          runbook: "lbmanager's log names each key and the expected form. A corrected key can replace other members. Follow docs/lbmanager-runbook.md#correcting-keys"
      - alert: RollcallEtcdSilent
        # Three times --resync.
        expr: time() - rollcall_etcd_last_seen_timestamp_seconds > 180
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "lbmanager on {{ $labels.instance }} has had no response from etcd for three resync intervals"
          runbook: "This replica removes no members during the outage. On its host, run etcdctl endpoint status with the unit's variables, as in docs/install.md#running-a-command-with-a-units-settings"
      - alert: RollcallNotAnnounced
        # The gauge is 0 while announce is superseded, stopping, on standby or in a warm pool.
        expr: rollcall_announce_key_missing == 1
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "lbmanager announce on {{ $labels.instance }} cannot write its key"
          runbook: "The member gets no traffic without its key. etcd is unreachable or refuses the request. The log of announce shows the reason."
      - alert: RollcallNotPublished
        expr: rollcall_container_out_of_sync == 1
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "The keys of {{ $labels.container }} on {{ $labels.instance }} are out of date in etcd"
          runbook: "etcd is unreachable or refuses the request. Open /readyz on the instance to see the reason."
      - alert: RollcallContainerProblems
        # The gauge exists only with --announce or --dns.
        expr: rollcall_container_problems > 0 unless on (job, instance) rollcall_lifecycle_absent == 1
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "etcd-presence on {{ $labels.instance }} cannot announce {{ $labels.container }} as its labels request"
          runbook: "The container may get no traffic, or the wrong traffic. The status page of etcd-presence names each problem."
      - alert: RollcallNotReady
        expr: up{job="rollcall"} == 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} cannot be scraped"
          runbook: "Run systemctl status on the host. If the daemon is running, open /readyz to see the reason."
      - alert: RollcallDockerSilent
        # With a long --interval, Docker is rarely polled. The alert therefore also requires that the daemon is not ready.
        # On standby or in a warm pool, the daemon is never ready.
        expr: >-
          time() - rollcall_docker_last_seen_timestamp_seconds > 120 and on (job, instance) rollcall_ready == 0
          unless on (job, instance) rollcall_lifecycle_absent == 1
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
