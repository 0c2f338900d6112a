package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.compatibility.Release;
import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import io.github.rollcall.install.Publisher;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Boots the last release's own recipe and bundle, and then follows the guide for an upgrade and a rollback. */
class UpgradeBootTest extends GuideScene {
    private static final Release LAST = Release.newest();

    @Test
    void theLastReleaseIsUpgradedAndRolledBack() throws Exception {
        open("upgrade.md", "web", guest -> {});
        Fleet.Instance instance = installTheLastRelease();
        Guest guest = instance.guest();
        String daemon = mainPid(guest);
        String units = guest.sh("cat /etc/systemd/system/elb-presence@.service");
        assertRuns(guest, LAST.toString());
        provideBundles();

        List<String> digests = guide.run(workstation, "./jbang publish")
                .lines()
                .filter(line -> line.endsWith("  site/install.sh"))
                .map(line -> line.substring(0, 64))
                .toList();
        assertThat(digests).hasSize(2).doesNotHaveDuplicates();
        guide.with("OLD_DIGEST", digests.get(0)).with("NEW_DIGEST", digests.get(1));
        guide.run(guest, "sh /run/new.sh");
        guide.run(guest, "--check-unit");
        assertThat(mainPid(guest)).isEqualTo(daemon);
        assertThat(aws.calls("DeregisterTargets")).isZero();
        guide.run(guest, "systemctl restart");
        assertRuns(guest, ToolRunner.version());
        guest.sh("test -s " + WebScene.EXCLUSION);

        assertThat(guide.run(guest, "sh /run/old.sh")).contains("\nelb-presence " + LAST);
        assertRuns(guest, LAST.toString());
        assertThat(guest.sh("cat /etc/systemd/system/elb-presence@.service")).isEqualTo(units);

        guide.run(workstation, "create-launch-template-version");
        fleet.terminate(List.of(instance.id()));
        assertRuns(fleet.instances().get(0).guest(), ToolRunner.version());
        guide.assertFollowed();
    }

    /** Follows the guide from a checkout to a fleet, with a publication of the last release. */
    private Fleet.Instance installTheLastRelease() throws Exception {
        Path published = workstation.folder().resolve("site");
        Path checkout = LAST.export(folder.resolve("release"));
        addBundle(checkout, published.resolve("bundles"));
        new Publisher(checkout, Servers.repository(), (missing, to) -> {}).publish(published, bucketUrl + "/rollcall");

        Guide before = new Guide("fleet.md").with("BUCKET", BUCKET);
        // The first of the two blocks with this command also publishes.
        before.block("./jbang publish");
        before.run(workstation, "aws s3 sync");
        before.save(workstation, "aws:SourceVpc", "bucket.json");
        before.run(workstation, "put-bucket-policy");
        before.run(workstation, "put-role-policy");
        before.run(workstation, "create-launch-template-version");
        return fleet.instances().get(0);
    }

    /** The release's own ./jbang would build its library again, so this one is used in its place. */
    private static void addBundle(Path checkout, Path bundles) throws IOException {
        String jbang = ToolRunner.root().resolve("jbang").toString();
        Programs.write(
                checkout.resolve("jbang"),
                "#!/bin/sh\nexec '%s' --quiet \"$2\" ${4:+tools} '%s/scripts/ElbPresence.java'\n"
                        .formatted(jbang, checkout));
        Run run = ToolRunner.command(jbang, checkout + "/scripts/Install.java", "--from", checkout.toString())
                .args("--bundle", bundles.toString(), "elb-presence")
                .start();
        assertThat(run.exit(ToolRunner.LONG_PATIENCE)).as("%s", run).isZero();
    }

    private static String mainPid(Guest guest) {
        guest.awaitActive(WebScene.UNIT);
        return guest.sh("systemctl show --value -p MainPID " + WebScene.UNIT).strip();
    }

    private static void assertRuns(Guest guest, String version) {
        assertThat(guest.sh("cat /proc/" + mainPid(guest) + "/cmdline")).contains("/opt/elb-presence-" + version + "/");
    }
}
