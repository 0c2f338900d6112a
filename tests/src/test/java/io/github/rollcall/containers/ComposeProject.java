package io.github.rollcall.containers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.DockerServer;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** A project of the real Docker Compose that runs examples/compose/compose.yaml, with busybox in place of nginx. */
public final class ComposeProject {
    private static final String MISSING =
            "docker-compose is not installed: run tests/servers docker-compose --debian13";
    private static final Path EXAMPLE = ToolRunner.root().resolve("examples/compose");

    private final DockerServer docker;
    private final String name;
    private final Path folder;

    public ComposeProject(DockerServer docker, String name, Path parent) throws IOException {
        this.docker = docker;
        this.name = name;
        folder = Files.createDirectories(parent.resolve(name));
        Path plugins = Files.createDirectories(folder.resolve("config/cli-plugins"));
        Files.createSymbolicLink(plugins.resolve("docker-compose"), program().orElseThrow());
        override("");
    }

    /** Skips the test if Compose is missing, and fails it on a CI server. */
    public static void mustBeThere() {
        if (!"true".equals(System.getenv("CI"))) {
            assumeTrue(program().isPresent(), MISSING);
        }
        assertTrue(program().isPresent(), MISSING);
    }

    /** Returns true if {@code -Drollcall.servers=debian13} selects Compose 2.26.1. */
    public static boolean isOfDebian13() {
        return "debian13".equals(System.getProperty("rollcall.servers"));
    }

    private static Optional<Path> program() {
        if (isOfDebian13()) {
            return Optional.of(Servers.cache()
                            .resolve("debian-trixie/docker-compose/usr/libexec/docker/cli-plugins/docker-compose"))
                    .filter(Files::isExecutable);
        }
        return Stream.concat(
                        Stream.of(Servers.cache().resolve("conda/docker-compose/bin")),
                        Stream.of(System.getenv("PATH").split(":", -1)).map(Path::of))
                .map(folder -> folder.resolve("docker-compose"))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /** Gives the example's image a new content: a web server that returns this text, or an error if the text is empty. */
    public static void buildImage(DockerServer docker, Path parent, String text) throws IOException {
        Path root = Files.createTempDirectory(parent, "image");
        Path bin = Files.createDirectories(root.resolve("bin"));
        for (String command : List.of("httpd", "wget", "touch", "rm", "sleep")) {
            Files.createSymbolicLink(bin.resolve(command), Path.of("busybox"));
        }
        if (!text.isEmpty()) {
            Files.writeString(root.resolve("index.html"), text + "\n");
        }
        docker.importImage(root, "nginx:stable-alpine", "CMD trap exit TERM; httpd -f & wait");
    }

    /** Replaces the settings that are added to the example's service, given as one line of YAML. */
    void override(String settings) throws IOException {
        overrideFile("services: {api: {" + settings + "}}\n");
    }

    /** Replaces the whole Compose file that is merged into the example. */
    public void overrideFile(String yaml) throws IOException {
        Files.writeString(folder.resolve("override.yaml"), yaml);
    }

    /** Runs {@code docker compose}, expects success, and returns its output. */
    String compose(String... args) {
        ToolRunner.Run run = inProject(ToolRunner.command("sh", "-c", "docker compose \"$@\"", "sh")
                        .args(args))
                .run();
        assertThat(run.exit()).as("%s", run).isZero();
        return run.out().strip();
    }

    /** Returns a shell command that runs in a folder. Compose gets neither the example's files nor the project's name. */
    ToolRunner shell(Path in, String command) {
        return inProject(ToolRunner.command("sh", "-c", "cd \"$0\" && " + command, in.toString()))
                .env("COMPOSE_FILE", null)
                .env("COMPOSE_PROJECT_NAME", null);
    }

    private ToolRunner inProject(ToolRunner command) {
        ToolRunner result = command;
        for (var variable : variables().entrySet()) {
            result = result.env(variable.getKey(), variable.getValue());
        }
        return result;
    }

    /** Returns the variables that select Docker, Compose and this project. */
    public Map<String, String> variables() {
        return Map.of(
                "PATH",
                DockerServer.path(),
                "DOCKER_HOST",
                docker.host(),
                "DOCKER_CONFIG",
                folder.resolve("config").toString(),
                "COMPOSE_FILE",
                EXAMPLE.resolve("compose.yaml") + ":" + folder.resolve("override.yaml"),
                "TMPDIR",
                folder.toString(),
                "COMPOSE_PROJECT_NAME",
                name);
    }

    void down() {
        compose("down", "--remove-orphans", "--timeout", "0");
    }
}
