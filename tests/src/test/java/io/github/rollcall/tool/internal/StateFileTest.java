package io.github.rollcall.tool.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what a replacement leaves in the folder. */
class StateFileTest {
    private static final byte[] NEW = "new".getBytes(UTF_8);

    @TempDir
    private Path folder;

    private Path file;

    @BeforeEach
    void createAFileWithTheLongestName() throws IOException {
        file = Files.writeString(folder.resolve("s".repeat(255)), "old");
    }

    @Test
    void theModeFollowsTheUmaskUnlessTheFileIsPrivate() throws IOException {
        var usual = Files.getPosixFilePermissions(file);

        StateFile.at(file).ownerOnly().write(NEW);
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));

        StateFile.at(file).writeWithoutSync(NEW);
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(usual);
    }

    @Test
    void aFailureLeavesOnlyTheOldFile() {
        StateFile failing = StateFile.at(file).with(next -> {
            throw new IOException("refused");
        });

        assertThatThrownBy(() -> failing.write(NEW)).hasMessage("refused");

        assertThat(file).hasContent("old");
        assertThat(folder.toFile().list()).hasSize(1);
    }

    @Test
    void overlappingWritesDoNotMix() throws IOException {
        StateFile.Attributes secondWrite = next -> StateFile.at(file).write("another".getBytes(UTF_8));

        StateFile.at(file).with(secondWrite).write(NEW);

        assertThat(file).hasContent("new");
        assertThat(folder.toFile().list()).hasSize(1);
    }

    @Test
    void anInterruptedThreadCanWrite() throws IOException {
        Thread.currentThread().interrupt();
        try {
            StateFile.at(file).write(NEW);
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }

        assertThat(file).hasContent("new");
    }
}
