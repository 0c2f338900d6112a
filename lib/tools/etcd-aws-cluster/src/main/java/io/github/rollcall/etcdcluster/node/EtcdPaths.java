package io.github.rollcall.etcdcluster.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.etcdcluster.files.DataDirectory;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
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
public final class EtcdPaths {
    private static final Set<String> STREAMS = Set.of("", "default", "stderr", "stdout", "systemd/journal");

    /** This version has log rotation, and its default logger can write to a file. */
    private static final EtcdVersion NEW_LOGGER = new EtcdVersion(3, 5, 0);

    /** The command of {@code etcd-in-group} sets this variable. An {@code Environment=} line would also apply to a user's command. */
    private static final String SHIPPED_UNIT = "ROLLCALL_UNIT_RUNS_ETCD";

    /** A directory that is created in place of an unmounted disk would look like a lost disk. */
    private static final String CHECK_MOUNT = "check that its disk is mounted. Then ";

    // These are the types of a file in its mode, as in inode(7).
    private static final int TYPE_MASK = 0xf000;
    private static final int SOCKET = 0xc000;
    private static final int PIPE = 0x1000;

    private EtcdPaths() {}

    /** Throws the first of the problems as a configuration error. */
    public static void refuseAny(List<Finding> problems) {
        if (!problems.isEmpty()) {
            Finding first = problems.get(0);
            throw RollcallException.withRemedy(ExitCode.CONFIG, first.detail(), first.remedy(), null);
        }
    }

    /** Returns a warning for each directory in which etcd could not store its data. etcd creates missing directories. */
    public static List<Finding> dataProblems(Path dataDir, @Nullable Path walDir, DataDirectory data) {
        List<Finding> problems = new ArrayList<>();
        unwritableDirectory(dataDir, "its data", CHECK_MOUNT + remedy(dataDir.toAbsolutePath()))
                .ifPresent(problems::add);
        if (walDir != null) {
            // etcd creates its first log beside this directory, and then renames it.
            unwritableDirectory(
                            data.isInitialised() ? walDir : parent(walDir),
                            "its write-ahead log",
                            CHECK_MOUNT + walRemedy(walDir.toAbsolutePath(), data))
                    .ifPresent(problems::add);
        }
        return problems;
    }

    /** Returns true if the unit's command states that etcd has this process's user and mounts. */
    public static boolean isSandboxOfEtcd(Map<String, String> variables) {
        return variables.containsKey(SHIPPED_UNIT);
    }

    /** Returns a warning if etcd could not rename its first write-ahead log to this directory. */
    public static List<Finding> walProblems(@Nullable Path walDir, DataDirectory data) {
        return walDir != null && !data.isInitialised() && isMountPoint(walDir)
                ? List.of(Finding.warning(
                        walDir + " is a mount point, so etcd could not create its write-ahead log",
                        "set ETCD_WAL_DIR to a directory below it, such as " + walDir.resolve("wal")))
                : List.of();
    }

    /** Returns a warning for each log output without which etcd would not start. */
    public static List<Finding> logProblems(Map<String, String> variables, EtcdVersion version) {
        List<String> outputs = outputs(variables).distinct().toList();
        if (outputs.size() > 1 && outputs.contains("default")) {
            return List.of(Finding.warning(
                    "etcd does not accept default beside another output in ETCD_LOG_OUTPUTS",
                    "replace default with stderr"));
        }
        return rotatesLog(variables, version)
                ? List.of()
                : logFiles(variables)
                        .filter(file -> !canBeCreated(parent(file)))
                        .flatMap(file -> unwritableLog(file).stream())
                        .toList();
    }

    /** Returns the warnings about log files that do not prove that etcd would fail. */
    public static List<Finding> logWarnings(Map<String, String> variables, EtcdVersion version) {
        if (rotatesLog(variables, version)) {
            // With rotation, etcd creates the directory, and starts even if that fails.
            return logFiles(variables)
                    .flatMap(file -> unwritableDirectory(parent(file), "its log", logDirectoryRemedy(file)).stream())
                    .toList();
        }
        // A wrapper of etcd, or a command between this tool and etcd, can create the directory.
        List<Finding> warnings = new ArrayList<>(logFiles(variables)
                .filter(file -> canBeCreated(parent(file)))
                .flatMap(file -> unwritableLog(file).stream())
                .toList());
        boolean needsZap = version.isBefore(NEW_LOGGER)
                && logFiles(variables).findAny().isPresent()
                && !"zap".equals(variables.get("ETCD_LOGGER"));
        if (needsZap) {
            warnings.add(Finding.warning(
                    "ETCD_LOG_OUTPUTS names a file, so etcd " + version + " does not start with its default logger",
                    "set ETCD_LOGGER=zap, unless etcd has the flag --logger=zap"));
        }
        return List.copyOf(warnings);
    }

    private static boolean rotatesLog(Map<String, String> variables, EtcdVersion version) {
        return !version.isBefore(NEW_LOGGER) && EffectiveVariables.isOn(variables, "ETCD_ENABLE_LOG_ROTATION");
    }

    private static Stream<String> outputs(Map<String, String> variables) {
        return Stream.of(EffectiveVariables.value(variables, "ETCD_LOG_OUTPUTS").split(",", -1));
    }

    private static Stream<Path> logFiles(Map<String, String> variables) {
        return outputs(variables).filter(output -> !STREAMS.contains(output)).flatMap(output -> file(output).stream());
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

    private static Path nearestExisting(Path path) {
        Path existing = path.toAbsolutePath();
        while (!Files.exists(existing)) {
            existing = parent(existing);
        }
        return existing;
    }

    private static boolean canBeCreated(Path directory) {
        Path existing = nearestExisting(directory);
        return !Files.exists(directory) && Files.isDirectory(existing) && Files.isWritable(existing);
    }

    private static Optional<Finding> unwritableDirectory(Path directory, String content, String remedy) {
        Path existing = nearestExisting(directory);
        return Files.isWritable(existing)
                ? Optional.empty()
                : Optional.of(Finding.warning(
                        notWritable(existing) + ", so etcd could not store " + content + " in " + directory, remedy));
    }

    private static Optional<Finding> unwritableLog(Path file) {
        String consequence = ", so etcd could not open its log " + file;
        Path directory = parent(file);
        if (Files.isDirectory(file)) {
            return Optional.of(Finding.warning(file + " is a directory", "name a file in ETCD_LOG_OUTPUTS"));
        }
        if (hasType(file, SOCKET) || (hasType(file, PIPE) && !Files.isWritable(file))) {
            // Under systemd, /dev/stdout is a socket. Under --check-unit, it can be a pipe that belongs to root.
            return Optional.of(Finding.warning(
                    file + " is a socket or a pipe that etcd could not open",
                    "name stdout, stderr or a regular file in ETCD_LOG_OUTPUTS"));
        }
        if (!Files.isDirectory(directory)) {
            return Optional.of(
                    Finding.warning("there is no directory " + directory + consequence, logDirectoryRemedy(file)));
        }
        Path existing = Files.exists(file) ? file : directory;
        // The remedy names the file, because etcd's user must not own a shared directory such as /var/log.
        return Files.isWritable(existing)
                ? Optional.empty()
                : Optional.of(Finding.warning(notWritable(existing) + consequence, remedy(file.toAbsolutePath())));
    }

    private static boolean hasType(Path file, int type) {
        try {
            return ((int) Files.getAttribute(file, "unix:mode") & TYPE_MASK) == type;
        } catch (IOException missing) {
            return false;
        }
    }

    /** etcd can replace a symbolic link, so a link to a mount point does not count. */
    private static boolean isMountPoint(Path directory) {
        try (Stream<String> mounts = Files.lines(Path.of("/proc/self/mounts"), ISO_8859_1)) {
            String path = directory.toAbsolutePath().normalize().toString();
            return mounts.anyMatch(mount -> mount.split(" ", -1)[1].equals(path));
        } catch (IOException notLinux) {
            return false;
        }
    }

    private static String notWritable(Path path) {
        return path + " is not writable for " + System.getProperty("user.name");
    }

    /** A node without data must be able to write to the parent directory. The remedy also applies to a member's replacement. */
    private static String walRemedy(Path walDir, DataDirectory data) {
        if (!isOnlyForEtcd(parent(walDir))) {
            return remedy(walDir) + ". On nodes without data and in the user data, also set ETCD_WAL_DIR="
                    + walDir.resolve("wal");
        }
        return remedy(parent(walDir)) + (data.isInitialised() ? ". That user must also own " + walDir : "");
    }

    private static String logDirectoryRemedy(Path file) {
        Path directory = parent(file);
        if (isOnlyForEtcd(directory)) {
            return remedy(directory);
        }
        Path own = directory.resolve("etcd");
        return remedy(own) + ". In ETCD_LOG_OUTPUTS, change the file to "
                + own.resolve(directory.relativize(file.toAbsolutePath()));
    }

    /** Any other directory may be shared, as {@code /var/lib} is, so no remedy gives it to etcd's user. */
    private static boolean isOnlyForEtcd(Path directory) {
        return String.valueOf(directory.getFileName()).contains("etcd");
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
