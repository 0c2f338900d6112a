#cloud-config
# An instance behind the load balancer "web", with an hourly job that runs at most once, on one healthy instance.
# The instance's role needs examples/iam/clustercron.json. The clocks must be synchronized; most images include chrony.
# Replace etcd.example.com with a DNS name that resolves to all members of your etcd cluster.
# The tool comes from your web server as a bundle that includes Java. `./jbang publish` builds the bundle and writes your URL and
# the version into this file.
package_update: true
# For Debian and Ubuntu. On Amazon Linux 2023: cronie, no curl (curl-minimal is there).
packages:
  - curl
  - cron
write_files:
  - path: /etc/cron.d/digest
    content: |
      PATH=/usr/local/bin:/usr/bin:/bin
      ETCDCTL_ENDPOINTS=http://etcd.example.com:2379
      0 * * * *   root   clustercron -v -s --slot 1h --grace 2m --job digest elb web /usr/local/bin/digest
runcmd:
  - |
    set -e
    bundle=clustercron-VERSION-linux-$(uname -m | sed 's/x86_64/amd64/; s/aarch64/arm64/').tar.gz
    cd /tmp
    curl -fsS --retry 10 --retry-connrefused -O -O "https://rollcall.example.com/bundles/{$bundle,$bundle.sha256}"
    sha256sum -c "$bundle.sha256"
    tar -xzf "$bundle" -C /opt
    rm "$bundle" "$bundle.sha256"
    ln -sf /opt/clustercron-VERSION/bin/clustercron /usr/local/bin/clustercron
    # Amazon Linux starts no service that a package brings.
    systemctl enable --now crond 2>/dev/null || systemctl enable --now cron
