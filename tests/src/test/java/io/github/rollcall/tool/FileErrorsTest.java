package io.github.rollcall.tool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the failures for which Java's own message has only the path. */
class FileErrorsTest {
    private static String reason(ThrowingCallable operation) {
        return RollcallException.reason(catchIOException(operation));
    }

    @Test
    @SuppressWarnings("StreamResourceLeak") // Opening the stream fails.
    void theReasonNamesTheCause(@TempDir Path folder) throws IOException {
        Path file = Files.createFile(folder.resolve("file"));

        assertThat(reason(() -> Files.createDirectories(file))).isEqualTo("file exists");
        assertThat(reason(() -> Files.newDirectoryStream(file).close())).isEqualTo("not a directory");
        assertThat(reason(() -> Files.delete(folder))).isEqualTo("directory not empty");
    }
}
