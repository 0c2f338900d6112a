package io.github.rollcall.etcdcluster.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.etcdcluster.decide.EtcdEnvironment;
import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The destinations that {@code --output} accepts. */
class OutputFileTest {
    private static final String TEXT = "ETCD_NAME=i-1\n";

    @TempDir
    private Path folder;

    @Test
    void linksAreFollowedEvenToAMissingFile() throws IOException {
        Files.createSymbolicLink(Files.createDirectory(folder.resolve("run")).resolve("hop"), Path.of("../real"));
        Path link = Files.createSymbolicLink(folder.resolve("link"), Path.of("run/hop"));

        write(link);
        assertThat(folder.resolve("real")).hasContent(TEXT);

        Files.writeString(folder.resolve("real"), "OLD=1\n");
        write(link);
        assertThat(folder.resolve("real")).hasContent(TEXT);
        assertThat(link).isSymbolicLink();
    }

    @Test
    void anExistingFileKeepsItsMode() throws IOException {
        Path file = Files.writeString(folder.resolve("file"), "OLD=1\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));

        write(file);

        assertThat(file).hasContent(TEXT);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-r-----");
    }

    @Test
    void anExistingFileKeepsItsOwnerAndGroup() throws IOException {
        Path file = Files.writeString(folder.resolve("file"), "OLD=1\n");
        assumeTrue(Files.getAttribute(file, "unix:uid").equals(0), "only root can give a file away");
        Files.setAttribute(file, "unix:uid", 1234);
        Files.setAttribute(file, "unix:gid", 2345);

        write(file);

        assertThat(file).hasContent(TEXT);
        assertThat(Files.getAttribute(file, "unix:uid")).isEqualTo(1234);
        assertThat(Files.getAttribute(file, "unix:gid")).isEqualTo(2345);
    }

    @Test
    void aPipeIsWrittenAndNotReplaced() {
        Path pipe = folder.resolve("pipe");
        assertThat(ToolRunner.command("mkfifo", pipe.toString()).run().exit()).isZero();

        try (ToolRunner.Run reader = ToolRunner.command("cat", pipe.toString()).start()) {
            write(pipe);

            assertThat(reader.exit()).isZero();
            assertThat(reader.out()).isEqualTo(TEXT);
        }
    }

    @Test
    void aLoopOfLinksIsNamed() throws IOException {
        Path link = Files.createSymbolicLink(folder.resolve("loop"), Path.of("loop"));

        assertThatThrownBy(() -> write(link)).hasMessageContaining("--output " + link, "symbolic links");
    }

    @Test
    void devStdoutIsStandardOutput() {
        try (EtcdLab lab = EtcdLab.of(1)) {
            Run run = lab.nodes().get(0).tool("--output", "/dev/stdout").run();

            assertThat(run.exit()).as("%s", run).isZero();
            assertThat(run.out()).startsWith("ETCD_NAME=").hasLineCount(8);
        }
    }

    private static void write(Path output) {
        EtcdEnvironment.checkWritable(output);
        new EtcdEnvironment(List.of(TEXT.strip())).writeTo(output);
    }
}
