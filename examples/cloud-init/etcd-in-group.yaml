#cloud-config
# An instance of an Auto Scaling group that is a member of the group's etcd cluster. Its role needs
# examples/iam/etcd-aws-cluster.json, and for the hooks autoscaling:CompleteLifecycleAction and
# autoscaling:RecordLifecycleActionHeartbeat; the group's security group has to allow ports 2379 and 2380 among its instances.
# examples/terraform and examples/cloudformation make all of it.
# A bundle of the tool from your web server, with its own Java: the tool needs nothing else. `./jbang publish` makes it, and
# writes your URL and the version into this file.
package_update: true
write_files:
  # The server of the package must not start before the unit below has found out what it is part of.
  - path: /usr/sbin/policy-rc.d
    permissions: '0755'
    content: |
      #!/bin/sh
      exit 101
  # Two lifecycle hooks of the group, where it has them: "join" holds a launch until etcd has started, so that no old member is
  # replaced before. "leave" holds a termination until the member has left, or could not for long: then the next joiner removes it.
  - path: /usr/local/sbin/lifecycle-hooks
    permissions: '0755'
    content: |
      #!/bin/sh
      PATH=$PATH:/snap/bin
      metadata=${AWS_EC2_METADATA_SERVICE_ENDPOINT:-http://169.254.169.254}/latest
      get() {
        token=$(curl -fsS -X PUT -H 'X-aws-ec2-metadata-token-ttl-seconds: 60' "$metadata/api/token") &&
          curl -fsS -H "X-aws-ec2-metadata-token: $token" "$metadata/meta-data/$1"
      }
      of_instance() {
        aws autoscaling describe-auto-scaling-instances --instance-ids "$id" --output text --query "AutoScalingInstances[0].$1"
      }
      group_size() {
        aws autoscaling describe-auto-scaling-groups --auto-scaling-group-names "$(of_instance AutoScalingGroupName)" \
          --output text --query 'AutoScalingGroups[0].DesiredCapacity'
      }
      hook() {
        name=$1
        shift
        aws autoscaling "$@" --lifecycle-hook-name "$name" \
          --auto-scaling-group-name "$(of_instance AutoScalingGroupName)" --instance-id "$id"
      }
      id=$(get instance-id) || exit
      AWS_DEFAULT_REGION=$(get placement/region) || exit
      export AWS_DEFAULT_REGION
      launched=no
      until [ "$(get autoscaling/target-lifecycle-state)" = Terminated ]; do
        # The file is etcd-aws-cluster's: without it, what is active is another etcd.
        if [ $launched = no ] && systemctl is-active --quiet etcd-in-group && [ -e /run/etcd/cluster ]; then
          case $(of_instance LifecycleState) in
            Pending*) hook join complete-lifecycle-action --lifecycle-action-result CONTINUE ;;
            # The answer does not have this instance yet.
            None) ;;
            ?*) launched=yes ;;
          esac
        fi
        sleep 5
      done
      # While the rest would be no quorum an instance with data stays, for an hour at most. A group that is deleted needs no quorum.
      end=$(($(date +%s) + 3600))
      until systemctl start etcd-leave || [ ! -d /var/lib/etcd/member ] || [ "$(group_size)" = 0 ] ||
        [ "$(date +%s)" -ge "$end" ]; do
        hook leave record-lifecycle-action-heartbeat
        sleep 5
      done
      hook leave complete-lifecycle-action --lifecycle-action-result CONTINUE
  - path: /etc/systemd/system/lifecycle-hooks.service
    content: |
      [Unit]
      Description=The group's lifecycle hooks wait for this node's member of the etcd cluster
      After=network-online.target
      [Service]
      EnvironmentFile=-/etc/default/etcd-in-group
      ExecStart=/usr/local/sbin/lifecycle-hooks
      Restart=on-failure
      RestartSec=5s
      [Install]
      WantedBy=multi-user.target
runcmd:
  - apt-get install -y etcd-server etcd-client curl
  # Ubuntu 24.04 has it as a snap only.
  - apt-get install -y awscli || snap install aws-cli --classic
  - rm /usr/sbin/policy-rc.d
  - |
    set -e
    bundle=etcd-aws-cluster-VERSION-linux-$(uname -m | sed 's/x86_64/amd64/; s/aarch64/arm64/').tar.gz
    cd /tmp
    curl -fsS --retry 10 --retry-connrefused -O -O "https://rollcall.example.com/bundles/{$bundle,$bundle.sha256}"
    sha256sum -c "$bundle.sha256"
    tar -xzf "$bundle" -C /opt
    rm "$bundle" "$bundle.sha256"
    ln -sf /opt/etcd-aws-cluster-VERSION/bin/etcd-aws-cluster /usr/local/bin/etcd-aws-cluster
    cp /opt/etcd-aws-cluster-VERSION/lib/systemd/system/*.service /etc/systemd/system/
    systemctl daemon-reload
    # Not enable --now: where the image's own etcd runs, systemd takes it for this unit by then, and would leave it running.
    systemctl enable etcd-in-group lifecycle-hooks
    systemctl restart --no-block etcd-in-group lifecycle-hooks
