#cloud-config
# Like clustercron.yaml, but with the whole script in the user data, where you can change it. It downloads JBang from
# jbang.dev, the libraries from Maven Central and Rollcall from its catalog. It does not work on Debian 12, which has no JDK 25.
# Use the copy in a release or publication, which has the URL and the installer's digest.
write_files:
  - path: /opt/rollcall/ClusterCron.java
    permissions: '0755'
    content: |
      @scripts/ClusterCron.java@
  - path: /opt/rollcall/jbang-catalog.json
    content: |
      {"aliases": {"clustercron": {"script-ref": "ClusterCron.java"}}}
  - path: /etc/cron.d/digest
    content: |
      PATH=/usr/local/bin:/usr/bin:/bin
      # This job logs to syslog. If the host can send mail, remove -v -s, so that cron mails a failure.
      0 * * * *   root   clustercron -v -s elb web /usr/local/bin/digest
  # cloud-init runs this script before runcmd, and again at each boot until the script succeeds and deletes itself.
  - path: /var/lib/cloud/scripts/per-boot/rollcall-clustercron
    permissions: '0755'
    content: |
      #!/bin/sh -e
      url=https://rollcall.example.com digest=INSTALLER_SHA256 installer=$url/INSTALLER_FILE
      curl -fsSL -m 30 --retry 30 --retry-delay 10 --retry-all-errors -o /run/rollcall.sh $installer ||
        { echo "cannot download $installer" >&2; exit 69; }
      echo "$digest  /run/rollcall.sh" | sha256sum -c
      sh /run/rollcall.sh --url $url --package jdk --package cron
      export HOME=/root PATH=/root/.jbang/bin:$PATH
      curl -fsSL -m 30 --retry 30 --retry-delay 10 --retry-all-errors -o /run/jbang.sh https://sh.jbang.dev ||
        { echo 'cannot download https://sh.jbang.dev' >&2; exit 69; }
      retry() { for n in $(seq 10); do timeout -k 10 10m "$@" && return; sleep 30; done; false; }
      retry bash /run/jbang.sh app setup
      catalog=https://catalog.example.com
      jbang trust add $catalog/
      retry jbang --fresh install@$catalog/releases/VERSION --from /opt/rollcall/jbang-catalog.json clustercron
      rm "$0"
