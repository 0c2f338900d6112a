package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.install.boot.Fleet.Instance;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Follows the guide for deployments on the hosts of the web guide. {@link EtcdClusterGuideTest} runs the block for etcd. */
class DeployGuideTest extends WebGroupScene {
    private static final String RELEASE = "--parallel 25%";

    /** The host cannot serve for a while, and the restart of nginx must not register it. */
    private static String deployScript(String installation) {
        return """
                #!/bin/sh -e
                systemctl stop nginx
                sleep 2
                %s
                systemctl restart nginx
                systemctl start elb-presence@nginx
                systemctl show --value -p StatusText elb-presence@nginx | grep cordoned
                """.formatted(installation);
    }

    private static final String PLAYBOOK = """
            - hosts: web
              become: true
              gather_facts: false
              tasks:
                - command: /home/admin/deploy
            """;

    private List<Instance> instances;

    @Test
    void releasesAndRebootsLoseNoRequest() throws Exception {
        Ansible.DEBIAN.assumeFetched();
        instances = startServing("web-group.md");
        attachTheTargetGroup();
        grantThePolicy();
        installAndCheck(instances);
        provideRollcall(workstation.bin(), workstation.aws());
        SshAccess ssh = new SshAccess(fleet, workstation, instances);
        guide = withShortDrains();
        List<Integer> statuses = sendRequests();

        aFailedReleaseStopsAtItsHost();
        roll("first", RELEASE);
        ssh.whileRebooting(() -> guide.run(workstation, "-- ./reboot.sh"));
        provideThePlaybook();
        roll("second", "./playbook.sh");
        ssh.useSessionManager(guide.block("ProxyCommand").text());
        roll("third", "ssh {} sudo");

        System.out.println(statuses.size() + " requests");
        assertThat(List.copyOf(statuses)).containsOnly(200);
        anOutageIsRepaired();
        guide.block("asg/etcd");
        guide.assertFollowed();
    }

    /** The requests are short, and each roll would otherwise wait a minute for its drains. */
    private Guide withShortDrains() throws IOException {
        return guide("deploy.md").with("--drain 30s", "--drain 5s");
    }

    private void aFailedReleaseStopsAtItsHost() throws IOException {
        provideTheScript("touch /run/deployed; false");

        withShortDrains().run(workstation, RELEASE, 75);

        List<Instance> untouched = instances.stream()
                .filter(instance ->
                        instance.guest().run("test -e /run/deployed").exit() != 0)
                .toList();
        assertThat(untouched).hasSize(1);
        assertThat(fleet.balancer().registered())
                .containsExactly(untouched.getFirst().id() + ":80");
    }

    /** nginx keeps running, but responds with an error. A host passes its health checks again when it has the fix. */
    private void anOutageIsRepaired() {
        instances.forEach(instance -> instance.guest().sh("rm /var/www/html/*"));
        fleet.balancer().failHealthChecksOf(id -> !serves(id));
        assertThat(status()).isNotEqualTo(200);

        roll("fixed", "--accept-outage");

        assertThat(status()).isEqualTo(200);
    }

    private boolean serves(String id) {
        return instances.stream()
                .filter(instance -> instance.id().equals(id))
                .anyMatch(instance -> instance.guest().run("curl -fs localhost").exit() == 0);
    }

    /** Runs a block of the guide, after which every host must serve this page. */
    private void roll(String page, String block) {
        provideTheScript("echo " + page + " >/var/www/html/index.html");

        guide.run(workstation, block);

        assertThat(instances)
                .extracting(instance -> instance.guest().sh("curl -fsS localhost"))
                .containsOnly(page + "\n");
        assertThat(fleet.balancer().registered()).hasSize(2);
    }

    private void provideTheScript(String installation) {
        for (Instance instance : instances) {
            instance.guest().sh("cd /home/admin; echo '" + deployScript(installation) + "' >deploy; chmod +x deploy");
        }
    }

    private void provideThePlaybook() throws IOException {
        Ansible.DEBIAN.providePlaybookCommand(workstation.folder());
        Files.writeString(workstation.folder().resolve("site.yml"), PLAYBOOK);
        Files.writeString(
                workstation.folder().resolve("inventory"),
                "[web]\n%s\n%s\n"
                        .formatted(
                                instances.get(0).guest().address(),
                                instances.get(1).guest().address()));
    }
}
