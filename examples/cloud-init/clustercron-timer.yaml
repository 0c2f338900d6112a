#cloud-config
# An instance of an Auto Scaling group, with an hourly job that runs at most once, on one instance of the group. A systemd
# timer starts the job, so the system needs no cron. Replace BUCKET and PREFIX with a place for the job's state in S3.
# The instance's role needs the policies examples/iam/clustercron-asg.json and examples/iam/clustercron-s3.json.
# It is written for Debian, Ubuntu and Amazon Linux 2023.
# Use the copy in a release or publication, which has the URL and the installer's digest.
write_files:
  - path: /etc/default/clustercron-digest
    permissions: '0600'
    content: |
      CLUSTERCRON_STORE=s3://BUCKET/PREFIX
      CLUSTERCRON_OPTIONS=--slot 1h
      CLUSTERCRON_FLEET=asg self
      CLUSTERCRON_COMMAND=/usr/local/bin/digest
  # cloud-init runs this script before runcmd, and again at each boot until the script succeeds and deletes itself.
  - path: /var/lib/cloud/scripts/per-boot/rollcall-clustercron
    permissions: '0755'
    content: |
      #!/bin/sh -e
      url=https://rollcall.example.com digest=INSTALLER_SHA256 installer=$url/INSTALLER_FILE
      curl -fsSL -m 30 --retry 30 --retry-delay 10 --retry-all-errors -o /run/rollcall.sh $installer ||
        { echo "cannot download $installer" >&2; exit 69; }
      echo "$digest  /run/rollcall.sh" | sha256sum -c
      sh /run/rollcall.sh --url $url clustercron --start clustercron@digest.timer
      rm "$0"
