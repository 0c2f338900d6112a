package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.Bundles;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.SmallDisk;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is reported, and left, where no bundle can be made. */
class BundleMakingTest {
    @TempDir
    private Path folder;

    /** By its age it counts as made, and its checksum is what is published. */
    @Test
    void aBundleIsNeverThereBeforeItsChecksum() throws IOException {
        Path packed = Files.writeString(folder.resolve("one.tar.gz"), "bundle");
        Path to = folder.resolve("to");
        Files.createDirectories(to.resolve("one.tar.gz.sha256/in-the-way"));

        assertThatThrownBy(() -> Bundle.place(packed, to)).isInstanceOf(IOException.class);

        assertThat(to.toFile().list()).containsExactly("one.tar.gz.sha256");
    }

    @Test
    void aProgramThatIsMissingIsNamedBeforeAnythingIsMade() {
        ToolRunner.Run run = ToolRunner.withoutJbang("Install", ToolRunner.NEWEST_JDK)
                .env("PATH", folder.toString())
                .args("elb-presence", "--from", ToolRunner.built().toString(), "--bundle", folder + "/to", "--deb")
                .run();

        assertThat(run.exit()).as("%s", run).isEqualTo(78);
        assertThat(run.err())
                .contains("cannot create a bundle without dpkg-deb (install")
                .hasLineCount(1);
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void anInstalledBundleInTheFolderOfTheBuildIsKept() throws IOException {
        Path home = Files.createDirectories(Bundles.root("elb-presence", folder.resolve("opt")));
        Path installed = Files.writeString(home.resolve("file"), "installed");

        ToolRunner.Run run = ToolRunner.withoutJbang("Install", ToolRunner.NEWEST_JDK)
                .env(Bundle.PARENT_VARIABLE, folder + "/opt")
                .args("elb-presence", "--from", ToolRunner.built().toString(), "--bundle", folder + "/to")
                .run();

        assertThat(run.exit()).as("%s", run).isEqualTo(78);
        assertThat(run.err()).contains("cannot create " + home, Bundle.PARENT_VARIABLE);
        assertThat(installed).hasContent("installed");
        assertThat(folder.resolve("to")).isEmptyDirectory();
    }

    @Test
    void diskThatIsFullIsNamedAndNothingIsLeft() throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root can mount");
        Path disk = folder.resolve("disk");
        try (SmallDisk small = new SmallDisk(disk, "100k")) {
            Files.writeString(disk.resolve("elb-presence-1-linux-amd64.tar.gz"), "older");
            Files.writeString(
                    Files.createDirectory(disk.resolve(".new-elb-presence")).resolve("left"), "by a killed one");

            InProcess.Run run = InProcess.script("Install")
                    .args("elb-presence", "--from", ToolRunner.built().toString(), "--bundle", disk.toString())
                    .start();

            assertThat(run.exit(ToolRunner.LONG_PATIENCE)).as("%s", run).isEqualTo(78);
            assertThat(run.err()).containsPattern("cannot write to " + disk + ".*No space left");

            assertThat(disk.toFile().list()).containsExactly("elb-presence-1-linux-amd64.tar.gz");
        }
    }
}
