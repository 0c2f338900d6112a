package io.github.rollcall.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@link PemFiles}: keys as openssl writes them, old and new. */
class PemFilesTest {
    @TempDir
    Path folder;

    private Path openssl(String arguments) throws IOException, InterruptedException {
        Path key = folder.resolve("key.pem");
        List<String> command = List.of(("openssl " + arguments.replaceFirst(" ", " -out " + key + " ")).split(" "));
        assertThat(new ProcessBuilder(command)
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start()
                        .waitFor())
                .isZero();
        return key;
    }

    private Path certificate(Path key) throws IOException, InterruptedException {
        Path cert = folder.resolve("cert.pem");
        List<String> command = List.of(
                ("openssl req -x509 -new -subj /CN=us -key " + key + " -passin pass:secret -out " + cert).split(" "));
        assertThat(new ProcessBuilder(command).start().waitFor()).isZero();
        return cert;
    }

    @ParameterizedTest
    @CsvSource({
        "genrsa -traditional 2048, BEGIN RSA PRIVATE KEY",
        "genrsa 2048, BEGIN PRIVATE KEY",
        "ecparam -genkey -name prime256v1, BEGIN EC PRIVATE KEY",
        "ecparam -genkey -noout -name secp384r1, BEGIN EC PRIVATE KEY",
        "genpkey -algorithm ed25519, BEGIN PRIVATE KEY"
    })
    void keysOfEveryKindAreRead(String arguments, String kind) throws Exception {
        Path key = openssl(arguments);
        assertThat(key).content().contains(kind);

        assertThat(PemFiles.sslContext(null, certificate(key), key)).isNotNull();
    }

    @ParameterizedTest
    @CsvSource({
        "genrsa -traditional -aes128 -passout pass:secret 2048",
        "genpkey -algorithm ed25519 -aes128 -pass pass:secret"
    })
    void anEncryptedKeyIsRefusedByName(String arguments) throws Exception {
        Path key = openssl(arguments);
        Path cert = certificate(key);

        RollcallException refused =
                catchThrowableOfType(RollcallException.class, () -> PemFiles.sslContext(null, cert, key));

        assertThat(refused.exit()).isEqualTo(ExitCode.CONFIG);
        assertThat(refused).hasMessageContaining(key.toString()).hasMessageContaining("encrypted");
    }

    @ParameterizedTest
    @CsvSource({"genrsa -traditional 2048", "ecparam -genkey -noout -name prime256v1", "genpkey -algorithm ed25519"})
    void aKeyThatEndsTooEarlyIsRefusedByName(String arguments) throws Exception {
        Path key = openssl(arguments);
        Path cert = certificate(key);
        String whole = Files.readString(key);
        int begin = whole.indexOf('\n') + 2;
        int end = whole.lastIndexOf("-----END") - 8;

        for (int length = begin; length < Math.min(end, begin + 300); length++) {
            Files.writeString(key, whole.substring(0, length) + whole.substring(whole.lastIndexOf("-----END")));

            RollcallException refused =
                    catchThrowableOfType(RollcallException.class, () -> PemFiles.sslContext(null, cert, key));

            assertThat(refused.exit()).isEqualTo(ExitCode.CONFIG);
            assertThat(refused).hasMessageStartingWith(key.toString());
        }
    }

    @Test
    void aKeyOfAnotherCertificateIsRefusedAndLeavesTheOneReadBefore() throws Exception {
        Path key = openssl("ecparam -genkey -noout -name prime256v1");
        Path cert = certificate(key);
        PemFiles files = new PemFiles(null, cert, key);
        SslContext before = files.grpcContext();

        for (String another :
                List.of("ecparam -genkey -noout -name prime256v1", "genrsa 2048", "genrsa -traditional 2048")) {
            openssl(another);

            assertThat(catchThrowableOfType(RollcallException.class, () -> PemFiles.sslContext(null, cert, key)))
                    .hasMessage(key + " is damaged, or not the key of the certificate in " + cert);
            assertThat(files.grpcContext()).isSameAs(before);
        }
    }

    @Test
    void certificatesAreFoundAmongWhateverElseIsInTheFile() throws Exception {
        Path key = openssl("genrsa 2048");
        Path all = folder.resolve("all.pem");
        String cert = Files.readString(certificate(key));
        Files.writeString(
                all,
                "subject=B\u00fcro\n" + Files.readString(key) + "\n# --- x\n" + cert.replace("\n", "\r\n") + cert,
                StandardCharsets.ISO_8859_1);

        assertThat(PemFiles.sslContext(all, all, all)).isNotNull();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "hello",
                "\u0030\u0082\u00ff\u0000",
                "-----BEGIN CERTIFICATE-----\nhello\n-----END CERTIFICATE-----\n",
                "-----BEGIN CERTIFICATE-----\n!\n-----END CERTIFICATE-----\n"
            })
    void whatHoldsNoCertificateIsRefusedByName(String text) throws Exception {
        Path file = Files.writeString(folder.resolve("ca.pem"), text, StandardCharsets.ISO_8859_1);

        RollcallException refused =
                catchThrowableOfType(RollcallException.class, () -> PemFiles.sslContext(file, null, null));

        assertThat(refused.exit()).isEqualTo(ExitCode.CONFIG);
        assertThat(refused).hasMessageMatching(file + " contains (no|a damaged) certificate.*");
    }

    @Test
    void aFileWithoutAKeyIsNamed() throws Exception {
        Path key = openssl("genrsa 2048");
        Path cert = certificate(key);
        Files.writeString(key, "hello");

        assertThat(catchThrowableOfType(RollcallException.class, () -> PemFiles.sslContext(null, cert, key)))
                .hasMessageContaining(key + " contains no private key");
    }
}
