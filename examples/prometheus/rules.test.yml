# promtool test rules examples/prometheus/rules.test.yml
rule_files: [rules.yml]
evaluation_interval: 30s
tests:
  # m1 leads for 20 minutes, for the first 10 of them beside m2; then none.
  - interval: 30s
    input_series:
      - {series: 'rollcall_leader{instance="m1"}', values: '1x39 0x20'}
      - {series: 'rollcall_leader{instance="m2"}', values: '1x19 0x40'}
      - {series: 'rollcall_lb_held_back_changes{instance="m1", load_balancer="elb/r/web"}', values: '0 3x59'}
      - {series: 'rollcall_lb_last_success_timestamp_seconds{instance="m1", load_balancer="elb/r/web"}', values: '60x60'}
      - {series: 'rollcall_lb_held_back_changes{instance="m1", load_balancer="elb/r/api"}', values: '0x60'}
      - {series: 'rollcall_lb_last_success_timestamp_seconds{instance="m1", load_balancer="elb/r/api"}', values: '60x60'}
      - {series: 'rollcall_malformed_keys{instance="m1"}', values: '2x60'}
      - {series: 'rollcall_etcd_last_seen_timestamp_seconds{instance="m1"}', values: '60x60'}
      - {series: 'rollcall_target_registered{instance="a", target="elb/web"}', values: '1x60'}
      - {series: 'rollcall_target_in_service{instance="a", target="elb/web"}', values: '1x9 0x50'}
      - {series: 'rollcall_target_registered{instance="b", target="elb/web"}', values: '0x60'}
      - {series: 'rollcall_target_registered{instance="standby", target="elb/web"}', values: '0x60'}
      - {series: 'rollcall_lifecycle_absent{instance="standby", reason="scale-in"}', values: '1x60'}
      - {series: 'rollcall_target_cordoned{instance="b", target="elb/web"}', values: '0x60'}
      - {series: 'rollcall_target_registered{instance="cordoned", target="elb/web"}', values: '0x60'}
      - {series: 'rollcall_target_cordoned{instance="cordoned", target="elb/web"}', values: '1x60'}
      - {series: 'rollcall_aws_calls_total{instance="a", operation="RegisterTargets", status="403"}', values: '0+1x60'}
      - {series: 'rollcall_docker_last_seen_timestamp_seconds{instance="d"}', values: '30x60'}
      - {series: 'rollcall_ready{instance="d"}', values: '0x60'}
      # With --interval 1h.
      - {series: 'rollcall_docker_last_seen_timestamp_seconds{instance="e"}', values: '30x60'}
      - {series: 'rollcall_ready{instance="e"}', values: '1x60'}
      # With --interval 1h, on standby.
      - {series: 'rollcall_docker_last_seen_timestamp_seconds{instance="standby"}', values: '30x60'}
      - {series: 'rollcall_ready{instance="standby"}', values: '0x60'}
      - {series: 'rollcall_lease_losses_total{instance="d"}', values: '0+1x60'}
      - {series: 'rollcall_container_out_of_sync{instance="d", container="web"}', values: '0x9 1x50'}
      - {series: 'up{job="rollcall", instance="a"}', values: '0x60'}
    alert_rule_test:
      - eval_time: 10m
        alertname: RollcallOutOfService
        exp_alerts:
          - exp_labels: {severity: page, instance: a, target: elb/web}
            exp_annotations:
              summary: "a is registered with elb/web, but receives no traffic"
              runbook: "Open the status page of elb-presence on the instance to see the reason. Then inspect the health check."
      - {eval_time: 9m, alertname: RollcallOutOfService, exp_alerts: []}
      - eval_time: 6m
        alertname: RollcallNotRegistered
        exp_alerts:
          - exp_labels: {severity: page, instance: b, target: elb/web}
            exp_annotations:
              summary: "b is not registered with elb/web although its service runs"
              runbook: "Read elb-presence's log. Either AWS refuses the registration, or another client deregistered the instance. See docs/elb-presence-runbook.md#troubleshooting"
      - {eval_time: 20m, alertname: RollcallNoLeader, exp_alerts: []}
      - eval_time: 22m
        alertname: RollcallNoLeader
        exp_alerts:
          - exp_labels: {severity: page}
            exp_annotations:
              summary: "No replica of lbmanager is the leader"
              runbook: "No load balancer is updated. Read the logs of the replicas. On their hosts, run etcdctl endpoint status with the unit's variables, as in docs/install.md#running-a-command-with-a-units-settings"
      # There is no lbmanager any more; copies that do not answer have an alert of their own.
      - {eval_time: 40m, alertname: RollcallNoLeader, exp_alerts: []}
      - eval_time: 3m
        alertname: RollcallTwoLeaders
        exp_alerts:
          - exp_labels: {severity: ticket}
            exp_annotations:
              summary: "2 replicas of lbmanager are active at the same time"
              runbook: "Replicas that manage the same keys can undo each other's changes. Stopping a replica that manages other keys leaves those keys unmanaged. Follow docs/lbmanager-runbook.md#several-replicas-are-active"
      - {eval_time: 12m, alertname: RollcallTwoLeaders, exp_alerts: []}
      - {eval_time: 4m, alertname: RollcallRemovalsHeldBack, exp_alerts: []}
      - eval_time: 6m
        alertname: RollcallRemovalsHeldBack
        exp_alerts:
          - exp_labels: {severity: page, instance: m1, load_balancer: elb/r/web}
            exp_annotations:
              summary: "3 removals from elb/r/web are held back"
              runbook: "These members have no key and stay registered. A new key, another limit or --accept-reset can deregister healthy members. Follow docs/lbmanager-runbook.md#removals-are-held-back"
      - {eval_time: 3m, alertname: RollcallNoSuccess, exp_alerts: []}
      # Not of web, whose removals are held back: that has an alert of its own.
      - eval_time: 6m
        alertname: RollcallNoSuccess
        exp_alerts:
          - exp_labels: {severity: page, instance: m1, load_balancer: elb/r/api}
            exp_annotations:
              summary: "elb/r/api has not been reconciled for three resync intervals"
              runbook: "Open the status page of lbmanager on the instance to see the last error from AWS."
      - eval_time: 6m
        alertname: RollcallMalformedKeys
        exp_alerts:
          - exp_labels: {severity: ticket, instance: m1}
            exp_annotations:
              summary: "2 keys below lbmanager's --config-path are ignored"
              runbook: "lbmanager's log names each key and the expected form. A corrected key can replace other members. Follow docs/lbmanager-runbook.md#correcting-keys"
      - {eval_time: 4m, alertname: RollcallEtcdSilent, exp_alerts: []}
      - eval_time: 6m
        alertname: RollcallEtcdSilent
        exp_alerts:
          - exp_labels: {severity: page, instance: m1}
            exp_annotations:
              summary: "lbmanager on m1 has had no response from etcd for three resync intervals"
              runbook: "This replica removes no members during the outage. On its host, run etcdctl endpoint status with the unit's variables, as in docs/install.md#running-a-command-with-a-units-settings"
      - {eval_time: 6m, alertname: RollcallNotPublished, exp_alerts: []}
      - eval_time: 8m
        alertname: RollcallNotPublished
        exp_alerts:
          - exp_labels: {severity: page, instance: d, container: web}
            exp_annotations:
              summary: "The keys of web on d are out of date in etcd"
              runbook: "etcd is unreachable or refuses the request. Open /readyz on the instance to see the reason."
      - eval_time: 3m
        alertname: RollcallNotReady
        exp_alerts:
          - exp_labels: {severity: page, job: rollcall, instance: a}
            exp_annotations:
              summary: "a cannot be scraped"
              runbook: "Run systemctl status on the host. If the daemon is running, open /readyz to see the reason."
      - eval_time: 5m
        alertname: RollcallDockerSilent
        exp_alerts:
          - exp_labels: {severity: page, instance: d}
            exp_annotations:
              summary: "etcd-presence on d has had no response from Docker for two minutes"
              runbook: "Run docker ps on the host, and open /readyz to see the reason. During start-up, the cause can also be etcd. The keys stay unchanged during the outage."
      - eval_time: 12m
        alertname: RollcallAwsRefuses
        exp_alerts:
          - exp_labels: {severity: page, instance: a, operation: RegisterTargets}
            exp_annotations:
              summary: "AWS denies RegisterTargets for a"
              runbook: "Compare the instance's role with the policy in examples/iam."
      - eval_time: 14m
        alertname: RollcallEtcdLeasesLost
        exp_alerts:
          - exp_labels: {severity: ticket, instance: d}
            exp_annotations:
              summary: "etcd-presence on d lost its leases 28 times in 15 minutes"
              runbook: "etcd is repeatedly unreachable for longer than --ttl. Check its disk and its leader changes."
  - name: daemons that cannot do their job
    interval: 1m
    input_series:
      - {series: 'rollcall_announce_key_missing{instance="a"}', values: '0 1x20'}
      - {series: 'rollcall_container_problems{instance="b", container="web"}', values: '1x20'}
      - {series: 'rollcall_target_last_seen_timestamp_seconds{instance="c", target="elb/web"}', values: '0x20'}
      - {series: 'rollcall_target_registered{instance="c", target="elb/web"}', values: '1x20'}
    alert_rule_test:
      - {eval_time: 2m, alertname: RollcallNotAnnounced, exp_alerts: []}
      - {eval_time: 15m, alertname: RollcallAwsSilent, exp_alerts: []}
      - {eval_time: 20m, alertname: RollcallReplicasGone, exp_alerts: []}
      - eval_time: 3m
        alertname: RollcallNotAnnounced
        exp_alerts:
          - exp_labels: {severity: page, instance: a}
            exp_annotations:
              summary: "lbmanager announce on a cannot write its key"
              runbook: "The member gets no traffic without its key. etcd is unreachable or refuses the request. The log of announce shows the reason."
      - eval_time: 10m
        alertname: RollcallContainerProblems
        exp_alerts:
          - exp_labels: {severity: ticket, instance: b, container: web}
            exp_annotations:
              summary: "etcd-presence on b cannot announce web as its labels request"
              runbook: "The container may get no traffic, or the wrong traffic. The status page of etcd-presence names each problem."
      - eval_time: 17m
        alertname: RollcallAwsSilent
        exp_alerts:
          - exp_labels: {severity: ticket, instance: c, target: elb/web}
            exp_annotations:
              summary: "elb-presence on c has not read its health in elb/web for 15 minutes"
              runbook: "Open the status page of elb-presence on the instance to see the last error. Until AWS responds, a stop cannot deregister the instance."
  # The instance a is replaced after 5 minutes, and the targets get their label after 10.
  - name: a label that is added after a replacement
    interval: 1m
    input_series:
      - {series: 'rollcall_leader{instance="a"}', values: '1x4 stale'}
      - {series: 'up{instance="a"}', values: '1x4 stale'}
      - {series: 'rollcall_leader{instance="b"}', values: '_x5 1x4 stale'}
      - {series: 'rollcall_leader{instance="b", replica_set="web"}', values: '_x10 1x40'}
      - {series: 'up{instance="b", replica_set="web"}', values: '_x10 1x40'}
    alert_rule_test:
      - {eval_time: 30m, alertname: RollcallReplicasGone, exp_alerts: []}
  # The set dns loses its leader after 10 minutes, and its instance after 20. The target b gets its label after 5 minutes.
  - name: two sets of replicas
    interval: 1m
    input_series:
      - {series: 'rollcall_leader{instance="a", replica_set="dns"}', values: '1x10 0x9 stale'}
      - {series: 'up{instance="a", replica_set="dns"}', values: '1x20 stale'}
      - {series: 'rollcall_leader{instance="b"}', values: '1x4 stale'}
      - {series: 'rollcall_leader{instance="b", replica_set="web"}', values: '_x5 1x40'}
      - {series: 'up{instance="b", replica_set="web"}', values: '_x5 1x40'}
    alert_rule_test:
      - {eval_time: 9m, alertname: RollcallTwoLeaders, exp_alerts: []}
      - {eval_time: 30m, alertname: RollcallReplicasGone, exp_alerts: []}
      - eval_time: 13m
        alertname: RollcallNoLeader
        exp_alerts:
          - exp_labels: {severity: page, replica_set: dns}
            exp_annotations:
              summary: "No replica of lbmanager is the leader"
              runbook: "No load balancer is updated. Read the logs of the replicas. On their hosts, run etcdctl endpoint status with the unit's variables, as in docs/install.md#running-a-command-with-a-units-settings"
      - eval_time: 32m
        alertname: RollcallReplicasGone
        exp_alerts:
          - exp_labels: {severity: page, replica_set: dns}
            exp_annotations:
              summary: "No replica of lbmanager is left"
              runbook: "No load balancer is updated. Check the hosts of the replicas and their scrape configuration. If you removed lbmanager on purpose, silence this alert for one day."
