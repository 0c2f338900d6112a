#cloud-config
# Publishes this instance's running containers in etcd, below the host's name and with the host's private address.
# The unit sets --leave-on spot,scale-in, so the containers are withdrawn before EC2 takes the instance away.
# Add --announce or --dns DOMAIN to PRESENCE for load balancers and DNS names.
# etcd.example.com stands for a DNS name with the addresses of all members of your etcd.
# A bundle of the tool from your web server, with its own Java: the tool needs nothing else. `./jbang publish` makes it, and
# writes your URL and the version into this file.
package_update: true
# For Debian and Ubuntu. On Amazon Linux 2023: docker, no curl (curl-minimal is there).
packages:
  - curl
  - docker.io
runcmd:
  - |
    cat > /etc/default/etcd-presence <<END
    PRESENCE=--all --prefix $(hostname -s) --host-ip $(hostname -I | cut -d' ' -f1)
    ETCDCTL_ENDPOINTS=http://etcd.example.com:2379
    END
  - |
    set -e
    bundle=etcd-presence-VERSION-linux-$(uname -m | sed 's/x86_64/amd64/; s/aarch64/arm64/').tar.gz
    cd /tmp
    curl -fsS --retry 10 --retry-connrefused -O -O "https://rollcall.example.com/bundles/{$bundle,$bundle.sha256}"
    sha256sum -c "$bundle.sha256"
    tar -xzf "$bundle" -C /opt
    rm "$bundle" "$bundle.sha256"
    ln -sf /opt/etcd-presence-VERSION/bin/etcd-presence /usr/local/bin/etcd-presence
    cp /opt/etcd-presence-VERSION/lib/systemd/system/*.service /etc/systemd/system/
    systemctl daemon-reload
    # Where the image is that of a running host, the service has started already, with that host's options.
    systemctl enable etcd-presence
    systemctl restart --no-block etcd-presence
