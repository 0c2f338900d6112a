package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import io.github.rollcall.install.internal.bundle.MavenArtifact;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the files that a release is made from. */
class ReleaseFilesTest {
    private static final Path ROOT = ToolRunner.root();

    @Test
    void theReleaseWorkflowPassesActionlint() {
        Path actionlint = Servers.cache().resolve("conda/actionlint/bin/actionlint");
        assumeTrue(Files.isExecutable(actionlint), "no actionlint: run tests/servers actionlint");

        Run run = ToolRunner.command(actionlint.toString(), ".github/workflows/release.yml")
                .env("PATH", actionlint.getParent() + ":" + System.getenv("PATH"))
                .start(ROOT, "");

        assertThat(run.exit()).as("%s", run).isZero();
    }

    @Test
    void theLicenceForBundlesIsTheProjectsLicence() throws IOException {
        assertThat(Folders.resource("LICENSE")).isEqualTo(Files.readString(ROOT.resolve("LICENSE")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"ClusterCron", "ElbPresence", "EtcdAwsCluster", "EtcdPresence", "LbManager"})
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
