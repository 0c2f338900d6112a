package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import io.github.rollcall.install.internal.catalog.EarlierReleases;
import io.github.rollcall.install.internal.catalog.EarlierReleases.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Boots the last release's own recipe and bundle from a publication of this version, and then upgrades the instance. */
@Tag(Tier.LONG)
class UpgradeBootTest extends WebScene {
    private static String fileOf(Release release, String path) {
        Run show = ToolRunner.command("git", "-C", ToolRunner.root().toString(), "show", release.commit() + ":" + path)
                .run();
        assumeTrue(show.exit() == 0, "this copy has no git history");
        return show.out();
    }

    private void addBundleOf(Release release) throws IOException {
        Path checkout = Files.createDirectory(folder.resolve("release"));
        for (String file : List.of("jbang-catalog.json", "scripts/Install.java", "scripts/ElbPresence.java")) {
            Files.writeString(checkout.resolve(Path.of(file).getFileName()), fileOf(release, file));
        }
        String jbang = ToolRunner.root().resolve("jbang").toString();
        Programs.write(
                checkout.resolve("jbang"),
                "#!/bin/sh\nexec '%s' --quiet \"$2\" ${4:+tools} '%s/ElbPresence.java'\n".formatted(jbang, checkout));
        Run run = ToolRunner.command(jbang, checkout + "/Install.java", "--from", checkout.toString())
                .args("--bundle", site + "/bundles", "elb-presence")
                .start();
        assertThat(run.exit(ToolRunner.LONG_PATIENCE)).as("%s", run).isZero();
    }

    @Test
    void theInstallerUpgradesTheLastReleaseWithoutARestart() throws Exception {
        List<Release> releases = new EarlierReleases(ToolRunner.root()).list();
        Release last = releases.get(releases.size() - 1);
        addBundleOf(last);
        publish("elb-presence");
        guest.bootWith(fileOf(last, "examples/cloud-init/elb-presence.yaml")
                .replace("https://rollcall.example.com", url.toString())
                .replace("VERSION", last.version())
                .replace("ELB_NAME=web", "ELB_NAME=" + balancer));
        awaitInService();
        String daemon = mainPid(UNIT);
        assertThat(guest.sh("elb-presence --version")).startsWith("elb-presence " + last.version());

        guest.sh("curl -fsSO " + url + "/install.sh; sh install.sh elb-presence; sh install.sh elb-presence");

        assertThat(guest.sh("elb-presence --version")).startsWith("elb-presence " + ToolRunner.version());
        assertThat(guest.sh("test -s " + EXCLUSION + "; systemctl cat " + UNIT)).contains("LEAVE_ON");
        assertThat(mainPid(UNIT)).isEqualTo(daemon);
        assertThat(deregistrations()).isZero();

        guest.sh("echo LEAVE_ON=spot >>/etc/default/elb-presence-nginx; systemctl restart " + UNIT);
        assertThat(guest.sh("tr '\\0' ' ' </proc/" + mainPid(UNIT) + "/cmdline"))
                .contains("/opt/elb-presence-" + ToolRunner.version() + "/", "--leave-on spot ");
        guest.powerOff().boot();
        assertStoppingNginxDeregisters();
    }
}
