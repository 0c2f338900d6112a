package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A relative path in these tests is below a folder that only its owner can enter. */
class SharedJdkTest {
    @TempDir
    private Path closed;

    @BeforeEach
    void closeTheFolder() throws IOException {
        Files.setPosixFilePermissions(closed, PosixFilePermissions.fromString("rwx------"));
    }

    @ParameterizedTest
    @CsvSource({".jbang/cache/jdks/25", "/home/admin/.jbang/cache/jdks/25"})
    void aPrivateJdkIsRefusedForASharedCommand(String jdk) {
        assertThatThrownBy(() -> SharedJdk.require(closed.resolve(jdk), Path.of("/usr/local/lib/rollcall")))
                .hasMessageContainingAll(jdk, "JAVA_HOME")
                .isInstanceOfSatisfying(
                        RollcallException.class, e -> assertThat(e.exit()).isEqualTo(78));
    }

    @ParameterizedTest
    @CsvSource({
        "/usr/lib/jvm/jdk, /usr/local/lib/rollcall",
        "/usr/lib/jvm/jdk, .local/lib/rollcall",
        ".jbang/cache/jdks/25, .local/lib/rollcall",
        "/home/admin/.sdkman/jdk, /home/admin/.local/lib/rollcall"
    })
    void aJdkThatTheUsersOfTheCommandCanReachIsAccepted(String jdk, String lib) {
        assertThatCode(() -> SharedJdk.require(closed.resolve(jdk), closed.resolve(lib)))
                .doesNotThrowAnyException();
    }
}
