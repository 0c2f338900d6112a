#cloud-config
# Makes an instance of an Auto Scaling group a member of the group's etcd cluster. It needs Debian 12, Ubuntu 24.04 or later.
# The instance role needs etcd-aws-cluster.json, etcd-backups.json and lifecycle-hooks.json from examples/iam. The security
# group must allow ports 2379 and 2380 between the instances. examples/terraform and examples/cloudformation set all of this up.
# The tool is a bundle from your web server and includes its own Java. `./jbang publish` builds the bundle, and writes your URL
# and the version into this file.
package_update: true
write_files:
  # The package's etcd must not start before etcd-aws-cluster has found this node's cluster.
  - path: /usr/sbin/policy-rc.d
    permissions: '0755'
    content: |
      #!/bin/sh
      exit 101
  - path: /etc/default/etcd-in-group
    append: true
    content: |
      # The hook "join" holds a launch until the member is serving. The hook "leave" holds a termination until it has left.
      # Remove this line if the group has no lifecycle hooks.
      ROLLCALL_WATCH_OPTIONS="--launch-hook join --termination-hook leave"
      # If enabled, these two lines take backups, and restore the newest one after all instances are lost.
      #ROLLCALL_BACKUP_URL=s3://BUCKET/PREFIX
      #ROLLCALL_START_OPTIONS="--restore latest"
runcmd:
  - apt-get install -y etcd-server etcd-client curl
  - rm /usr/sbin/policy-rc.d
  - |
    set -e
    # Ubuntu 22.04 ships etcd 3.3.
    if ETCD_UNSUPPORTED_ARCH=arm64 etcd --version | grep -E '^etcd Version: (2|3\.[0-3])\.' >&2; then
      echo 'Rollcall needs etcd 3.4 or later: use Debian 12 or Ubuntu 24.04, or install a newer etcd in /usr/local/bin' >&2
      exit 1
    fi
    bundle=etcd-aws-cluster-VERSION-linux-$(uname -m | sed 's/x86_64/amd64/; s/aarch64/arm64/').tar.gz
    cd /tmp
    curl -fsS --retry 10 --retry-connrefused -O -O "https://rollcall.example.com/bundles/{$bundle,$bundle.sha256}"
    sha256sum -c "$bundle.sha256"
    tar -xzf "$bundle" -C /opt
    rm "$bundle" "$bundle.sha256"
    ln -sf /opt/etcd-aws-cluster-VERSION/bin/etcd-aws-cluster /usr/local/bin/etcd-aws-cluster
    cp /opt/etcd-aws-cluster-VERSION/lib/systemd/system/*.service /etc/systemd/system/
    systemctl daemon-reload
    # Do not use enable --now. If the image's own etcd is running, systemd treats it as this unit and leaves it running.
    systemctl enable etcd-in-group etcd-watch
    systemctl restart --no-block etcd-in-group etcd-watch
