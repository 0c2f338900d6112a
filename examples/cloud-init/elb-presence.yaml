#cloud-config
# Runs nginx and keeps the instance in the target group "web". For a classic load balancer, set ELB_NAME instead. The instance
# also leaves on a Spot notice or a scale-in, unless you add LEAVE_ON=none.
# The instance's role needs the policy examples/iam/elb-presence.json.
# It is written for Debian, Ubuntu and Amazon Linux 2023.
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
      sh /run/rollcall.sh --url $url elb-presence --package nginx --start nginx --start elb-presence@nginx
      rm "$0"
