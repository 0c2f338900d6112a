#cloud-config
# Runs nginx, keeps the instance in the target group "web" and completes the lifecycle hooks "ready" and "drain".
# examples/terraform/web creates such a group. Its role needs elb-presence.json and lifecycle-hooks.json of examples/iam.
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
      TARGET_GROUP=web
  - path: /etc/systemd/system/elb-presence@nginx.service.d/hooks.conf
    content: |
      [Service]
      ExecStart=
      ExecStart=/usr/local/bin/elb-presence --drain-timeout 60s --leave-on spot,scale-in --launch-hook ready --termination-hook drain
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
