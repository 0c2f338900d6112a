package io.github.rollcall.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.BareDebian;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import io.github.rollcall.harness.WebFolder;
import io.github.rollcall.install.Publisher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** An instance that boots with one of the published cloud-init files, or gets a Debian package: a bare Debian, by its own systemd. */
@Order(1)
class FreshInstanceTest extends ElbPresenceScene {
    /** In place of nginx's package. */
    private static final String NGINX = "[Service]\nExecStart=/bin/sleep infinity\nRestart=on-failure\nRestartSec=2s\n";

    /** Makes bundles with the real units, whose command prints how it was started. */
    private static final String STUBS =
            """
            set -e
            units=$1 version=$2; shift 2
            for tool in "$@"; do
              root=$tool-$version
              mkdir -p "$root/bin" "$root/lib/systemd/system"
              cp "$units"/*.service "$root/lib/systemd/system"
              printf '%s\\n' '#!/bin/sh' 'echo "${0##*/} $* on $ETCDCTL_ENDPOINTS"' \
                'cat /etc/client.key' '[ "$1" != --output ] || { echo ETCD_NAME=me > "$2"; exit; }' 'exec sleep infinity' > "$root/bin/$tool"
              chmod 755 "$root/bin/$tool"
              tar -czf "$root-linux-$(dpkg --print-architecture).tar.gz" "$root"
              sha256sum "$root"-linux-*.gz > "$(echo "$root"-linux-*.gz).sha256"
            done
            """;

    /** In place of etcd: tells what it was given. */
    private static final String ETCD = "#!/bin/sh\n[ \"$1\" != --version ] || exec echo 'etcd Version: 3.4.23'\n"
            + "echo \"etcd $ETCD_NAME in $ETCD_DATA_DIR, no proxy for $NO_PROXY\"\nexec sleep infinity\n";

    /** A unit of somebody else's. */
    private static final String RUNS = "[Service]\nExecStart=/bin/sleep infinity\n";

    private final Path bundles = Packed.bundles("elb-presence");
    private BareDebian machine;
    private Path site;
    private WebFolder web;
    private String balancer;

    @BeforeEach
    void serveAPublication() throws Exception {
        assumeTrue(BareDebian.whyNot() == null, BareDebian.whyNot());
        site = folder.resolve("site");
        web = new WebFolder(site);
        ToolRunner.jbangsOwnJars();
        new Publisher(ToolRunner.root(), Servers.repository(), (tools, to) -> {})
                .publish(site, web.url().toString());
        balancer = moto.classic();
        machine = new BareDebian()
                .write("/etc/systemd/system/nginx.service", NGINX)
                .write(
                        "/etc/systemd/system/elb-presence@.service.d/test.conf",
                        "[Service]\nEnvironment=" + environment() + "\n");
    }

    @AfterEach
    void endIt() {
        if (machine != null) {
            web.close();
            machine.close();
        }
    }

    private String environment() {
        return "AWS_ENDPOINT_URL=%s AWS_EC2_METADATA_SERVICE_ENDPOINT=%s AWS_ACCESS_KEY_ID=AKIAROLLCALLTEST"
                        .formatted(aws.url(), metadata.url())
                + " AWS_SECRET_ACCESS_KEY=test";
    }

    private String userData(String name) throws IOException {
        return Files.readString(site.resolve("cloud-init").resolve(name))
                .replace("ELB_NAME=web", "ELB_NAME=" + balancer);
    }

    /** Of several files as if they were one. @param before commands that come first, each a line of the list */
    private String userDataOfAll(String before, String... names) throws IOException {
        StringBuilder files = new StringBuilder("#cloud-config\nwrite_files:\n");
        StringBuilder commands = new StringBuilder("runcmd:\n").append(before);
        for (String name : names) {
            String[] parts = userData(name).split("(?m)^runcmd:\n");
            files.append(parts[0].replaceFirst("(?s).*?(\nwrite_files:\n|$)", ""));
            commands.append(parts[1]);
        }
        return files.append(commands).toString();
    }

    private void isInTheLoadBalancerWhileNginxRuns(String output) {
        await(output + machine.run("journalctl", "-u", "elb-presence@nginx").out())
                .until(() -> moto.members(balancer).contains(id));
        Run stop = machine.run("systemctl", "stop", "nginx");
        assertThat(stop.exit()).as("%s", stop).isZero();
        await("deregistered").until(() -> moto.members(balancer).isEmpty());
        assertThat(machine.run("systemctl", "is-failed", "elb-presence@nginx").out())
                .isEqualTo("inactive\n");
    }

    /** What a package of the JDK would bring. */
    private void addJdk() throws IOException {
        Path home = Path.of(System.getProperty("java.home")).toRealPath();
        machine.bind(home, "/usr/lib/jvm/jdk");
        try (var links = Files.newDirectoryStream(Path.of("/etc"), "java-*")) {
            for (Path configuration : links) {
                machine.bind(configuration, configuration.toString());
            }
        }
        for (String program : List.of("java", "javac")) {
            Path link = machine.file("/etc").resolveSibling("usr/bin");
            Files.createDirectories(link);
            Files.createSymbolicLink(link.resolve(program), Path.of("/usr/lib/jvm/jdk/bin", program));
        }
    }

    /** JBang as its site would install it, and in place of Maven Central what this machine has of it. */
    private String withJbangFromHere(String config) throws IOException {
        addJdk();
        machine.bind(ToolRunner.jbangsOwnJars(), "/opt/jbang");
        Files.createSymbolicLink(site.resolve("central"), Servers.repository());
        machine.write(
                "/root/.m2/settings.xml",
                "<settings><mirrors><mirror><id>central</id><mirrorOf>central</mirrorOf><url>" + web.url()
                        + "/central</url></mirror></mirrors></settings>");
        Files.writeString(
                site.resolve("jbang.sh"),
                "mkdir -p $HOME/.jbang/bin && cat > $HOME/.jbang/bin/jbang <<'END'\n%sEND\nchmod 755 $HOME/.jbang/bin/jbang\n"
                        .formatted(Packed.jbang("java", "/opt/jbang")));
        return config.replace("https://sh.jbang.dev", web.url() + "/jbang.sh");
    }

    private static void makeStubs(Path bundles, String... tools) throws IOException {
        Run stubs = ToolRunner.command("sh", "-c", STUBS, "sh")
                .args(ToolRunner.root().resolve("examples/systemd").toString(), ToolRunner.version())
                .args(tools)
                .start(Files.createDirectories(bundles), "");
        assertThat(stubs.exit()).as("%s", stubs).isZero();
    }

    /** One instance has the user data of all daemons: elb-presence is real, and the others are stubs. */
    @Test
    void bundlesFromAUrlNeedNoJava() throws IOException {
        Path published = site.resolve("bundles");
        makeStubs(published, "etcd-aws-cluster", "etcd-presence", "lbmanager");
        for (String ending : List.of(".tar.gz", ".tar.gz.sha256")) {
            Path bundle = Packed.bundle("elb-presence", ending);
            Files.createSymbolicLink(published.resolve(bundle.getFileName()), bundle);
        }
        machine.write("/usr/bin/etcd", ETCD)
                .write("/etc/client.key", "a key\n")
                .write(
                        "/etc/systemd/system/lbmanager.service.d/key.conf",
                        "[Service]\nSupplementaryGroups=etcd-client\n");
        // As in an image of a running host, and in one with etcd's package.
        machine.write("/etc/systemd/system/etcd-presence.service", RUNS)
                .write("/usr/lib/systemd/system/etcd.service", RUNS);
        String before =
                """
                  - groupadd docker; useradd --system etcd; chmod 755 /usr/bin/etcd
                  - groupadd etcd-client; chgrp etcd-client /etc/client.key; chmod 640 /etc/client.key
                  - systemctl start etcd-presence etcd
                """;

        String output = machine.bootWith(userDataOfAll(
                before, "etcd-in-group.yaml", "etcd-presence.yaml", "lbmanager.yaml", "elb-presence.yaml"));

        isInTheLoadBalancerWhileNginxRuns(output);
        assertThat(machine.run("sh", "-c", "command -v java").exit()).isNotZero();
        Map.of(
                        "etcd-in-group", "etcd me in /var/lib/etcd, no proxy for \\*\n",
                        "etcd-presence",
                                "etcd-presence --leave-on spot,scale-in --all --prefix .* on http://etcd\\.example\\.com:2379\n",
                        "lbmanager",
                                "lbmanager --ha --http 127.0.0.1:9102 --switch-timeout 10m on http://etcd\\.example\\.com:2379\na key\n")
                .forEach((unit, line) -> await(unit + " in " + output)
                        .untilAsserted(() ->
                                assertThat(sh("journalctl -o cat -u " + unit)).containsPattern("(?m)^" + line)));
    }

    /** One instance has both user data: each JBang that is started costs a processor seconds. */
    @Test
    void catalogFromAUrlAndAPastedScriptNeedAJdk() throws IOException {
        // As Amazon Linux's package leaves it: not started.
        machine.write(
                "/etc/systemd/system/crond.service",
                "[Service]\nExecStart=/bin/sleep infinity\n[Install]\nWantedBy=multi-user.target\n");

        String output = machine.bootWith(
                withJbangFromHere(userDataOfAll("", "elb-presence-jbang.yaml", "clustercron-paste.yaml")));

        assertThat(machine.run("systemctl", "is-active", "crond").out())
                .as(output)
                .isEqualTo("active\n");
        await("registered").until(() -> moto.members(balancer).contains(id));
        List<String> job = Files.readAllLines(machine.file("/etc/cron.d/digest"));
        assertThat(job.get(1)).startsWith("0 * * * *   root   clustercron ");
        machine.write("/usr/local/bin/digest", "#!/bin/sh\necho the digest\n");
        assertThat(sh("chmod 755 /usr/local/bin/digest; export " + environment() + " " + job.get(0) + "; "
                        + job.get(1).replaceFirst(".*root +", "").replace("-v -s elb web", "-o elb " + balancer)))
                .isEqualTo("the digest\n");
        isInTheLoadBalancerWhileNginxRuns(output);
    }

    @Test
    void debianPackageIsInstalledStartedUpgradedAndPurged() throws IOException {
        machine.write("/etc/default/elb-presence-nginx", "ELB_NAME=" + balancer + "\n")
                .bind(bundles, "/packages")
                .boot();
        String deb = "/packages/" + Packed.bundle("elb-presence", ".deb").getFileName();

        sh("dpkg -i " + deb + " && systemctl enable --now --no-block elb-presence@nginx && systemctl start nginx");
        await("registered").until(() -> moto.members(balancer).contains(id));
        String journal = "journalctl -o cat -u elb-presence@nginx";
        await("ready").until(() -> sh(journal).contains(": ready"));
        sh("systemctl kill -s SEGV nginx");
        await("started again").until(() -> sh(journal).split(": ready").length == 3);
        assertThat(sh(journal)).as("after a crash that systemd repairs").doesNotContain("deregistered");
        sh("head -1 /usr/share/man/man1/elb-presence.1 /usr/share/bash-completion/completions/elb-presence");

        sh("/var/lib/dpkg/info/elb-presence.prerm upgrade 99");
        assertThat(moto.members(balancer)).as("an upgrade restarts nothing").containsExactly(id);

        sh("dpkg --purge elb-presence");
        assertThat(moto.members(balancer)).isEmpty();
        assertThat(sh("dpkg -l | grep elb-presence; find / -xdev -name '*elb-presence*' ! -path '/packages/*'"
                        + " ! -path '/var/log/*' ! -path '/run/*' ! -path '/etc/default/*' ! -path '*/test.conf'"
                        + " ! -path '/etc/systemd/system/elb-presence@.service.d'"))
                .isEmpty();
    }

    @Test
    void ansibleRolePutsTheBundleOnAHostAndChangesNothingTwice() throws IOException {
        assumeTrue(Files.isDirectory(Servers.unpacked("ansible-core")), "no Ansible: run tests/servers ansible-core");
        Files.delete(site.resolve("bundles"));
        Files.createSymbolicLink(site.resolve("bundles"), bundles);
        machine.bind(Servers.unpacked("ansible-core").resolve("usr"), "/ansible")
                .bind(Servers.unpacked("python3-packaging").resolve("usr"), "/packaging")
                .bind(ToolRunner.root().resolve("examples/ansible"), "/role")
                // As a play that was interrupted leaves it.
                .write("/opt/elb-presence-" + ToolRunner.version() + "/bin/elb-presence", "half")
                .write("/usr/bin/etcd", ETCD)
                .write("/usr/lib/systemd/system/etcd.service", RUNS)
                .boot();
        String play = "export LC_ALL=C.UTF-8 ANSIBLE_NOCOLOR=1 PYTHONPATH=/ansible/lib/python3/dist-packages:"
                + "/packaging/lib/python3/dist-packages; python3 /ansible/bin/ansible-playbook -c local -i localhost,"
                + " /role/site.yml -e ansible_python_interpreter=/usr/bin/python3 -e rollcall_url=" + web.url()
                + " -e rollcall_version=" + ToolRunner.version() + " -e rollcall_options=ELB_NAME=" + balancer;

        String output = sh(play);

        isInTheLoadBalancerWhileNginxRuns(output);
        assertThat(sh("systemctl start elb-presence@nginx; " + play)).contains("changed=0");

        // So long that it is under way when the play ends that does not wait for it.
        machine.write(
                "/etc/systemd/system/elb-presence@.service.d/slow.conf", "[Service]\nExecStartPre=/bin/sleep 12\n");
        assertThat(sh(play + "," + moto.classic()
                        + " --start-at-task 'Write the options' >&2; systemctl is-active elb-presence@nginx"))
                .as("an upgrade goes on to the next host when this one is in service again")
                .isEqualTo("active\n");

        makeStubs(site.resolve("stubs/bundles"), "etcd-aws-cluster");
        sh("useradd --system etcd && chmod 755 /usr/bin/etcd && systemctl start etcd && " + play
                + " -e rollcall_url=" + web.url()
                + "/stubs -e rollcall_tool=etcd-aws-cluster -e rollcall_unit=etcd-in-group");
        await("in place of the package's own server")
                .until(() -> sh("journalctl -o cat -u etcd-in-group").contains("etcd me in /var/lib/etcd,"));
    }

    private String sh(String commands) {
        Run run = machine.run("sh", "-c", commands);
        assertThat(run.exit()).as("%s", run).isZero();
        return run.out();
    }
}
