package io.github.rollcall.containers.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@link DockerEndpoint}: options, variables and contexts, as docker's own client has them. */
class DockerEndpointTest {
    @TempDir
    Path folder;

    private Map<String, String> variables(String... more) {
        Map<String, String> variables = new HashMap<>(Map.of("DOCKER_CONFIG", folder.toString()));
        for (int i = 0; i < more.length; i += 2) {
            variables.put(more[i], more[i + 1]);
        }
        return variables;
    }

    /** As docker context create writes it. */
    private void context(String name, String host) throws IOException, GeneralSecurityException {
        Path meta = Files.createDirectories(folder.resolve("contexts/meta").resolve(digest(name)));
        Files.writeString(
                meta.resolve("meta.json"),
                "{\"Name\":\"" + name + "\",\"Metadata\":{},\"Endpoints\":{\"docker\":{\"Host\":\"" + host
                        + "\",\"SkipTLSVerify\":false}}}");
    }

    private static String digest(String name) throws GeneralSecurityException {
        return HexFormat.of()
                .formatHex(MessageDigest.getInstance("SHA-256").digest(name.getBytes(StandardCharsets.UTF_8)));
    }

    @Test
    void theOptionGoesBeforeTheVariableBeforeTheContext() throws Exception {
        context("there", "tcp://10.0.0.3:1");
        Map<String, String> all = variables("DOCKER_HOST", "tcp://10.0.0.2:1", "DOCKER_CONTEXT", "there");

        assertThat(DockerEndpoint.of("tcp://10.0.0.1:1", all).uri()).hasToString("tcp://10.0.0.1:1");
        assertThat(DockerEndpoint.of(null, all).uri()).hasToString("tcp://10.0.0.2:1");
        assertThat(DockerEndpoint.of(null, variables("DOCKER_CONTEXT", "there")).uri())
                .hasToString("tcp://10.0.0.3:1");
        assertThat(DockerEndpoint.of(null, variables()).uri()).hasToString("unix:///var/run/docker.sock");
    }

    @Test
    void theContextInUseCountsWithItsCertificates() throws Exception {
        context("there", "tcp://10.0.0.3:1");
        Path tls = Files.createDirectories(
                folder.resolve("contexts/tls").resolve(digest("there")).resolve("docker"));
        Files.writeString(folder.resolve("config.json"), "{\"currentContext\":\"there\",\"auths\":{}}");

        DockerEndpoint endpoint = DockerEndpoint.of(null, variables());

        assertThat(endpoint.uri()).hasToString("tcp://10.0.0.3:1");
        assertThat(endpoint.certificates()).isEqualTo(tls);
        assertThat(DockerEndpoint.of("tcp://10.0.0.1:1", variables()).certificates())
                .isNull();
    }

    @Test
    void aContextThatDoesNotExistIs78() {
        assertThatThrownBy(() -> DockerEndpoint.of(null, variables("DOCKER_CONTEXT", "there")))
                .isInstanceOf(RollcallException.class)
                .hasMessageContaining("no Docker context 'there' in " + folder)
                .satisfies(e -> assertThat(((RollcallException) e).exit()).isEqualTo(ExitCode.CONFIG));
    }

    @Test
    void aConfigurationThatIsNoJsonIs78WithoutParsersWords() throws Exception {
        Files.writeString(folder.resolve("config.json"), "<html>");

        assertThatThrownBy(() -> DockerEndpoint.of(null, variables()))
                .isInstanceOf(RollcallException.class)
                .hasMessageContaining(folder + " cannot be read")
                .satisfies(e -> assertThat(e.getMessage()).doesNotContain("JsonParse", "Unexpected character"));
    }

    @Test
    void tlsIsAskedForByItsVariableOrByHttps() throws Exception {
        context("there", "https://10.0.0.3:1");
        assertThat(DockerEndpoint.of(null, variables("DOCKER_CONTEXT", "there")).certificates())
                .isEqualTo(folder);
        assertThat(DockerEndpoint.of("tcp://10.0.0.1:1", variables()).certificates())
                .isNull();
        assertThat(DockerEndpoint.of("https://10.0.0.1:1", variables()).certificates())
                .isEqualTo(folder);
        assertThat(DockerEndpoint.of("tcp://10.0.0.1:1", variables("DOCKER_TLS_VERIFY", "1", "DOCKER_CERT_PATH", "/c"))
                        .certificates())
                .isEqualTo(Path.of("/c"));
        assertThat(DockerEndpoint.of("unix:///s", variables("DOCKER_TLS_VERIFY", "1"))
                        .certificates())
                .isNull();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "10.0.0.1:2375",
                "tcp://10.0.0.1",
                "tcp://docker_1:2375",
                "tcp://::1:2375",
                "tcp://10.0.0.1:65536",
                "ssh://me@there",
                "unix://sock",
                "unix:// ",
                "npipe:////./x"
            })
    void whatIsNoAddressIsNamed(String address) {
        assertThatThrownBy(() -> DockerEndpoint.of(address, variables()))
                .isInstanceOfSatisfying(
                        RollcallException.class, f -> assertThat(f.exit()).isEqualTo(ExitCode.USAGE))
                .hasMessageStartingWith("Docker's address (--docker-host, DOCKER_HOST or a context) cannot be used")
                .hasMessageContaining("expected unix:///PATH, tcp://HOST:PORT or https://HOST:PORT");
    }

    @Test
    void aPasswordInAnAddressIsRefusedAndNotShown() {
        assertThatThrownBy(() -> DockerEndpoint.of(null, variables("DOCKER_HOST", "tcp://me:secret@10.0.0.1:2375")))
                .isInstanceOf(RollcallException.class)
                .hasMessageContaining("without a user")
                .satisfies(e -> assertThat(e).hasNoCause())
                .satisfies(e -> assertThat(e.getMessage()).doesNotContain("secret"));
    }
}
