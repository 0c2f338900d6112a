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
                .args(".github/workflows/release.yml", ".github/workflows/test.yml")
                .env("PATH", actionlint.getParent() + ":" + System.getenv("PATH"))
                .start(ROOT, "");

        assertThat(run.exit()).as("%s", run).isZero();
    }

    /** The stand-in for {@code gh} keeps the release's state in a file, and refuses files for a published release. */
    @ParameterizedTest
    @CsvSource({"'', new", "draft, new", "published, ''"})
    void theReleaseIsPublishedAfterItsFilesAreAttached(String state, String uploaded, @TempDir Path folder)
            throws IOException {
        Files.writeString(folder.resolve("state"), state);
        Files.writeString(folder.resolve("files"), "");
        Files.createFile(Files.createDirectory(folder.resolve("dist")).resolve("bundle"));
        Programs.write(
                folder.resolve("gh"),
                """
                #!/bin/sh
                state=$(cat state)
                case "$2 $state $*" in
                  'view published '*assets*) echo bundle ;;
                  'view draft '*) echo true ;;
                  'view published '*) echo false ;;
                  'create  '*--draft*) printf draft >state ;;
                  'create  '* | 'edit draft '*--draft=false*) printf published >state ;;
                  'upload draft '*) printf new >files ;;
                  *) exit 1 ;;
                esac
                """);
        String workflow = Files.readString(ROOT.resolve(".github/workflows/release.yml"));
        String lastStep = workflow.substring(workflow.lastIndexOf("run: |") + "run: |".length());

        Run run = ToolRunner.command("bash", "-e", "-c", lastStep)
                .env("PATH", folder + ":/usr/bin:/bin")
                .env("GITHUB_REF_NAME", "v1.0.0")
                .start(folder, "");

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(folder.resolve("state")).hasContent("published");
        assertThat(folder.resolve("files")).hasContent(uploaded);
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
