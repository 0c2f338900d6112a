package io.github.rollcall.etcdcluster.node;

import io.github.rollcall.tool.CallerEnvironment;
import io.github.rollcall.tool.DaemonThreads;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
    private @Nullable CompletableFuture<VersionReport> report;

    public InstalledEtcd(Map<String, String> variables) {
        this.variables = variables;
    }

    /** Starts {@code etcd --version} in the background, so that it runs while AWS is called. */
    public void prefetchVersion() {
        report = CompletableFuture.supplyAsync(
                () -> reportOf("etcd", "--version"),
                task -> new DaemonThreads("etcd-version").newThread(task).start());
    }

    /** Returns what {@code etcd --version} reports. */
    public VersionReport report() {
        if (report == null || report.join().version().isEmpty()) {
            // etcd may have been installed or repaired while this process was waiting.
            report = CompletableFuture.completedFuture(reportOf("etcd", "--version"));
        }
        return report.join();
    }

    /** Runs a program on the PATH with one argument that makes it print its version. */
    VersionReport reportOf(String program, String argument) {
        return command(program, List.of(argument))
                .map(InstalledEtcd::readVersion)
                .orElseGet(VersionReport.Missing::new);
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

    /** Like {@link #command}, for a program that was found before. */
    public ProcessBuilder require(String program, List<String> arguments) throws IOException {
        return command(program, arguments).orElseThrow(() -> new IOException(program + " is no longer on the PATH"));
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

    private static VersionReport readVersion(ProcessBuilder command) {
        String file = command.command().get(0);
        try {
            Process process = command.redirectError(Redirect.DISCARD).start();
            try (InputStream output = process.getInputStream()) {
                if (!process.waitFor(VERSION_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                    return unknown(
                            ExitCode.TEMPORARY,
                            file + " did not print its version within " + VERSION_TIMEOUT_SECONDS + " seconds");
                }
                byte[] text = output.readNBytes(Math.min(output.available(), LONGEST_VERSION_OUTPUT));
                return versionIn(new String(text, StandardCharsets.UTF_8))
                        .<VersionReport>map(VersionReport.Known::new)
                        .orElseGet(() -> unknown(
                                ExitCode.CONFIG,
                                file + " exited with " + process.exitValue() + " and did not print its version"));
            } finally {
                process.destroyForcibly();
            }
        } catch (IOException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            return unknown(ExitCode.CONFIG, file + " cannot be run: " + cause.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return unknown(ExitCode.TEMPORARY, "interrupted while waiting for the version of " + file);
        }
    }

    private static Optional<EtcdVersion> versionIn(String output) {
        return output.lines()
                .filter(VERSION_LINE.asMatchPredicate())
                .findFirst()
                .flatMap(EtcdVersion::find);
    }

    private static VersionReport unknown(int exit, String reason) {
        return new VersionReport.Unknown(new RollcallException(exit, reason));
    }
}
