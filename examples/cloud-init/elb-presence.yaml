#cloud-config
# Runs nginx and keeps the instance in the classic load balancer "web". The unit sets --leave-on spot,scale-in, so the
# instance also leaves on a Spot notice or a scale-in. Its role needs examples/iam/elb-presence.json.
# The tool is a bundle from your web server and includes its own Java. `./jbang publish` builds the bundle, and writes
# your URL and the version into this file.
package_update: true
# For Debian and Ubuntu. On Amazon Linux 2023: no curl (curl-minimal is there).
packages:
  - curl
  - nginx
write_files:
  - path: /etc/default/elb-presence-nginx
    content: |
      ELB_NAME=web
runcmd:
  - |
    set -e
    bundle=elb-presence-VERSION-linux-$(uname -m | sed 's/x86_64/amd64/; s/aarch64/arm64/').tar.gz
    cd /tmp
    curl -fsS --retry 10 --retry-connrefused -O -O "https://rollcall.example.com/bundles/{$bundle,$bundle.sha256}"
    sha256sum -c "$bundle.sha256"
    tar -xzf "$bundle" -C /opt
    rm "$bundle" "$bundle.sha256"
    ln -sf /opt/elb-presence-VERSION/bin/elb-presence /usr/local/bin/elb-presence
    cp /opt/elb-presence-VERSION/lib/systemd/system/*.service /etc/systemd/system/
    systemctl daemon-reload
    # Amazon Linux does not enable a service when it is installed, so nginx would not start after a reboot.
    systemctl enable --now --no-block nginx elb-presence@nginx
