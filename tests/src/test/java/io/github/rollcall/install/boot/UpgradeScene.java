package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.compatibility.PreviousRelease;
import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import io.github.rollcall.install.GitHubStandIn;
import io.github.rollcall.install.Maintainer;
import io.github.rollcall.install.Publisher;
import io.github.rollcall.tests.Packed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A reader of the upgrade guide, who starts with the last release's own bundles or packages. */
abstract class UpgradeScene extends GuideScene {
    static final String LAST = PreviousRelease.VERSION;

    private static final Map<String, String> SCRIPTS =
            Map.of("elb-presence", "ElbPresence", "etcd-presence", "EtcdPresence", "lbmanager", "LbManager");
    private static final Map<String, Path> LAST_BUNDLES = new HashMap<>();

    /** Publishes the last release of elb-presence, and returns its checkout. */
    Path publishTheLastRelease() throws Exception {
        return publishTheLastRelease(List.of("elb-presence"));
    }

    Path publishTheLastRelease(List<String> tools) throws Exception {
        PreviousRelease.library();
        Path checkout = PreviousRelease.export(folder.resolve("release"));
        for (String tool : tools) {
            Run copy = ToolRunner.command(
                            "cp",
                            "-rT",
                            bundlesOf(checkout, tool).toString(),
                            Files.createDirectories(site) + "/bundles")
                    .run();
            assertThat(copy.exit()).as("%s", copy).isZero();
        }
        new Publisher(checkout, Servers.repository(), (missing, to) -> {}).publish(site, url.toString());
        return checkout;
    }

    /** Adds this version's package to its release. */
    void releaseThePackage() throws IOException {
        Path deb = Packed.bundle("elb-presence", ".deb");
        Files.copy(deb, github.release(Maintainer.TAG).resolve(deb.getFileName()));
    }

    /** Provides the last release with its own bundles and user data. */
    void provideTheLastReleaseOnGitHub(Path checkout) throws IOException {
        Path files = Files.createDirectory(github.release("v" + LAST));
        Run copy = ToolRunner.command("sh", "-ec", "cp \"$0\"/*[-_]$1[-_]* \"$2\"")
                .args(site.resolve("bundles").toString(), LAST, files.toString())
                .run();
        assertThat(copy.exit()).as("%s", copy).isZero();
        String address = "https://github.com/" + GitHubStandIn.REPOSITORY + "/releases/download/v" + LAST;
        new Publisher(checkout, Servers.repository(), (missing, to) -> {}).completeRelease(files, address, address);
    }

    /** Builds the bundle and the package once for all tests. */
    private static synchronized Path bundlesOf(Path checkout, String tool) throws IOException {
        if (!LAST_BUNDLES.containsKey(tool)) {
            Path bundles = Files.createTempDirectory("rollcall-last-bundles");
            Runtime.getRuntime().addShutdownHook(new Thread(() -> Servers.delete(bundles)));
            addBundle(checkout, tool, bundles);
            LAST_BUNDLES.put(tool, bundles);
        }
        return LAST_BUNDLES.get(tool);
    }

    /** The release's own ./jbang would build its library again, so this one is used in its place. */
    private static void addBundle(Path checkout, String tool, Path bundles) throws IOException {
        String jbang = ToolRunner.root().resolve("jbang").toString();
        Programs.write(
                checkout.resolve("jbang"),
                "#!/bin/sh\nexec '%s' --quiet \"$2\" ${4:+tools} '%s/scripts/%s.java'\n"
                        .formatted(jbang, checkout, SCRIPTS.get(tool)));
        Run run = ToolRunner.command(jbang, checkout + "/scripts/Install.java", "--from", checkout.toString())
                .args("--bundle", bundles.toString(), "--deb", tool)
                .start();
        assertThat(run.exit(ToolRunner.LONG_PATIENCE)).as("%s", run).isZero();
    }

    static String mainPid(Guest guest) {
        guest.awaitActive(WebScene.UNIT);
        return guest.sh("systemctl show --value -p MainPID " + WebScene.UNIT).strip();
    }

    static String commandLine(Guest guest) {
        return guest.sh("xargs -0 < /proc/" + mainPid(guest) + "/cmdline");
    }

    static void assertRuns(Guest guest, String version) {
        assertThat(commandLine(guest)).contains("/opt/elb-presence-" + version + "/");
    }
}
