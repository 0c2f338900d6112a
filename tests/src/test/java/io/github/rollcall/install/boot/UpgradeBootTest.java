package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.install.GitHubStandIn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Boots the last release's own recipe, bundle and package, and then follows the guide for an upgrade and a rollback. */
class UpgradeBootTest extends UpgradeScene {
    /** Leaves 4 MiB free in a small /run. systemd needs 16 MiB for a reload. */
    private static final String FILL_RUN = "mount -o remount,size=64m /run;"
            + " fallocate -l $(($(df --output=avail -k /run | tail -1) - 4096))K /run/filler";

    @Test
    void theLastReleaseIsUpgradedAndRolledBack() throws Exception {
        open("upgrade.md", "web", guest -> {});
        Fleet.Instance instance = installTheLastRelease();
        Guest guest = instance.guest();
        String daemon = mainPid(guest);
        String units = guest.sh("cat /etc/systemd/system/elb-presence@.service");
        assertRuns(guest, LAST);
        guide.with("OLD_VERSION", LAST).with("NEW_VERSION", ToolRunner.version());

        guide.run(guest, "sh /run/new.sh");
        guide.run(guest, "--check-unit");
        assertThat(mainPid(guest)).isEqualTo(daemon);
        assertThat(aws.calls("DeregisterTargets")).isZero();
        guide.run(guest, "systemctl restart");
        assertRuns(guest, ToolRunner.version());
        guest.sh("test -s " + WebScene.EXCLUSION);

        assertThat(guide.run(guest, "sh /run/old.sh")).contains("\nelb-presence " + LAST);
        assertRuns(guest, LAST);
        assertThat(guest.sh("cat /etc/systemd/system/elb-presence@.service")).isEqualTo(units);

        replaceTheBundleWithThePackage(guest);
        followTheStepsForPackages(guest);

        guide.run(workstation, "create-launch-template-version");
        fleet.terminate(List.of(instance.id()));
        assertRuns(fleet.instances().get(0).guest(), ToolRunner.version());
        guide.assertFollowed();
    }

    /** Turns the instance into a host that has only the last release's Debian package. */
    private static void replaceTheBundleWithThePackage(Guest guest) {
        guest.sh("""
                systemctl disable --now elb-presence@nginx
                rm -r /opt/elb-presence-* /usr/local/bin/elb-presence /usr/local/libexec/rollcall /etc/needrestart/conf.d/rollcall-*
                rm -r /etc/systemd/system/elb-presence@* /etc/systemd/system/server-with-presence.service
                printf 'TARGET_GROUP=web\\nOPTIONS=--soft-drain\\n' > /etc/default/elb-presence-nginx
                curl -fsSL -o /root/first.deb https://github.com/%s/releases/download/v%s/elb-presence_%s_%s.deb
                dpkg -i /root/first.deb
                systemctl enable --now elb-presence@nginx
                """.formatted(GitHubStandIn.REPOSITORY, LAST, LAST, "$(dpkg --print-architecture)"));
    }

    private void followTheStepsForPackages(Guest guest) throws IOException {
        releaseThePackage();
        String daemon = mainPid(guest);

        // systemd refuses to reload while /run is almost full.
        guest.sh(FILL_RUN + "; ! systemctl daemon-reload");
        assertThat(guide.run(guest, "$dir/new.deb")).contains("warning: systemd did not reload");
        assertThat(guest.sh("dpkg --audit")).isEmpty();
        guest.sh("rm /run/filler");
        guide.run(guest, "dpkg --configure");
        guide.run(guest, "--check-unit");
        assertThat(mainPid(guest)).isEqualTo(daemon);
        guest.sh("systemctl restart " + WebScene.UNIT);
        assertThat(commandLine(guest))
                .contains("/usr/lib/rollcall/", "/rollcall-elb-presence-" + ToolRunner.version() + ".jar");

        assertThat(guide.run(guest, "$dir/old.deb")).contains("\nelb-presence " + LAST);
        assertThat(guest.sh("find /run /tmp /var/tmp -name '*.deb'")).isEmpty();
        assertThat(commandLine(guest)).contains("/rollcall-elb-presence-" + LAST + ".jar");
        assertThat(fleet.balancer().registered()).hasSize(1);
    }

    /** Boots the last release's own user data from a publication, as a launch template that was never changed does. */
    private Fleet.Instance installTheLastRelease() throws Exception {
        Path checkout = publishTheLastRelease();
        String userData = userData("elb-presence.yaml");
        Files.writeString(workstation.folder().resolve("user-data.yaml"), userData);
        // This version is published to the same folder before the instance boots.
        publish("elb-presence");
        provideTheLastReleaseOnGitHub(checkout);
        release("elb-presence");

        guide("fleet.md").run(workstation, "put-role-policy");
        launchWithOwnUserData();
        Fleet.Instance instance = fleet.instances().get(0);
        Files.copy(
                github.release("v" + LAST).resolve("elb-presence.yaml"),
                workstation.folder().resolve("user-data.yaml"),
                StandardCopyOption.REPLACE_EXISTING);
        return instance;
    }
}
