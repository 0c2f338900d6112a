package io.github.rollcall.etcdcluster.internal.program;

import io.github.rollcall.tool.CallerEnvironment;
import io.github.rollcall.tool.DaemonThreads;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Finds etcd and its commands on the PATH. There may be none, for example if etcd runs in a container. Not thread-safe. */
@NullMarked
public final class InstalledEtcd {
    private static final int VERSION_TIMEOUT_SECONDS = 5;
    private static final int LONGEST_VERSION_OUTPUT = 4096;
    private static final Pattern VERSION_LINE = Pattern.compile("etcd(ctl|utl)? [Vv]ersion:.*");

    private final Map<String, String> variables;
    private @Nullable CompletableFuture<Optional<EtcdVersion>> version;

    public InstalledEtcd(Map<String, String> variables) {
        this.variables = variables;
    }

    /** Starts {@code etcd --version} in the background, so that it runs while AWS is called. */
    public void prefetchVersion() {
        version = CompletableFuture.supplyAsync(
                () -> versionOf("etcd", "--version"),
                task -> new DaemonThreads("etcd-version").newThread(task).start());
    }

    /** Returns the version of etcd, or empty if no etcd on the PATH reports one. */
    public Optional<EtcdVersion> version() {
        if (version == null || version.join().isEmpty()) {
            // etcd may have been installed while this process was waiting.
            version = CompletableFuture.completedFuture(versionOf("etcd", "--version"));
        }
        return version.join();
    }

    /** Runs a program on the PATH with one argument, and returns the version that it prints. */
    public Optional<EtcdVersion> versionOf(String program, String argument) {
        return command(program, List.of(argument)).flatMap(InstalledEtcd::readVersion);
    }

    /** Prepares a run of a program on the PATH. Returns empty if the program is not installed. */
    public Optional<ProcessBuilder> command(String program, List<String> arguments) {
        return Pattern.compile(":")
                .splitAsStream(variables.getOrDefault("PATH", ""))
                .filter(folder -> !folder.isEmpty())
                .map(folder -> Path.of(folder, program))
                .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
                .findFirst()
                .map(file -> builder(file, arguments));
    }

    private ProcessBuilder builder(Path program, List<String> arguments) {
        List<String> line = new ArrayList<>(List.of(program.toString()));
        line.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(line);
        Map<String, String> environment = builder.environment();
        environment.putAll(variables);
        CallerEnvironment.restore(environment);
        // These programs reject a flag that is also set as a variable. etcd 3.4 needs the remaining variable on arm64.
        environment.keySet().removeIf(name -> name.startsWith("ETCD") && !name.equals("ETCD_UNSUPPORTED_ARCH"));
        return builder;
    }

    private static Optional<EtcdVersion> readVersion(ProcessBuilder command) {
        try {
            Process process = command.redirectError(Redirect.DISCARD).start();
            try (InputStream output = process.getInputStream()) {
                if (!process.waitFor(VERSION_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                    return Optional.empty();
                }
                byte[] text = output.readNBytes(Math.min(output.available(), LONGEST_VERSION_OUTPUT));
                return new String(text, StandardCharsets.UTF_8)
                        .lines()
                        .filter(VERSION_LINE.asMatchPredicate())
                        .findFirst()
                        .flatMap(EtcdVersion::find);
            } finally {
                process.destroyForcibly();
            }
        } catch (IOException notExecutable) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }
}
