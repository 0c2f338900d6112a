package io.github.rollcall.tool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TextFilesTest {
    @TempDir
    Path folder;

    @Test
    void aByteOrderMarkAndEveryLineEndingGiveTheSameText() throws IOException {
        Path file = Files.writeString(folder.resolve("f"), "\uFEFFbüro\r\n漢\rc\n");

        assertThat(TextFiles.read(file)).isEqualTo("büro\n漢\nc\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "UTF-16LE", "x-UTF-16LE-BOM", "UTF-32"})
    void aFileInAnotherEncodingMustBeSavedAsUtf8(String encoding) throws IOException {
        Path file = Files.writeString(folder.resolve("f"), "region = büro\r\n", Charset.forName(encoding));

        assertThatThrownBy(() -> TextFiles.read(file))
                .hasMessage(file + " is not a text file in UTF-8; save it as UTF-8");
    }

    @Test
    void theLimitIsExactAndAlsoHoldsForADevice() throws IOException {
        Path file = Files.writeString(folder.resolve("f"), "12345");

        assertThat(TextFiles.read(file, 5)).isEqualTo("12345");
        assertThatThrownBy(() -> TextFiles.read(file, 4)).hasMessage(file + " is larger than the limit of 4 bytes");
        assertThatThrownBy(() -> TextFiles.read(Path.of("/dev/zero")))
                .hasMessage("/dev/zero is larger than the limit of 1 MiB");
    }

    @Test
    void binaryDataIsRefused() throws IOException {
        Path file = Files.write(folder.resolve("f"), new byte[] {0x7F, 'E', 'L', 'F', 0});

        assertThatThrownBy(() -> TextFiles.read(file)).hasMessageStartingWith(file + " is not a text file");
    }
}
