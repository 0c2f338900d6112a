package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.install.ManualBlocks;
import io.github.rollcall.tests.Packed;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;

/** Installs a tool on a guest with the Debian package, the installer or JBang. */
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
        guest.write("/jdk.status", """

                Package: openjdk-25-jdk-headless
                Status: install ok installed
                Architecture: all
                Version: 25
                Maintainer: unknown
                Description: the JDK of the tests
                """);

        guest.bootWith(ManualBlocks.block("docs/publishing.md", "#cloud-config")
                        .replace("https://sh.jbang.dev", url + "/jbang.sh")
                        .replaceFirst("blob/catalog/(\\S+)", "$1/jbang-catalog.json")
                        .replace("https://github.com/OWNER/REPO/", url + "/")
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
    void aBundleAndTheScriptsOfACheckoutAreInstalledByHand() throws IOException {
        guest.write(SETTINGS, "ELB_NAME=" + balancer + "\n")
                .bind(Packed.bundles("elb-presence"), "/packages")
                .bind(ToolRunner.root().resolve("lib"), "/checkout/lib")
                .boot();
        String page = "docs/install-reference.md";

        guest.sh("cd /packages; "
                + ManualBlocks.block(page, "tar -xzf")
                        .replace("VERSION", ToolRunner.version())
                        .replace("amd64", "$(dpkg --print-architecture)"));
        guest.sh(INSTALL_NGINX + "; systemctl enable --now " + UNIT);
        awaitInService();

        guest.sh("rm -r /usr/local/libexec/rollcall; cd /checkout; "
                + ManualBlocks.block(page, "install -D -t /usr/local/libexec/rollcall/TOOL")
                        .replace("TOOL", "elb-presence"));
        guest.sh("systemctl restart " + UNIT);
        assertStoppingNginxDeregisters();
    }

    @Test
    @Tag(Tier.LONG)
    void aWrongSettingStopsTheInstaller() throws Exception {
        publish("elb-presence");
        guest.write(SETTINGS, "ELB_NAME=" + balancer + "\n").boot();
        guest.sh(INSTALL_NGINX + "; curl -fsS -o /run/install.sh " + url + "/install.sh");
        guest.sh("sh /run/install.sh elb-presence --start " + UNIT);
        awaitInService();

        theInstallerRefusesOnlyALastingMistake();
        guest.sh("sed -i /^AWS_ENDPOINT_URL=/d " + SETTINGS + "; systemctl restart " + UNIT);

        guest.run(
                "systemctl stop nginx; systemd-run --unit by-hand nginx -g 'daemon off;'; until curl -s 127.0.0.1; do sleep 1; done;"
                        + " systemctl start nginx");
        assertThat(guest.run("elb-presence --check-unit " + UNIT).out())
                .containsPattern("followed service +warning +nginx.service has failed");
        guest.sh("systemctl stop by-hand; systemctl start nginx");
        awaitInService();
    }

    private void theInstallerRefusesOnlyALastingMistake() {
        String install = "sh /run/install.sh --start nginx --start " + UNIT;
        String tool = mainPid(UNIT);
        guest.sh("printf '\\nOPTIONS=--take-truns\\n' >> " + SETTINGS);

        assertFails(install, 64, "--take-truns", "no unit was started or restarted");
        guest.sh("sed -i 's|^OPTIONS=.*|OPTIONS=--elb missing --aws-timeout 20s|' " + SETTINGS);
        assertFails("sh /run/install.sh --start nginx", 78, "missing", "no unit was started or restarted");
        assertThat(mainPid(UNIT)).isEqualTo(tool);
        assertThat(deregistrations()).isZero();

        // AWS is unreachable for the check and for the next process.
        guest.sh("sed -i 's|^OPTIONS=.*|AWS_ENDPOINT_URL=http://127.0.0.1:1|' " + SETTINGS + "; " + install);
        guest.eventually("the unit has restarted", () -> !mainPid(UNIT).matches("0|" + tool));
    }

    private void assertFails(String command, int exit, String... messages) {
        ToolRunner.Run run = guest.run(command);
        assertThat(run.exit()).as("%s", run).isEqualTo(exit);
        assertThat(run.out() + run.err()).contains(messages);
    }
}
