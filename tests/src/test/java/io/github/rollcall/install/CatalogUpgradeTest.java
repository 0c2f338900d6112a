package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.compatibility.PreviousRelease;
import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import io.github.rollcall.harness.WebFolder;
import io.github.rollcall.tests.Packed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Installs the last release from a catalog with plain JBang, upgrades it after a new publication, and rolls it back. */
@Tag(Tier.LONG)
class CatalogUpgradeTest {
    private static final String LAST = PreviousRelease.VERSION;

    @TempDir
    private Path folder;

    @Test
    void aCommandFromACatalogIsUpgradedAndRolledBack() throws Exception {
        ToolRunner.built();
        PreviousRelease.library();
        Path home = Files.createDirectories(folder.resolve("home"));
        Servers.linkRepositoryWithout("io/github/rollcall", home.resolve("repository"));
        Programs.write(
                Files.createDirectory(home.resolve("bin")).resolve("jbang"),
                Packed.jbang(
                        System.getProperty("java.home") + "/bin/java",
                        ToolRunner.jbangsOwnJars().toString()));
        Path site = folder.resolve("site");
        try (WebFolder web = new WebFolder(site)) {
            String url = web.url().toString();
            String catalog = url + "/jbang-catalog.json";
            publish(PreviousRelease.export(folder.resolve("release")), site, url);
            type("jbang trust add " + url + "/");
            assertThat(install("jbang install@CATALOG --from CATALOG TOOL", catalog))
                    .startsWith("clustercron " + LAST + ",");

            publish(ToolRunner.root(), site, url);

            assertThat(install(commandOfTheManual(), catalog)).startsWith("clustercron " + ToolRunner.version() + ",");
            assertThat(install(commandOfTheManual(), url + "/releases/" + LAST + "/jbang-catalog.json"))
                    .startsWith("clustercron " + LAST + ",");

            String current = url + "/releases/" + ToolRunner.version() + "/jbang-catalog.json";
            assertThat(install("jbang install@CATALOG TOOL", current))
                    .startsWith("clustercron " + ToolRunner.version() + ",");
            String installer = "install@" + url + "/releases/" + LAST + "/jbang-catalog.json";
            assertThat(install("rm -r usr; jbang " + installer + " --from CATALOG TOOL", catalog))
                    .startsWith("clustercron " + ToolRunner.version() + ",");
        }
    }

    private static void publish(Path checkout, Path site, String url) throws IOException, InterruptedException {
        new Publisher(checkout, Servers.repository(), (missing, to) -> {}).publish(site, url);
    }

    private static String commandOfTheManual() throws IOException {
        return Files.readString(ToolRunner.root().resolve("docs/install-reference.md"))
                .replaceFirst("(?s).*```sh\n(jbang .*?)\n```.*", "$1")
                .replace("--systemd elb-presence", "TOOL")
                .replace("elb-presence", "clustercron");
    }

    /** Runs a command that installs clustercron, and returns the installed version. */
    private String install(String command, String catalog) {
        type(command.replace("CATALOG", catalog).replace("TOOL", "--to \"$HOME/usr/bin\" clustercron"));
        return type("\"$HOME/usr/bin/clustercron\" --version");
    }

    private String type(String command) {
        Path home = folder.resolve("home");
        Run run = ToolRunner.command("sh", "-ec", command)
                .env("HOME", home.toString())
                .env("PATH", home.resolve("bin") + ":/usr/bin:/bin")
                .env("JBANG_DIR", home.resolve(".jbang").toString())
                .env("JBANG_REPO", home.resolve("repository").toString())
                .env("JBANG_NO_VERSION_CHECK", "true")
                .start(home, "");
        assertThat(run.exit(ToolRunner.LONG_PATIENCE)).as("%s", run).isZero();
        return run.out();
    }
}
