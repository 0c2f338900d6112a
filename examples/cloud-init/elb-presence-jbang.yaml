#cloud-config
# Like elb-presence.yaml, but installs the tool with JBang instead of a bundle. It downloads JBang from jbang.dev, the
# libraries from Maven Central and Rollcall from your web server. `./jbang publish` writes your URL into this file.
package_update: true
# For Debian and Ubuntu. On Amazon Linux 2023: java-17-amazon-corretto-devel, no curl (curl-minimal is there).
packages:
  - curl
  - default-jdk-headless
  - nginx
write_files:
  - path: /etc/default/elb-presence-nginx
    content: |
      ELB_NAME=web
runcmd:
  - |
    set -e
    # On Ubuntu 22.04 the default JDK is Java 11.
    has_jdk() { javac -version 2>&1 | grep -Eq '^javac (1[7-9]|[2-9][0-9])'; }
    has_jdk || DEBIAN_FRONTEND=noninteractive apt-get install -y openjdk-17-jdk-headless || true
    has_jdk || { echo 'Rollcall needs JDK 17 or later: install one, or use a bundle' >&2; exit 1; }
    export HOME=/root
    curl -fsSL --retry 10 --retry-connrefused https://sh.jbang.dev | bash -s - app setup
    export PATH=$HOME/.jbang/bin:$PATH
    catalog=https://rollcall.example.com/jbang-catalog.json
    # JBang would ask whether this server is trusted.
    jbang trust add https://rollcall.example.com/
    jbang install@$catalog --from $catalog --systemd elb-presence
    systemctl daemon-reload
    # Amazon Linux does not enable a service when it is installed, so nginx would not start after a reboot.
    systemctl enable --now --no-block nginx elb-presence@nginx
