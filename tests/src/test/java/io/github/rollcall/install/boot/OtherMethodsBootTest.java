package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.install.ManualBlocks;
import io.github.rollcall.tests.Packed;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;

/** Installs a tool on a guest with the Debian package, the Ansible role or JBang. */
@Order(1)
class OtherMethodsBootTest extends WebScene {
    private static final String INSTALL_NGINX = "apt-get update; apt-get install -y nginx";
    private static final String SETTINGS = "/etc/default/elb-presence-nginx";

    /** Provides this machine's JDK, JBang and Maven repository in place of their downloads. */
    private String withJbangFromHere(String recipe) throws Exception {
        provideJbang();
        return userData(recipe).replace("https://sh.jbang.dev", url + "/jbang.sh");
    }

    private void provideJbang() throws Exception {
        // This step also installs the library, which the publication needs.
        provideJdkAndJbang(guest);
        publish();
        Files.writeString(
                site.resolve("jbang.sh"),
                "mkdir -p $HOME/.jbang/bin && cat > $HOME/.jbang/bin/jbang <<'END'\n%sEND\nchmod 755 $HOME/.jbang/bin/jbang\n"
                        .formatted(Packed.jbang("java", "/opt/jbang")));
    }

    @Test
    void theShortUserDataRunsAToolFromTheCatalog() throws Exception {
        provideJbang();
        String group = moto.targetGroup(TargetTypeEnum.INSTANCE);
        // The guest's mirror has no JDK, so apt finds this machine's JDK as an installed package.
        guest.write(
                "/jdk.status",
                """

                Package: default-jdk-headless
                Status: install ok installed
                Architecture: all
                Version: 17
                Maintainer: unknown
                Description: the JDK of the tests
                """);

        guest.bootWith(ManualBlocks.block("docs/publishing.md", "#cloud-config")
                        .replace("https://sh.jbang.dev", url + "/jbang.sh")
                        .replace("https://github.com/OWNER/REPO/", url + "/")
                        .replace("OWNER/REPO/catalog", url + "/jbang-catalog.json")
                        .replace("--target-group web", "--target-group " + group)
                + "bootcmd: [cat /jdk.status >> /var/lib/dpkg/status]\n");

        assertThat(moto.targets(group))
                .as(guest::logs)
                .singleElement()
                .asString()
                .startsWith(id);
    }

    @Test
    @Tag(Tier.LONG)
    void jbangInstallsTheToolFromTheCatalog() throws Exception {
        guest.bootWith(withJbangFromHere("elb-presence-jbang.yaml"));

        guest.sh("test -s " + EXCLUSION);
        assertStoppingNginxDeregisters();
    }

    @Test
    @Tag(Tier.LONG)
    void aPastedScriptBecomesTheCommandOfACronJob() throws Exception {
        moto.elb.registerInstancesWithLoadBalancer(
                r -> r.loadBalancerName(balancer).instances(i -> i.instanceId(id)));
        guest.write("/usr/local/bin/digest", "#!/bin/sh\ntouch /run/digest\n")
                .bootWith(withJbangFromHere("clustercron-paste.yaml").replace("-s elb web", "-s elb " + balancer));

        guest.sh("chmod 755 /usr/local/bin/digest; sed -i 's/^0 /* /' /etc/cron.d/digest");

        guest.eventually(
                "the job has run", () -> guest.run("test -e /run/digest").exit() == 0);
    }

    @Test
    void debianPackageIsInstalledStartedUpgradedAndPurged() throws IOException {
        guest.write("/etc/default/elb-presence-nginx", "ELB_NAME=" + balancer + "\n")
                .write("/etc/systemd/system/nginx.service.d/restart.conf", "[Service]\nRestart=always\nRestartSec=5s\n")
                .bind(Packed.bundles("elb-presence"), "/packages")
                .boot();
        String deb = "/packages/" + Packed.bundle("elb-presence", ".deb").getFileName();

        guest.sh(INSTALL_NGINX + "; dpkg -i " + deb + "; systemctl enable --now " + UNIT);
        awaitInService();
        guest.sh("head -1 /usr/share/man/man1/elb-presence.1 /usr/share/bash-completion/completions/elb-presence");

        String tool = mainPid(UNIT);
        guest.sh("kill -KILL " + mainPid("nginx"));
        guest.eventually("elb-presence has been restarted", () -> !mainPid(UNIT).matches("0|" + tool));
        awaitInService();
        guest.sh("/var/lib/dpkg/info/elb-presence.prerm upgrade 99");
        assertThat(deregistrations())
                .as("after a repaired crash and an upgrade")
                .isZero();

        assertThat(guest.sh("dpkg --purge elb-presence 2>&1"))
                .containsOnlyOnce("warning: stopped")
                .contains("stopped " + UNIT + ".service", "aws elb register-instances-with-load-balancer");
        assertThat(moto.members(balancer)).isEmpty();
        assertThat(guest.run("dpkg -l | grep elb-presence; find / -xdev -name '*elb-presence*' ! -path '/packages/*'"
                                + " ! -path '/var/log/*' ! -path '/run/*' ! -path '/etc/default/*'"
                                + " ! -path '/var/lib/*elb-presence-nginx*'")
                        .out())
                .isEmpty();
    }

    @Test
    @Tag(Tier.LONG)
    void ansibleInstallsTheBundleAndChangesNothingTwice() throws Exception {
        String play = bootForAnsible("elb-presence");
        // An interrupted play has left this file.
        String command = "/opt/elb-presence-" + ToolRunner.version() + "/bin/elb-presence";
        guest.sh("mkdir -p $(dirname " + command + "); echo half >" + command + "; " + INSTALL_NGINX);

        String serving = mainPid("nginx");

        guest.sh(play + "; test -s " + EXCLUSION);
        guest.sh("cd /usr/local/share; head -1 man/man1/elb-presence.1 bash-completion/completions/elb-presence");

        awaitInService();
        assertThat(mainPid("nginx"))
                .as("the installation does not restart nginx")
                .isEqualTo(serving);
        assertStoppingNginxDeregisters();
        assertThat(guest.sh("systemctl start " + UNIT + "; " + play)).contains("changed=0");

        // With this delay, the unit would still be starting at the end of a play that does not wait.
        guest.sh("mkdir /etc/systemd/system/elb-presence@.service.d; printf '[Service]\\nExecStartPre=/bin/sleep 12\\n'"
                + " >/etc/systemd/system/elb-presence@.service.d/slow.conf");
        assertThat(guest.sh(play + "," + moto.classic() + " --start-at-task 'Write the options' >&2;"
                        + " systemctl is-active " + UNIT))
                .as("an upgrade continues with the next host when this one is in service again")
                .isEqualTo("active\n");

        String server = mainPid("nginx");
        String restart = play.replace("site.yml", "restart.yml");
        assertThat(guest.run(restart + " -e '{\"restart_count_healthy\": \"echo 1\"}'")
                        .out())
                .containsPattern("Require another healthy target.*\nfatal");
        assertThat(mainPid("nginx")).isEqualTo(server);
        assertThat(guest.sh(restart + " >&2; systemctl is-active " + UNIT))
                .as("a restart of nginx continues with the next host when this one is in service again")
                .isEqualTo("active\n");
        assertThat(mainPid("nginx")).isNotEqualTo(server);

        assertTheDeploymentTakesTheHostOutFirst(play.replace("site.yml", "deploy.yml"));
    }

    @Test
    @Tag(Tier.LONG)
    void aWrongSettingStopsThePlayAndTheInstaller() throws Exception {
        String play = bootForAnsible("elb-presence");
        guest.sh(INSTALL_NGINX + "; " + play + "; curl -fsS -o /run/install.sh " + url + "/install.sh");
        awaitInService();

        aRefusedPlayChangesNothing(play);
        theInstallerRefusesOnlyAUsageError();
        aPlayFailsUntilTheUnitIsRepaired(play);

        guest.run(
                "systemctl stop nginx; systemd-run --unit by-hand nginx -g 'daemon off;'; until curl -s 127.0.0.1; do sleep 1; done;"
                        + " systemctl start nginx");
        assertThat(guest.run("elb-presence --check-unit " + UNIT).out())
                .containsPattern("followed service +warning +nginx.service has failed");
        guest.sh("systemctl stop by-hand; systemctl start nginx");
        awaitInService();
    }

    @Test
    @Tag(Tier.LONG)
    void thePlayAcceptsOptionsThatAreCompletedElsewhere() throws Exception {
        String play = bootForAnsible("elb-presence");
        // An image build does not know the load balancer yet.
        guest.sh(INSTALL_NGINX + "; " + play + " -e rollcall_options=LEAVE_ON=none");
        guest.eventually(
                "the unit has failed",
                () -> guest.run("systemctl is-failed " + UNIT).exit() == 0);
        // The image can already have the command, for example for another unit.
        guest.sh("systemctl disable " + UNIT + "; " + play + " -e rollcall_options=LEAVE_ON=none");
        guest.eventually(
                "the unit has failed",
                () -> guest.run("systemctl is-failed " + UNIT).exit() == 0);

        // An earlier task writes a drop-in, and leaves the reload to the role.
        guest.sh("cd /etc/systemd/system; mkdir elb-presence@.service.d; printf '[Service]\\nEnvironment=ELB_NAME="
                + balancer + "\\n' > elb-presence@.service.d/name.conf");
        guest.sh(play + " -e rollcall_options=LEAVE_ON=spot");

        awaitInService();

        // A task after the role names the load balancer.
        String tool = mainPid(UNIT);
        guest.sh("rm -r /etc/systemd/system/elb-presence@.service.d; cp -r /role /later;"
                + " echo '  tasks: [lineinfile: {path: " + SETTINGS + ", line: ELB_NAME=" + balancer
                + "}]' >> /later/site.yml");
        guest.sh(play.replace("/role/", "/later/") + " -e rollcall_options=LEAVE_ON=none");

        assertThat(mainPid(UNIT)).isNotIn("0", tool);
        awaitInService();
    }

    private void aRefusedPlayChangesNothing(String play) {
        // The command and the unit look like those of another version.
        guest.sh("ln -s /opt/elb-presence-" + ToolRunner.version()
                + " /opt/old; ln -sf /opt/old/bin/elb-presence /usr/local/bin;"
                + " echo '# {{ old }}' >> /etc/systemd/system/elb-presence@.service; systemctl daemon-reload");
        String state = "readlink /usr/local/bin/elb-presence; cat " + SETTINGS + "; systemctl cat " + UNIT
                + "; systemctl show -p MainPID,NeedDaemonReload " + UNIT;
        String before = guest.sh(state);
        String wrong =
                play + " -e '{\"rollcall_options\": \"ELB_NAME=" + balancer + "\\nROLLCALL_DRAIN_TIMEOUT=60x\"}'";

        assertFails(wrong, 2, "keeps its old settings", "60x");
        guest.sh(wrong + " --check -e '{\"rollcall_restart\": false}'");

        assertThat(guest.sh(state)).isEqualTo(before);
        assertThat(deregistrations()).isZero();
    }

    private void theInstallerRefusesOnlyAUsageError() {
        String install = "sh /run/install.sh --start nginx --start " + UNIT;
        String tool = mainPid(UNIT);
        guest.sh("printf '\\nOPTIONS=--take-truns\\n' >> " + SETTINGS);

        assertFails(install, 64, "--take-truns", "no unit was started or restarted");
        assertThat(mainPid(UNIT)).isEqualTo(tool);
        assertThat(deregistrations()).isZero();

        // AWS is unreachable for the check and for the next process.
        guest.sh("sed -i 's|^OPTIONS=.*|AWS_ENDPOINT_URL=http://127.0.0.1:1|' " + SETTINGS + "; " + install);
        guest.eventually("the unit has restarted", () -> !mainPid(UNIT).matches("0|" + tool));
    }

    private void aPlayFailsUntilTheUnitIsRepaired(String play) {
        String unchanged = play + " -e rollcall_options= --start-at-task 'Enable the unit'";
        // A unit that waits for AWS has not failed.
        guest.sh(unchanged);

        guest.sh("printf 'ELB_NAME=missing\\nOPTIONS=--startup-patience 0s\\n' > " + SETTINGS
                + "; systemctl kill --signal KILL " + UNIT);
        assertFails(unchanged, 2, UNIT + " has failed");

        guest.sh("echo ROLLCALL_DRAIN_TIMEOUT=60x >> " + SETTINGS);
        guest.eventually(
                "systemd has given up",
                () -> guest.run("systemctl is-failed " + UNIT).exit() == 0);
        assertFails(unchanged, 2, UNIT + " has failed");
        assertFails("elb-presence --check-unit " + UNIT, 64, "unit state");

        guest.sh(play);
        awaitInService();
    }

    private void assertFails(String command, int exit, String... messages) {
        ToolRunner.Run run = guest.run(command);
        assertThat(run.exit()).as("%s", run).isEqualTo(exit);
        assertThat(run.out() + run.err()).contains(messages);
    }

    private void assertTheDeploymentTakesTheHostOutFirst(String play) {
        guest.sh(
                """
                rm -r /etc/systemd/system/elb-presence@.service.d; systemctl daemon-reload
                printf '%s\\n' '- shell: systemctl restart nginx' '- shell: test -e /run/repaired' > /run/release.yml
                """);
        String deploy = play + " -e deploy_tasks=/run/release.yml -e '{\"deploy_count_healthy\": \"echo 2\"}'";
        String server = mainPid("nginx");

        assertThat(guest.run(deploy.replace("echo 2", "echo 1")).out())
                .containsPattern("Require another healthy target.*\nfatal");
        assertThat(moto.members(balancer)).containsExactly(id);

        assertThat(guest.run(deploy).exit()).isNotZero();
        assertThat(mainPid("nginx")).isNotEqualTo(server);
        assertThat(guest.run("systemctl is-active " + UNIT).out()).isEqualTo("inactive\n");
        assertThat(moto.members(balancer)).isEmpty();

        assertThat(guest.sh("touch /run/repaired; " + deploy + " >&2; systemctl is-active " + UNIT))
                .isEqualTo("active\n");
        assertThat(moto.members(balancer)).containsExactly(id);
    }

    @Test
    @Tag(Tier.LONG)
    void ansibleReplacesTheRunningEtcdOfThePackage() throws Exception {
        String play = bootForAnsible("etcd-aws-cluster");
        guest.sh("apt-get update; apt-get install -y etcd-server; systemctl is-active etcd");

        guest.sh(play + " -e rollcall_tool=etcd-aws-cluster -e rollcall_unit=etcd-in-group");

        guest.eventually(
                "etcd-aws-cluster has run",
                () -> guest.run("journalctl -o cat -u etcd-in-group").out().contains("etcd-aws-cluster: "));
    }

    @Test
    @Tag(Tier.LONG)
    void ansibleStartsTheTimerOfAJobAndKeepsAnExistingTimer() throws Exception {
        String play = bootForAnsible("clustercron")
                + " -e rollcall_tool=clustercron -e rollcall_unit=clustercron@report.timer"
                + " -e rollcall_options_file=clustercron-report";

        guest.sh(play);

        guest.awaitActive("clustercron@report.timer");
        assertThat(guest.sh("systemctl cat clustercron@report.service")).contains("/usr/local/bin/clustercron");

        guest.sh("sed -i 's/^OnCalendar=.*/OnCalendar=2199-01-01/' /etc/systemd/system/clustercron@.timer");
        guest.sh(play + " --start-at-task 'Copy the unit'");
        assertThat(guest.sh("systemctl cat clustercron@report.timer")).contains("OnCalendar=2199-01-01");
    }

    @Test
    @Tag(Tier.LONG)
    void aUsageErrorInOneJobRestoresAllJobsAndEachToolThatAwaitsARestart() throws Exception {
        guest.write(
                "/jobs.yml",
                """
                - hosts: all
                  tasks:
                    - include_role: {name: /role/roles/rollcall}
                      vars:
                        rollcall_tool: elb-presence
                        rollcall_unit: elb-presence@nginx
                        rollcall_options_file: elb-presence-nginx
                        rollcall_options: |
                          ELB_NAME={{ balancer }}
                          ROLLCALL_DRAIN_TIMEOUT={{ b }}
                    - include_role: {name: /role/roles/rollcall}
                      loop: [a, b]
                      loop_control: {loop_var: job}
                      vars:
                        rollcall_tool: clustercron
                        rollcall_unit: "clustercron@{{ job }}.timer"
                        rollcall_options_file: "clustercron-{{ job }}"
                        rollcall_options: |
                          CLUSTERCRON_FLEET=elb web
                          CLUSTERCRON_COMMAND=/bin/true
                          CLUSTERCRON_OPTIONS=--timeout {{ lookup('vars', job) }}
                """);
        String play = bootForAnsible("clustercron", "elb-presence")
                .replace("/role/site.yml", "/jobs.yml")
                .replace(" -e rollcall_options=ELB_NAME=", " -e balancer=");
        guest.sh(INSTALL_NGINX);
        guest.sh(play + " -e a=1m -e b=1m");
        awaitInService();
        String before = guest.sh("cat /etc/default/clustercron-[ab]");

        assertFails(play + " -e a=5x -e b=2m", 2, "keeps its old settings", "5x");

        assertThat(guest.sh("cat /etc/default/clustercron-[ab]")).isEqualTo(before);
        // Otherwise the next play would find no change, and would never restart this unit.
        assertThat(guest.sh("cat " + SETTINGS)).contains("ROLLCALL_DRAIN_TIMEOUT=1m");

        // The play starts a stopped unit before the check, so its new options are already in use.
        guest.sh("systemctl stop " + UNIT);
        assertFails(play + " -e a=5x -e b=2m", 2, "keeps its old settings", "5x");
        assertThat(guest.sh("cat " + SETTINGS)).contains("ROLLCALL_DRAIN_TIMEOUT=2m");
    }

    /** Boots the guest with Ansible, and returns the command that runs the example's play. */
    private String bootForAnsible(String... tools) throws Exception {
        assumeTrue(Files.isDirectory(Servers.unpacked("ansible-core")), "no Ansible: run tests/servers ansible-core");
        publish(tools);
        guest.bind(Servers.unpacked("ansible-core").resolve("usr"), "/ansible")
                .bind(Servers.unpacked("python3-packaging").resolve("usr"), "/packaging")
                .bind(ToolRunner.root().resolve("examples/ansible"), "/role")
                .boot();
        return String.join(
                " ",
                List.of(
                        "export LC_ALL=C.UTF-8 ANSIBLE_NOCOLOR=1",
                        // Python cannot write bytecode beside Ansible's files, and would compile them for each task.
                        "PYTHONPYCACHEPREFIX=/var/cache/pyc ANSIBLE_PIPELINING=1",
                        "PYTHONPATH=/ansible/lib/python3/dist-packages:/packaging/lib/python3/dist-packages;",
                        "python3 /ansible/bin/ansible-playbook -c local -i localhost, /role/site.yml",
                        "-e ansible_python_interpreter=/usr/bin/python3 -e rollcall_url=" + url,
                        "-e rollcall_version=" + ToolRunner.version() + " -e rollcall_options=ELB_NAME=" + balancer));
    }
}
