#cloud-config
# Like elb-presence.yaml, but installs the tool with JBang instead of a bundle. It downloads JBang from jbang.dev, the
# libraries from Maven Central and Rollcall from its catalog.
# It is written for Debian 13, Ubuntu and Amazon Linux 2023. Debian 12 has no package of JDK 25.
# Use the copy in a release or publication, which has the URL and the installer's digest.
write_files:
  - path: /etc/default/elb-presence-nginx
    permissions: '0600'
    content: |
      TARGET_GROUP=web
  # cloud-init runs this script before runcmd, and again at each boot until the script succeeds and deletes itself.
  - path: /var/lib/cloud/scripts/per-boot/rollcall-elb-presence
    permissions: '0755'
    content: |
      #!/bin/sh -e
      url=https://rollcall.example.com digest=INSTALLER_SHA256 installer=$url/INSTALLER_FILE
      curl -fsSL -m 30 --retry 30 --retry-delay 10 --retry-all-errors -o /run/rollcall.sh $installer ||
        { echo "cannot download $installer" >&2; exit 69; }
      echo "$digest  /run/rollcall.sh" | sha256sum -c
      sh /run/rollcall.sh --url $url --package jdk --package nginx
      export HOME=/root PATH=/root/.jbang/bin:$PATH
      curl -fsSL -m 30 --retry 30 --retry-delay 10 --retry-all-errors -o /run/jbang.sh https://sh.jbang.dev ||
        { echo 'cannot download https://sh.jbang.dev' >&2; exit 69; }
      retry() { for n in $(seq 10); do timeout -k 10 10m "$@" && return; sleep 30; done; false; }
      retry bash /run/jbang.sh app setup
      catalog=https://catalog.example.com
      jbang trust add $catalog/
      release=$catalog/releases/VERSION
      # JBang caches a truncated script. Only --fresh downloads it again, and install does not pass that option on.
      retry jbang --fresh build elb-presence@$release
      retry jbang --fresh install@$release --from $release --systemd elb-presence
      systemctl daemon-reload
      systemctl enable --now --no-block nginx elb-presence@nginx
      rm "$0"
