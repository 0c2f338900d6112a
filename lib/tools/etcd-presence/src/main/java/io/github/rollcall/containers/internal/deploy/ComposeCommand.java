package io.github.rollcall.containers.internal.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.github.rollcall.tool.CallerEnvironment;
import io.github.rollcall.tool.DaemonThreads;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.internal.SearchPath;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Runs {@code docker compose} for one service.
 *
 * @param options the options that select the project and its files
 */
@NullMarked
public record ComposeCommand(String service, List<String> options, Map<String, String> environment, StepWait waiting) {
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

    /** Reads the service's settings, and passes on Compose's warnings, such as those about unset variables. */
    public ServiceDefinition definition(Consumer<String> warnings) {
        Printed printed = run(List.of("config", "--format", "json", service));
        printed.err().lines().distinct().forEach(line -> warnings.accept("Compose: " + line));
        return ServiceDefinition.of(parse(printed), service);
    }

    /** Returns the services that depend on this service. */
    public List<String> clients() {
        return parse(run(List.of("--profile=*", "config", "--format", "json"))).path("services").properties().stream()
                .filter(other -> other.getValue().path("depends_on").has(service))
                .map(Map.Entry::getKey)
                .toList();
    }

    public List<String> wouldStop(int total) {
        Printed preview = up(total, "--dry-run", "--no-start", "--no-build", "--pull=never");
        return STOPPED.matcher(preview.out() + preview.err())
                .results()
                .map(match -> match.group(1))
                .distinct()
                .toList();
    }

    public void create(int total) {
        up(total, "--no-start");
    }

    public void start(int total) {
        up(total, "--detach", "--no-build", "--pull=never");
    }

    private Printed up(int total, String... more) {
        List<String> words =
                new ArrayList<>(List.of("up", "--no-deps", "--no-recreate", "--scale", service + "=" + total));
        words.addAll(List.of(more));
        words.add(service);
        return run(words);
    }

    private Printed run(List<String> words) {
        String name = "docker compose " + String.join(" ", words);
        waiting.requireNoSignal();
        waiting.log().debug("running " + name);
        Process process = launch(words);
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
        List<String> lines = result.join()
                .err()
                .lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty())
                .toList();
        lines.forEach(line -> waiting.log().debug("Compose: " + line));
        if (process.exitValue() != 0) {
            throw new RollcallException(
                    ExitCode.CONFIG,
                    name + " failed: "
                            + String.join(
                                    "; ", lines.subList(Math.max(0, lines.size() - LINES_OF_AN_ERROR), lines.size())));
        }
        return result.join();
    }

    private Process launch(List<String> words) {
        Path docker = SearchPath.of(environment).candidates("docker").stream()
                .filter(SearchPath::isExecutable)
                .findFirst()
                .orElseThrow(() -> new RollcallException(
                        ExitCode.CONFIG, "docker is not on the PATH; install it with its Compose plugin"));
        // Without input, Compose keeps a changed volume. Recreating the volume would stop the old replicas.
        ProcessBuilder builder =
                new ProcessBuilder(docker.toAbsolutePath().toString(), "compose").redirectInput(new File("/dev/null"));
        builder.command().addAll(options);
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

    /** The parser's error is left out, because it quotes the configuration, which can contain secrets. */
    private static JsonNode parse(Printed printed) {
        try {
            return new ObjectMapper().readTree(printed.out());
        } catch (JsonProcessingException e) {
            throw new RollcallException(ExitCode.CONFIG, "docker compose config did not print JSON; update Compose");
        }
    }
}
