#cloud-config
# An instance behind the load balancer "web", with an hourly job that runs at most once, on one healthy instance.
# The instance's role needs the policy examples/iam/clustercron.json.
# The clocks must be synchronized; most images include chrony.
# Replace etcd.example.com with a DNS name that resolves to all members of your etcd cluster.
# On Amazon Linux 2023 this installs cronie, which is deprecated there. clustercron-timer.yaml needs no cron.
# Use the copy in a release or publication, which has the URL and the installer's digest.
write_files:
  - path: /etc/cron.d/digest
    content: |
      PATH=/usr/local/bin:/usr/bin:/bin
      ETCDCTL_ENDPOINTS=http://etcd.example.com:2379
      # This job logs to syslog. If the host can send mail, remove -v -s, so that cron mails a failure.
      0 * * * *   root   clustercron -v -s --slot 1h --job digest elb web /usr/local/bin/digest
  # cloud-init runs this script before runcmd, and again at each boot until the script succeeds and deletes itself.
  - path: /var/lib/cloud/scripts/per-boot/rollcall-clustercron
    permissions: '0755'
    content: |
      #!/bin/sh -e
      url=https://rollcall.example.com digest=INSTALLER_SHA256 installer=$url/INSTALLER_FILE
      curl -fsSL -m 30 --retry 30 --retry-delay 10 --retry-all-errors -o /run/rollcall.sh $installer ||
        { echo "cannot download $installer" >&2; exit 69; }
      echo "$digest  /run/rollcall.sh" | sha256sum -c
      sh /run/rollcall.sh --url $url clustercron --package cron
      rm "$0"
