package io.github.rollcall.etcdcluster;

import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.etcdcluster.internal.start.EtcdVersion;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Finds the paths that etcd could not write, if it has this process's user and sandbox. Changes nothing. */
@NullMarked
final class EtcdPaths {
    private static final Set<String> STREAMS = Set.of("", "default", "stderr", "stdout", "systemd/journal");

    /** This version has log rotation, and its default logger can write to a file. */
    private static final EtcdVersion NEW_LOGGER = new EtcdVersion(3, 5, 0);

    private EtcdPaths() {}

    /** Throws the first of the problems as a configuration error. */
    static void refuseAny(List<Finding> problems) {
        if (!problems.isEmpty()) {
            Finding first = problems.get(0);
            throw RollcallException.withRemedy(ExitCode.CONFIG, first.detail(), first.remedy(), null);
        }
    }

    /** Returns a warning for each directory in which etcd could not store its data. etcd creates missing directories. */
    static List<Finding> dataProblems(Path dataDir, @Nullable Path walDir, DataDirectory data) {
        List<Finding> problems = new ArrayList<>();
        unwritableDirectory(dataDir, "its data").ifPresent(problems::add);
        if (walDir != null) {
            // etcd creates its first log beside this directory, and then renames it.
            unwritableDirectory(data.isInitialised() ? walDir : parent(walDir), "its write-ahead log")
                    .ifPresent(problems::add);
        }
        return problems;
    }

    /** Returns a warning for each log file without which etcd would not start. */
    static List<Finding> logProblems(Map<String, String> variables, EtcdVersion version) {
        return rotatesLog(variables, version)
                ? List.of()
                : logFiles(variables)
                        .filter(file -> !mayGetDirectoryLater(file, variables))
                        .flatMap(file -> unwritableLog(file).stream())
                        .toList();
    }

    /** Returns the warnings about log files that do not prove that etcd would fail. */
    static List<Finding> logWarnings(Map<String, String> variables, EtcdVersion version) {
        if (rotatesLog(variables, version)) {
            // With rotation, etcd creates the directory, and starts even if that fails.
            return logFiles(variables)
                    .flatMap(file -> unwritableDirectory(parent(file), "its log").stream())
                    .toList();
        }
        List<Finding> warnings = new ArrayList<>();
        if (version.isBefore(NEW_LOGGER)
                && logFiles(variables).findAny().isPresent()
                && !"zap".equals(variables.get("ETCD_LOGGER"))) {
            warnings.add(Finding.warning(
                    "ETCD_LOG_OUTPUTS names a file, so etcd " + version + " does not start with its default logger",
                    "set ETCD_LOGGER=zap, unless etcd has the flag --logger=zap"));
        }
        logFiles(variables)
                .filter(file -> mayGetDirectoryLater(file, variables))
                .forEach(file -> unwritableLog(file).ifPresent(warnings::add));
        return warnings;
    }

    /**
     * If etcd has a separate unit or a container, its start can provide the directory, as {@code LogsDirectory=} does. A start of this
     * tool never notifies systemd, so {@code NOTIFY_SOCKET} shows that it runs in etcd's own unit.
     */
    private static boolean mayGetDirectoryLater(Path file, Map<String, String> variables) {
        return !Files.exists(parent(file))
                && variables.getOrDefault("NOTIFY_SOCKET", "").isEmpty();
    }

    private static boolean rotatesLog(Map<String, String> variables, EtcdVersion version) {
        return !version.isBefore(NEW_LOGGER) && EtcdVariables.isOn(variables, "ETCD_ENABLE_LOG_ROTATION");
    }

    private static Stream<Path> logFiles(Map<String, String> variables) {
        return Stream.of(EtcdVariables.effective(variables, "ETCD_LOG_OUTPUTS").split(",", -1))
                .filter(output -> !STREAMS.contains(output))
                .flatMap(output -> file(output).stream());
    }

    private static Optional<Path> file(String output) {
        try {
            return Optional.ofNullable(
                            output.startsWith("file:") ? URI.create(output).getPath() : output)
                    .map(Path::of);
        } catch (IllegalArgumentException unknown) {
            // etcd accepts some names that Java cannot parse.
            return Optional.empty();
        }
    }

    private static Optional<Finding> unwritableDirectory(Path directory, String content) {
        Path existing = directory.toAbsolutePath();
        while (!Files.exists(existing)) {
            existing = parent(existing);
        }
        return Files.isWritable(existing)
                ? Optional.empty()
                : Optional.of(Finding.warning(
                        notWritable(existing) + ", so etcd could not store " + content + " in " + directory,
                        remedy(directory.toAbsolutePath())));
    }

    private static Optional<Finding> unwritableLog(Path file) {
        String consequence = ", so etcd could not open its log " + file;
        Path directory = parent(file);
        if (Files.isDirectory(file)) {
            return Optional.of(Finding.warning(file + " is a directory", "name a file in ETCD_LOG_OUTPUTS"));
        }
        if (!Files.isDirectory(directory)) {
            return Optional.of(Finding.warning("there is no directory " + directory + consequence, remedy(directory)));
        }
        Path existing = Files.exists(file) ? file : directory;
        // The remedy names the file, because etcd's user must not own a shared directory such as /var/log.
        return Files.isWritable(existing)
                ? Optional.empty()
                : Optional.of(Finding.warning(notWritable(existing) + consequence, remedy(file.toAbsolutePath())));
    }

    private static String notWritable(Path path) {
        return path + " is not writable for " + System.getProperty("user.name");
    }

    /** The remedy has both steps, because Linux reports a wrong owner before a read-only mount. */
    private static String remedy(Path path) {
        return "make sure that " + path + " exists and belongs to etcd's user, and add ReadWritePaths=" + path
                + " to etcd's unit";
    }

    private static Path parent(Path path) {
        return Objects.requireNonNullElse(path.toAbsolutePath().getParent(), path);
    }
}
