package io.github.rollcall.containers.compose;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.github.rollcall.containers.deploy.StepWait;
import io.github.rollcall.containers.replica.ReplicaPreview;
import io.github.rollcall.containers.replica.ServiceDefinition;
import io.github.rollcall.tool.CallerEnvironment;
import io.github.rollcall.tool.DaemonThreads;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.internal.SearchPath;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Runs {@code docker compose} for one service.
 */
@NullMarked
public record ComposeCommand(
        String service, ProjectOptions options, Map<String, String> environment, StepWait waiting) {
    private static final Pattern STOPPED = Pattern.compile("Container (\\S+) +(Stopping|Recreate)");
    private static final Duration POLL = Duration.ofMillis(50);
    private static final int LINES_OF_AN_ERROR = 5;

    /** An orphan can be a service of a file that the user has forgotten to name. */
    private static final Map<String, String> SETTINGS = Map.of(
            "COMPOSE_PROGRESS", "plain",
            "COMPOSE_ANSI", "never",
            "COMPOSE_REMOVE_ORPHANS", "false",
            "COMPOSE_IGNORE_ORPHANS", "true");

    private record Printed(String out, String err) {}

    /** A process of Compose that has exited. */
    private record Result(int exit, Printed printed) {}

    /** Reads the service's settings, and passes on Compose's warnings, such as those about unset variables. */
    public ServiceDefinition definition(Consumer<String> warnings) {
        Printed printed = run(List.of("config", "--format", "json", service));
        printed.err().lines().distinct().forEach(line -> warnings.accept("Compose: " + line));
        return ServiceDefinition.of(parse(printed), service);
    }

    /** Returns the settings of {@code depends_on} with which other services name this service, by the names of those services. */
    public Map<String, JsonNode> clients() {
        Map<String, JsonNode> clients = new TreeMap<>();
        parse(run(List.of("--profile=*", "config", "--format", "json"))).path("services").properties().stream()
                .filter(other -> other.getValue().path("depends_on").has(service))
                .forEach(other -> clients.put(
                        other.getKey(), other.getValue().path("depends_on").path(service)));
        return clients;
    }

    /**
     * Predicts Docker's description of a new replica. Returns nothing if the image is not on this host.
     *
     * @param images returns Docker's description of a local image
     */
    public Optional<JsonNode> preview(Function<String, Optional<JsonNode>> images) {
        JsonNode model = parse(run(List.of("config", "--format", "json", service)));
        Map<String, String> origin = new HashMap<>(options.labels(environment, currentFolder()));
        origin.put("version", run(List.of("version", "--short")).out().replaceFirst("(?s)[^\\d.].*", ""));
        return images.apply(imageName(model)).map(image -> ReplicaPreview.of(model, service, image, origin));
    }

    /** A service with only {@code build} has the image PROJECT-SERVICE, or PROJECT_SERVICE with {@code COMPOSE_COMPATIBILITY}. */
    private String imageName(JsonNode model) {
        JsonNode image = model.path("services").path(service).path("image");
        if (image.isTextual()) {
            return image.asText();
        }
        String usual = model.path("name").asText() + "-" + service;
        return run(List.of("config", "--images", service)).out().lines().anyMatch(usual::equals)
                ? usual
                : model.path("name").asText() + "_" + service;
    }

    /** Compose keeps the symbolic links in the shell's name of the current folder. */
    private Path currentFolder() {
        Path real = Path.of("").toAbsolutePath();
        Path named = real.resolve(environment.getOrDefault("PWD", ""));
        try {
            return Files.isSameFile(named, real) ? named : real;
        } catch (IOException e) {
            return real;
        }
    }

    public List<String> wouldStop(int total) {
        List<String> dryRun = up(total, "--dry-run", "--no-start", "--no-build", "--pull=never");
        Printed preview = withoutModels()
                .map(model -> run(options.withFileFromInput(), dryRun, model))
                .orElseGet(() -> run(dryRun));
        return STOPPED.matcher(preview.out() + preview.err())
                .results()
                .map(match -> match.group(1))
                .distinct()
                .toList();
    }

    /** Returns the configuration without its models, if it has any. Even a dry run of Compose pulls and configures them. */
    private Optional<String> withoutModels() {
        JsonNode model =
                parse(run(List.of("config", "--format", "json", service)).out());
        boolean hasModels = false;
        for (JsonNode settings : model.path("services")) {
            hasModels |= ((ObjectNode) settings).remove("models") != null;
        }
        // Compose ignores a model that no service names.
        return hasModels ? Optional.of(((ObjectNode) model).without("models").toString()) : Optional.empty();
    }

    public void create(int total) {
        run(up(total, "--no-start"));
    }

    public void start(int total) {
        run(up(total, "--detach", "--no-build", "--pull=never"));
    }

    private List<String> up(int total, String... more) {
        List<String> words =
                new ArrayList<>(List.of("up", "--no-deps", "--no-recreate", "--scale", service + "=" + total));
        words.addAll(List.of(more));
        words.add(service);
        return words;
    }

    private Printed run(List<String> words) {
        return run(options, words, "");
    }

    private Printed run(ProjectOptions selection, List<String> words, String input) {
        Result result = execute(selection.words(), words, input);
        if (result.exit() == 0) {
            return result.printed();
        }
        // Without the plugin, docker reports only that it does not know an option.
        if (execute(List.of(), List.of("version"), "").exit() != 0) {
            throw RollcallException.withRemedy(
                    ExitCode.CONFIG,
                    "docker has no working Compose plugin",
                    "install it for this user, and test it with docker compose version",
                    null);
        }
        List<String> lines = lines(result.printed());
        throw new RollcallException(
                ExitCode.CONFIG,
                name(words) + " failed: "
                        + String.join(
                                "; ", lines.subList(Math.max(0, lines.size() - LINES_OF_AN_ERROR), lines.size())));
    }

    private Result execute(List<String> selection, List<String> words, String input) {
        String name = name(words);
        waiting.requireNoSignal();
        waiting.log().debug("running " + name);
        Process process = launch(selection, words);
        // At the end of its input, Compose keeps a changed volume. Recreating the volume would stop the old replicas.
        write(process.getOutputStream(), input);
        CompletableFuture<Printed> result =
                read(process.getInputStream()).thenCombine(read(process.getErrorStream()), Printed::new);
        Shutdown shutdown = waiting.shutdown();
        long start = shutdown.nanoTime();
        while (process.isAlive() || !result.isDone()) {
            if (!shutdown.sleepUnlessStopped(POLL)
                    || Duration.ofNanos(shutdown.nanoTime() - start).compareTo(waiting.timeout()) > 0) {
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                process.destroyForcibly();
                waiting.requireNoSignal();
                throw new RollcallException(
                        ExitCode.TEMPORARY,
                        name + " did not finish within " + Durations.format(waiting.timeout())
                                + "; build or pull the image first, or raise --timeout");
            }
        }
        lines(result.join()).forEach(line -> waiting.log().debug("Compose: " + line));
        return new Result(process.exitValue(), result.join());
    }

    private static String name(List<String> words) {
        return "docker compose " + String.join(" ", words);
    }

    private static List<String> lines(Printed printed) {
        return printed.err()
                .lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty())
                .toList();
    }

    private Process launch(List<String> selection, List<String> words) {
        String docker = SearchPath.of(environment).candidates("docker").stream()
                .filter(SearchPath::isExecutable)
                .map(path -> path.toAbsolutePath().toString())
                .findFirst()
                .orElseThrow(() -> new RollcallException(
                        ExitCode.CONFIG, "docker is not on the PATH; install it with its Compose plugin"));
        ProcessBuilder builder = new ProcessBuilder(docker, "compose");
        builder.command().addAll(selection);
        builder.command().addAll(words);
        builder.environment().clear();
        builder.environment().putAll(environment);
        CallerEnvironment.restore(builder.environment());
        builder.environment().putAll(SETTINGS);
        try {
            return builder.start();
        } catch (IOException e) {
            throw RollcallException.of(ExitCode.CONFIG, "cannot run docker", e);
        }
    }

    private void write(OutputStream stream, String text) {
        new DaemonThreads("compose")
                .newThread(() -> {
                    try (stream) {
                        stream.write(text.getBytes(UTF_8));
                    } catch (IOException e) {
                        // Compose has exited, and reports the reason itself.
                        waiting.log().trace(e);
                    }
                })
                .start();
    }

    private static CompletableFuture<String> read(InputStream stream) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try (stream) {
                        return new String(stream.readAllBytes(), UTF_8);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                task -> new DaemonThreads("compose").newThread(task).start());
    }

    /** Compose doubles each dollar sign in its output. */
    private static JsonNode parse(Printed printed) {
        return parse(printed.out().replace("$$", "$"));
    }

    /** The parser's error is left out, because it quotes the configuration, which can contain secrets. */
    private static JsonNode parse(String json) {
        try {
            return new ObjectMapper().readTree(json);
        } catch (JsonProcessingException e) {
            throw new RollcallException(ExitCode.CONFIG, "docker compose config did not print JSON; update Compose");
        }
    }
}
