#cloud-config
# Publishes this instance's running containers in etcd, below the host's name and with the host's private address.
# The containers are also withdrawn on a Spot notice or a scale-in, unless you add LEAVE_ON=none.
# Add --announce or --dns DOMAIN to PRESENCE for load balancers and DNS names.
# Replace etcd.example.com with a DNS name that resolves to all members of your etcd cluster.
# It is written for Debian, Ubuntu and Amazon Linux 2023.
# Use the copy in a release or publication, which has the URL and the installer's digest.
write_files:
  # cloud-init runs this script before runcmd, and again at each boot until the script succeeds and deletes itself.
  - path: /var/lib/cloud/scripts/per-boot/rollcall-etcd-presence
    permissions: '0700'
    content: |
      #!/bin/sh -e
      address=$(hostname -I | cut -d' ' -f1)
      # In an IPv6-only subnet, the first address is link-local. Other hosts need the IPv6 address.
      case $address in 169.254.*) address=$(hostname -I | tr ' ' '\n' | grep -m 1 : || echo "$address") ;; esac
      install -m 600 /dev/null /etc/default/etcd-presence
      cat > /etc/default/etcd-presence <<END
      PRESENCE=--all --prefix $(hostname -s) --host-ip $address
      ETCDCTL_ENDPOINTS=http://etcd.example.com:2379
      END
      url=https://rollcall.example.com digest=INSTALLER_SHA256 installer=$url/INSTALLER_FILE
      curl -fsSL -m 30 --retry 30 --retry-delay 10 --retry-all-errors -o /run/rollcall.sh $installer ||
        { echo "cannot download $installer" >&2; exit 69; }
      echo "$digest  /run/rollcall.sh" | sha256sum -c
      sh /run/rollcall.sh --url $url etcd-presence --package docker --start etcd-presence
      rm "$0"
