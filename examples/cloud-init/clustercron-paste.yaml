#cloud-config
# Like clustercron.yaml, but with the whole script in the user data, where you can read and change it. JBang comes from jbang.dev,
# the dependencies from Maven Central, and the Rollcall library from your web server.
# `./jbang publish` writes your URL and the script into this file.
package_update: true
# For Debian and Ubuntu. On Amazon Linux 2023: cronie, java-17-amazon-corretto-devel, no curl (curl-minimal is there).
packages:
  - cron
  - curl
  - default-jdk-headless
write_files:
  - path: /opt/rollcall/ClusterCron.java
    permissions: '0755'
    content: |
      @scripts/ClusterCron.java@
  - path: /opt/rollcall/jbang-catalog.json
    content: |
      {"aliases": {"clustercron": {"script-ref": "ClusterCron.java",
        "repositories": ["rollcall=https://rollcall.example.com/maven", "central"]}}}
  - path: /etc/cron.d/digest
    content: |
      PATH=/usr/local/bin:/usr/bin:/bin
      0 * * * *   root   clustercron -v -s elb web /usr/local/bin/digest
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
    # JBang would ask whether this server is trusted.
    jbang trust add https://rollcall.example.com/
    jbang install@https://rollcall.example.com/jbang-catalog.json --from /opt/rollcall/jbang-catalog.json clustercron
    # Amazon Linux starts no service that a package brings.
    systemctl enable --now crond 2>/dev/null || systemctl enable --now cron
