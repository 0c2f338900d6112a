#cloud-config
# Makes an instance of an Auto Scaling group a member of the group's etcd cluster.
# The instance's role needs the policies examples/iam/etcd-aws-cluster.json, examples/iam/etcd-backups.json and
# examples/iam/lifecycle-hooks.json. The security group must allow ports 2379 and 2380 between the instances.
# In Rollcall's repository, examples/terraform and examples/cloudformation set all of this up.
# It is written for Debian 12, Ubuntu 24.04, Amazon Linux 2023 and later. On Amazon Linux, etcd comes from
# the SPAL repository, and needs an image from August 2026 or later.
# Use the copy in a release or publication, which has the URL and the installer's digest.
write_files:
  - path: /etc/default/etcd-in-group
    permissions: '0600'
    append: true
    content: |
      # The hook "join" holds a launch until the member is serving. The hook "leave" holds a termination until it has left.
      # The group needs both hooks. See docs/etcd-aws-cluster-runbook.md#adding-the-lifecycle-hooks
      ROLLCALL_WATCH_OPTIONS="--launch-hook join --termination-hook leave"
      # If enabled, these two lines take backups, and restore the newest one after all instances are lost.
      #ROLLCALL_BACKUP_URL=s3://BUCKET/PREFIX
      #ROLLCALL_START_OPTIONS="--restore latest"
  # cloud-init runs this script before runcmd, and again at each boot until the script succeeds and deletes itself.
  - path: /var/lib/cloud/scripts/per-boot/rollcall-etcd-aws-cluster
    permissions: '0755'
    content: |
      #!/bin/sh -e
      url=https://rollcall.example.com digest=INSTALLER_SHA256 installer=$url/INSTALLER_FILE
      curl -fsSL -m 30 --retry 30 --retry-delay 10 --retry-all-errors -o /run/rollcall.sh $installer ||
        { echo "cannot download $installer" >&2; exit 69; }
      echo "$digest  /run/rollcall.sh" | sha256sum -c
      sh /run/rollcall.sh --url $url etcd-aws-cluster --package etcd --start etcd-in-group --start etcd-watch
      rm "$0"
