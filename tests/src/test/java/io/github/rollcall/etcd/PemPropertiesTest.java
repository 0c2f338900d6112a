package io.github.rollcall.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** PEM files that were saved in other ways, damaged at random, or made very long. */
class PemPropertiesTest {
    private final Random random = new Random(29);
    private Path cert;
    private Path key;

    @BeforeEach
    void createPair(@TempDir Path folder) throws IOException, InterruptedException {
        cert = folder.resolve("cert.pem");
        key = folder.resolve("key.pem");
        String command = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=us"
                + " -keyout key.pem -out cert.pem";
        Process openssl = new ProcessBuilder(command.split(" "))
                .directory(folder.toFile())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        assertThat(openssl.waitFor()).isZero();
    }

    private String pick(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    @Test
    void aPairIsReadHoweverItIsSaved() throws IOException {
        String both = Files.readString(cert) + Files.readString(key);
        for (int run = 0; run < 30; run++) {
            String text = pick("", "\uFEFF") + pick("", "subject=CN = büro\n") + both;
            Files.writeString(cert, text.replace("\n", pick("\n", "\r\n", "\n    ", " ")));

            assertThat(PemFiles.sslContext(cert, cert, cert)).isNotNull();
        }
    }

    @Test
    void damageIsHarmlessOrAnErrorThatNamesTheFile() throws IOException {
        for (Path file : new Path[] {cert, key}) {
            byte[] original = Files.readAllBytes(file);
            int errors = 0;
            for (int run = 0; run < 150; run++) {
                byte[] damaged = Arrays.copyOf(original, run % 5 == 0 ? 1 + random.nextInt(200) : original.length);
                damaged[random.nextInt(damaged.length)] = (byte) (' ' + random.nextInt(95));
                Files.write(file, damaged);

                Throwable error = catchThrowable(() -> PemFiles.sslContext(cert, cert, key));

                if (error != null) {
                    errors++;
                    assertThat(error).isInstanceOf(RollcallException.class).hasMessageContaining(file.toString());
                    assertThat(((RollcallException) error).exit()).isEqualTo(ExitCode.CONFIG);
                }
            }
            assertThat(errors).isGreaterThan(30);
            Files.write(file, original);
        }
    }

    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void veryLongOrDeeplyNestedInputIsRefused() throws IOException {
        String begin = "-----BEGIN CERTIFICATE-----\n";
        byte[] nested = new byte[60_000];
        for (int i = 0; i < nested.length; i++) {
            nested[i] = (byte) (i % 2 == 0 ? 0x30 : 0x80);
        }

        assertRefused(begin.repeat(140_000), "contains no certificate");
        assertRefused(begin + Base64.getEncoder().encodeToString(nested) + "-----END", "contains a damaged");
        assertRefused("#".repeat(5_000_000), "is larger than the limit of 4 MiB");
    }

    private void assertRefused(String text, String message) throws IOException {
        Files.writeString(cert, text);
        assertThatThrownBy(() -> PemFiles.sslContext(cert, null, null)).hasMessageStartingWith(cert + " " + message);
    }
}
