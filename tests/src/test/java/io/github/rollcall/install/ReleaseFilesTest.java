package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import io.github.rollcall.install.internal.MavenArtifact;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the files that a release is made from. */
class ReleaseFilesTest {
    private static final Path ROOT = ToolRunner.root();

    @Test
    void theWorkflowsPassActionlint() {
        Path actionlint = Servers.cache().resolve("conda/actionlint/bin/actionlint");
        assumeTrue(Files.isExecutable(actionlint), "no actionlint: run tests/servers actionlint");

        Run run = ToolRunner.command(actionlint.toString())
                .args(".github/workflows/release.yml", ".github/workflows/test.yml", ".github/workflows/weekly.yml")
                .env("PATH", actionlint.getParent() + ":" + System.getenv("PATH"))
                .start(ROOT, "");

        assertThat(run.exit()).as("%s", run).isZero();
    }

    @Test
    void theScheduleHasItsOwnWorkflow() {
        Path workflows = ROOT.resolve(".github/workflows");

        assertThat(workflows.resolve("test.yml")).content().doesNotContain("schedule:");
        assertThat(workflows.resolve("weekly.yml"))
                .content()
                .contains("schedule:", "uses: ./.github/workflows/test.yml");
    }

    @Test
    void everyJobThatMayPublishWaitsForTheTests() throws IOException {
        String workflow = Files.readString(ROOT.resolve(".github/workflows/release.yml"));

        assertThat(workflow).contains("\n  tests:\n    uses: ./.github/workflows/test.yml\n");
        assertThat(workflow.split("\n(?=  \\w+:\n)", -1))
                .filteredOn(job -> job.contains(": write"))
                .isNotEmpty()
                .allSatisfy(job -> assertThat(job).contains("needs: [tests, ").doesNotContain("\n    if:"));
    }

    /** The column "state" has the files of the release before the run. Somebody may have created the release on the web page. */
    @ParameterizedTest
    @CsvSource({
        "'', touch immutable, new",
        "'.draft bundle SHA256SUMS', touch immutable, new",
        "bundle, true, new",
        "'bundle SHA256SUMS', true, old"
    })
    void aReleaseIsPublishedWithAllFilesAndNeverChangedAfterwards(
            String state, String setting, String expected, @TempDir Path folder) throws IOException {
        String path = GitHubStandIn.installGh(folder);
        Path release = folder.resolve("releases").resolve(Maintainer.TAG);
        GitScene.sh(
                folder.resolve("releases"),
                "%s; for file in %s; do mkdir -p %3$s; echo old > %3$s/$file; done".formatted(setting, state, release));
        GitScene.sh(
                folder,
                "git init -q; git remote add origin .; cp '%s/pom.xml' .; mkdir dist; echo new | tee dist/bundle dist/SHA256SUMS"
                        .formatted(ROOT));
        Programs.write(folder.resolve("jbang"), "#!/bin/sh\n");

        Run run = Maintainer.step(ROOT, "publish", path).start(folder, "");

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(Folders.list(release))
                .hasSize(2)
                .allSatisfy(file -> assertThat(file).hasContent(expected));
    }

    @Test
    void aTagOfAnotherVersionIsRefused(@TempDir Path folder) throws IOException {
        Files.copy(ROOT.resolve("pom.xml"), folder.resolve("pom.xml"));

        Run run = Maintainer.step(ROOT, "bundles", "/usr/bin:/bin")
                .env("GITHUB_REF_NAME", "v0.0.1")
                .start(folder, "");

        assertThat(run.exit()).isEqualTo(1);
        assertThat(run.out()).contains("The tag is v0.0.1, but pom.xml has the version " + ToolRunner.version());
    }

    @Test
    void theLicenceForBundlesIsTheProjectsLicence() throws IOException {
        assertThat(Folders.resource("LICENSE")).isEqualTo(Files.readString(ROOT.resolve("LICENSE")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"ClusterCron", "ElbPresence", "EtcdAwsCluster", "EtcdPresence", "LbManager", "RollcallCommand"})
    void everyLibraryOfAToolHasAKnownLicence(String script) throws IOException {
        List<Path> jars = ToolRunner.classPath(script);
        List<MavenArtifact> libraries = new ArrayList<>();
        for (Path jar : jars) {
            MavenArtifact.of(jar).ifPresent(libraries::add);
        }

        assertThat(libraries).as("all jars except the script's").hasSize(jars.size() - 1);
        assertThat(libraries)
                .filteredOn(library -> library.licences().isEmpty())
                .isEmpty();
    }
}
