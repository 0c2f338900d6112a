#cloud-config
# An instance that synchronizes load balancers with the keys in etcd. Run two or three of them. The instance's role needs
# a policy for each type of key that you use: examples/iam/lbmanager-elb.json, examples/iam/lbmanager-alb.json or
# examples/iam/lbmanager-route53.json.
# Replace etcd.example.com with a DNS name that resolves to all members of your etcd cluster.
# It is written for Debian, Ubuntu and Amazon Linux 2023.
# Use the copy in a release or publication, which has the URL and the installer's digest.
write_files:
  - path: /etc/default/lbmanager
    permissions: '0600'
    content: |
      ETCDCTL_ENDPOINTS=http://etcd.example.com:2379
  # cloud-init runs this script before runcmd, and again at each boot until the script succeeds and deletes itself.
  - path: /var/lib/cloud/scripts/per-boot/rollcall-lbmanager
    permissions: '0755'
    content: |
      #!/bin/sh -e
      url=https://rollcall.example.com digest=INSTALLER_SHA256 installer=$url/INSTALLER_FILE
      curl -fsSL -m 30 --retry 30 --retry-delay 10 --retry-all-errors -o /run/rollcall.sh $installer ||
        { echo "cannot download $installer" >&2; exit 69; }
      echo "$digest  /run/rollcall.sh" | sha256sum -c
      sh /run/rollcall.sh --url $url lbmanager --start lbmanager
      rm "$0"
