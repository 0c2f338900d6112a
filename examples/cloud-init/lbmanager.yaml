#cloud-config
# An instance that synchronizes load balancers with the keys in etcd. Run two or three of them. The instance role needs
# examples/iam/lbmanager-elb.json, lbmanager-alb.json or lbmanager-route53.json for each type of key that you use.
# etcd.example.com stands for a DNS name with the addresses of all members of your etcd.
# A bundle of the tool from your web server, with its own Java: the tool needs nothing else. `./jbang publish` makes it, and
# writes your URL and the version into this file.
package_update: true
# For Debian and Ubuntu. On Amazon Linux 2023: no curl (curl-minimal is there).
packages:
  - curl
write_files:
  - path: /etc/default/lbmanager
    content: |
      ETCDCTL_ENDPOINTS=http://etcd.example.com:2379
runcmd:
  - |
    set -e
    bundle=lbmanager-VERSION-linux-$(uname -m | sed 's/x86_64/amd64/; s/aarch64/arm64/').tar.gz
    cd /tmp
    curl -fsS --retry 10 --retry-connrefused -O -O "https://rollcall.example.com/bundles/{$bundle,$bundle.sha256}"
    sha256sum -c "$bundle.sha256"
    tar -xzf "$bundle" -C /opt
    rm "$bundle" "$bundle.sha256"
    ln -sf /opt/lbmanager-VERSION/bin/lbmanager /usr/local/bin/lbmanager
    cp /opt/lbmanager-VERSION/lib/systemd/system/*.service /etc/systemd/system/
    systemctl daemon-reload
    systemctl enable --now --no-block lbmanager
