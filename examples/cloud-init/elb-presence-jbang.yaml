#cloud-config
# Like elb-presence.yaml, but installs the tool with JBang instead of a bundle. It downloads JBang from jbang.dev, the
# libraries from Maven Central and Rollcall from your web server.
# It is written for Debian, Ubuntu and Amazon Linux 2023.
# Use the copy that `./jbang publish` writes, which has your URL and the installer's digest.
write_files:
  - path: /etc/default/elb-presence-nginx
    content: |
      ELB_NAME=web
  # cloud-init runs this script before runcmd, and again at each boot until the script succeeds and deletes itself.
  - path: /var/lib/cloud/scripts/per-boot/rollcall-elb-presence
    permissions: '0755'
    content: |
      #!/bin/sh -e
      url=https://rollcall.example.com digest=INSTALLER_SHA256
      curl -fsSL -m 30 --retry 30 --retry-delay 10 --retry-all-errors -o /run/rollcall.sh $url/sha256/$digest
      echo "$digest  /run/rollcall.sh" | sha256sum -c
      sh /run/rollcall.sh --url $url --package jdk --package nginx
      export HOME=/root PATH=/root/.jbang/bin:$PATH
      curl -fsSL -m 30 --retry 30 --retry-delay 10 --retry-all-errors -o /run/jbang.sh https://sh.jbang.dev
      bash /run/jbang.sh app setup
      jbang trust add $url/
      jbang install@$url/jbang-catalog.json --from $url/jbang-catalog.json --systemd elb-presence
      systemctl daemon-reload
      systemctl enable --now --no-block nginx elb-presence@nginx
      rm "$0"
