package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.install.internal.RequiredLibc;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The modules of Debian 13's JDK 25 contain more than 700 MB of debug symbols. */
class DebugFilesTest {
    @TempDir
    private Path folder;

    @Test
    void onlyTheNeededVersionsOfAHugeLibraryAreRead() throws IOException {
        try (RandomAccessFile library = new RandomAccessFile(folder + "/libjvm.so", "rw")) {
            library.write(ElfSample.needing("GLIBC_2.28"));
            // The file is sparse, and too large for an array.
            library.seek(3L << 30);
            library.write("\0GLIBC_2.99\0".getBytes(StandardCharsets.US_ASCII));
        }

        assertThat(RequiredLibc.version(folder)).isEqualTo("2.28");
    }

    @Test
    @Tag(Tier.SLOW)
    void aLinkedRuntimeHasTheLibrariesOfAModuleButNotTheirDebugFiles() throws IOException {
        Files.writeString(folder.resolve("module-info.java"), "module sample {}");

        GitScene.sh(folder, """
                PATH=%s/bin:$PATH
                mkdir libs
                touch libs/libsample.so libs/libsample.debuginfo libs/libsample.diz
                javac -d classes module-info.java
                jmod create --class-path classes --libs libs sample.jmod
                set -f
                jlink -J-XX:TieredStopAtLevel=1 %s --module-path sample.jmod --add-modules sample --output runtime
                """.formatted(ToolRunner.NEWEST_JDK, Bundle.WITHOUT_DEBUG_FILES));

        assertThat(folder.resolve("runtime/lib").toFile().list())
                .filteredOn(name -> name.startsWith("libsample"))
                .containsExactly("libsample.so");
    }
}
