package io.github.rollcall.check.internal;

import io.github.rollcall.check.internal.Report.Row;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.TextFiles;
import io.github.rollcall.tool.internal.ToolDefaults;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Implements {@code --check-unit}. It runs the tool's commands of an installed unit with {@code --check}, in a transient unit.
 *
 * <p>The check reads the unit and its drop-ins, and runs the command in a transient unit. It also
 * looks for mistakes that systemd accepts with at most a line in the journal.
 *
 * <ul>
 *   <li>{@code unit state}: The last run of the unit has failed. Warning.
 *   <li>{@code unit sections}: A setting is outside its section, as in a drop-in without {@code [Service]}. Warning; the
 *       setting is not applied.
 *   <li>{@code unit values}: systemd ignores a line of {@code [Service]}, such as a number with a comment after it. Warning;
 *       the setting is not applied.
 *   <li>{@code settings file}: A line starts with {@code export}, is not an assignment, or has a quote that is not closed.
 *       Warning.
 *   <li>{@code settings file}: A variable is unused, and resembles a known one or starts with {@code CLUSTERCRON_} or
 *       {@code ROLLCALL_}. Other variables may belong to a job. Warning.
 *   <li>{@code settings file}: A drop-in has replaced {@code ExecStart=}, so that one of the unit's {@code ROLLCALL_} variables
 *       has no effect. Warning.
 *   <li>{@code stop timeout}: {@code TimeoutStopSec} does not exceed the time that the tool may need to stop. Warning.
 *   <li>{@code stop signal}: The tool runs a server, and {@code KillMode} or the stop signal defeats the drain. Warning.
 *   <li>{@code stop command}: The tool runs a server, and an {@code ExecStop=} does not use {@code $MAINPID}. Warning.
 *   <li>{@code watchdog}: The tool runs a server, and feeds the unit's watchdog in its place. Warning.
 *   <li>{@code server socket}: The tool runs a server, which cannot get the unit's socket. Warning.
 *   <li>{@code taking turns}: The unit cannot tell a restart from a stop, or cannot extend its stop timeout. Warning.
 *   <li>{@code held services}: An active service is ordered after a service that waits for its turn. Warning.
 *   <li>{@code shutdown order}: etcd-presence lingers, and a service that stops Compose is not ordered before it. Warning.
 *   <li>{@code timer}: The timer is disabled, stopped or masked. Warning.
 *   <li>{@code timer}: {@code systemd-analyze calendar} rejects an {@code OnCalendar=}, or the timer cannot be loaded. Failed.
 *   <li>{@code followed service}: A service in {@code BindsTo=} does not exist or is masked. Failed.
 *   <li>{@code followed service}: That service has failed, or only a socket starts it. Warning.
 *   <li>{@code restart policy}: A socket starts that service, and its {@code Restart=} is not {@code always}. Warning.
 * </ul>
 */
@NullMarked
public final class UnitCheck {
    /** The exit code and the standard output of a command. */
    record Output(int exit, String text) {}

    /** The check of one command of the unit. An optional command can fail without preventing the start. */
    private record Command(List<String> words, boolean isOptional) {}

    /** Runs {@code systemd-run} or {@code systemd-analyze}, and waits for it. With {@code PIPE}, the output includes stderr. */
    interface Runner {
        Output run(List<String> command, Redirect errors);
    }

    /** Matches the result of {@code systemd-analyze timespan}, except infinity, which has 20 digits. */
    private static final Pattern MICROSECONDS = Pattern.compile("(?m)s: (\\d{1,18})$");

    private final Systemd systemd;
    private final Runner runner;
    private final UnitFile unit;
    private final Map<String, String> shown;

    private UnitCheck(Systemd systemd, Runner runner, UnitFile unit, Map<String, String> shown) {
        this.systemd = systemd;
        this.runner = runner;
        this.unit = unit;
        this.shown = shown;
    }

    /**
     * Checks a unit.
     *
     * @param tool the command that the unit must run
     * @throws RollcallException if the unit cannot be checked
     */
    public static Report of(String name, ToolDefaults tool) {
        if (!name.matches("[\\w:.\\\\][\\w:.\\\\@-]*") || name.matches(".*@(\\.service|\\.timer)?")) {
            throw new RollcallException(
                    ExitCode.USAGE,
                    "--check-unit is " + Printable.quote(name)
                            + ": expected the name of a service, with its instance if it is a template");
        }
        if (!"root".equals(System.getProperty("user.name"))) {
            throw RollcallException.withRemedy(ExitCode.REFUSED, "--check-unit needs root", "run it with sudo", null);
        }
        return of(name.replaceFirst("\\.(service|timer)$", "") + ".service", tool, new Systemctl(), UnitCheck::run);
    }

    /** Checks the service that has this full name. */
    static Report of(String service, ToolDefaults tool, Systemd systemd, Runner runner) {
        Map<String, String> shown = systemd.show(
                service, "Id,LoadState,User,Group,NeedDaemonReload,TimeoutStopUSec," + UnitActivity.PROPERTIES);
        if (!"loaded".equals(shown.get("LoadState"))) {
            throw RollcallException.withRemedy(
                    ExitCode.CONFIG,
                    "the unit " + service + " is " + shown.get("LoadState"),
                    "see systemctl status " + service,
                    null);
        }
        String id = shown.getOrDefault("Id", service);
        // The command takes a path, but finds the unit and its drop-ins in all of systemd's folders.
        Output verified = runner.run(
                List.of("systemd-analyze", "verify", "--man=no", "/etc/systemd/system/" + id), Redirect.PIPE);
        RejectedValues rejected = new RejectedValues(systemd.read(id), verified.text());
        return new UnitCheck(systemd, runner, rejected.accepted(), shown).check(tool, rejected);
    }

    private Report check(ToolDefaults defaults, RejectedValues rejected) {
        String tool = defaults.name();
        List<Command> commands = Stream.of("ExecStartPre", "ExecStart")
                .flatMap(key -> unit.values(key).stream()
                        .flatMap(line -> UnitCommand.withCheck(unit, line, tool).stream()
                                .map(words -> new Command(words, key.equals("ExecStartPre") && line.startsWith("-")))))
                .toList();
        if (commands.isEmpty()) {
            throw RollcallException.withRemedy(
                    ExitCode.CONFIG,
                    unit.name() + " does not start the command " + tool,
                    "give --check-unit to the installed command that its ExecStart= names",
                    null);
        }
        Finding files = files();
        List<Row> rows = new ArrayList<>(List.of(new Row("unit", files)));
        if (UnitActivity.of(shown) == UnitActivity.FAILED) {
            rows.add(new Row("unit state", failedRun()));
        }
        rejected.unit().ignoredSettings().ifPresent(ignored -> rows.add(new Row("unit sections", ignored)));
        rejected.warning().ifPresent(warning -> rows.add(new Row("unit values", warning)));
        unit.values("EnvironmentFile").forEach(value -> settings(value).ifPresent(rows::add));
        RelatedUnits related = new RelatedUnits(systemd, unit);
        rows.addAll(related.rows());
        if (!files.isFailed()) {
            commands.forEach(command -> rows.addAll(rowsOf(command, defaults)));
            List<StopTimeCheck> daemons = daemons(defaults);
            stopLimit()
                    .flatMap(limit -> daemons.stream()
                            .flatMap(daemon -> daemon.against(limit).stream())
                            .findFirst())
                    .ifPresent(warning -> rows.add(new Row("stop timeout", warning)));
            if (daemons.stream().anyMatch(StopTimeCheck::runsServer)) {
                StopSignalCheck.of(unit).ifPresent(warning -> rows.add(new Row("stop signal", warning)));
                StopSignalCheck.ofStopCommands(unit).ifPresent(warning -> rows.add(new Row("stop command", warning)));
                watchdog().ifPresent(warning -> rows.add(new Row("watchdog", warning)));
                rows.addAll(related.serverSocket());
            }
            if (daemons.stream().anyMatch(StopTimeCheck::takesTurns)) {
                rows.add(new Row("taking turns", TurnUnitCheck.of(unit)));
                rows.addAll(related.heldServices());
            }
            if (daemons.stream().anyMatch(StopTimeCheck::lingersForContainers)) {
                rows.addAll(related.composeUnits());
            }
        }
        return new Report(rows);
    }

    private Finding failedRun() {
        return Finding.warning(
                "the last run of " + unit.name() + " has failed (" + shown.get("Result") + ")",
                "see journalctl -u " + unit.name());
    }

    private Finding files() {
        for (String value : unit.values("EnvironmentFile")) {
            String file = unit.expand(value);
            if (file.matches("/[^*?\\[]*") && Files.notExists(Path.of(file))) {
                return Finding.failed(
                        ExitCode.CONFIG,
                        unit.name() + " needs the file " + file,
                        "create it as the comments in 'systemctl cat " + unit.name() + "' describe");
            }
        }
        if ("yes".equals(shown.get("NeedDaemonReload"))) {
            return outdated(unit.name());
        }
        String user = shown.getOrDefault("User", "");
        return Finding.ok(unit.name() + " is checked as the user " + (user.isEmpty() ? "root" : user));
    }

    /** Returns the warning for a unit whose files have changed since systemd loaded them. */
    static Finding outdated(String unit) {
        return Finding.warning(
                "the files of " + unit + " were checked, but systemd still uses an earlier version",
                "run systemctl daemon-reload");
    }

    /** Returns a row if a settings file has lines without effect. */
    private Optional<Row> settings(String value) {
        Path file = Path.of(unit.expand(value).replaceFirst("^-", ""));
        if (!Files.isRegularFile(file)) {
            return Optional.empty();
        }
        try {
            List<String> problems = SettingsFile.problems(unit, TextFiles.read(file));
            return problems.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new Row(
                            "settings file",
                            Finding.warning(
                                    file + ": " + String.join("; ", problems),
                                    "to correct a line, see docs/install.md#changing-a-setting")));
        } catch (RollcallException e) {
            return Optional.of(new Row("settings file", Finding.notChecked(e.problem())));
        } catch (IOException e) {
            return Optional.of(new Row(
                    "settings file", Finding.notChecked("cannot read " + file + ": " + RollcallException.reason(e))));
        }
    }

    private List<Row> rowsOf(Command command, ToolDefaults tool) {
        String copy = nameOfCopy();
        Output output = runInCopy(copy, command.words(), Redirect.INHERIT);
        Optional<Finding> explained =
                output.exit() == ExitCode.USAGE ? explainUsageError(command, tool) : Optional.empty();
        if (explained.isPresent()) {
            return List.of(new Row("command", explained.get()));
        }
        return Report.parse(output.text())
                .filter(report -> report.exit() == output.exit())
                .map(Report::rows)
                .orElseGet(() -> List.of(new Row(
                        "command",
                        Finding.failed(
                                output.exit() >= ExitCode.USAGE && output.exit() <= ExitCode.CONFIG
                                        ? output.exit()
                                        : ExitCode.CONFIG,
                                "the unit's command exited with " + output.exit() + " before it could run the checks",
                                "see the message on stderr, or journalctl -u " + copy))));
    }

    /** Returns a finding if the unit may start despite a usage error, because exit code 64 stops the installer. */
    private Optional<Finding> explainUsageError(Command command, ToolDefaults tool) {
        if (lacksCheck(command.words(), tool)) {
            return Optional.of(Finding.notChecked("the unit runs a subcommand that has no --check"));
        }
        if (command.isOptional()) {
            return Optional.of(Finding.warning(
                    "the check of an optional ExecStartPre= command reported a usage error",
                    "see the message on stderr"));
        }
        return unit.values("EnvironmentFile").stream()
                .map(value -> unit.expand(value).replaceFirst("^-", ""))
                .filter(file -> file.matches("(/var)?/run/[^*?\\[]*") && Files.notExists(Path.of(file)))
                .findFirst()
                .map(
                        file -> Finding.failed(
                                ExitCode.CONFIG,
                                "the unit's command reported a usage error, and " + file + " does not exist",
                                "see the message on stderr; if the unit creates that file, repeat the check while the unit runs"));
    }

    private static boolean lacksCheck(List<String> command, ToolDefaults tool) {
        return command.stream()
                .flatMap(script -> Stream.of(script.split("\\s+")))
                .anyMatch(word -> tool.isSubcommandWithout(word, "--check"));
    }

    /** systemd and the unit's shell expand the variables, so that the check sees the same values as the tool. */
    private List<StopTimeCheck> daemons(ToolDefaults tool) {
        return unit.values("ExecStart").stream()
                .flatMap(line -> UnitCommand.withEcho(unit, line, tool.name()).stream())
                .map(echo -> runInCopy(nameOfCopy(), echo, Redirect.DISCARD))
                .filter(output -> output.exit() == 0)
                .map(output -> new StopTimeCheck(tool, output.text()))
                .toList();
    }

    /** Returns {@code TimeoutStopSec=} from the unit's files or systemd's default, unless it is infinite or malformed. */
    private Optional<Duration> stopLimit() {
        return timespan(unit.settings().stream()
                .filter(setting -> setting.key().matches("Timeout(Stop)?Sec"))
                .map(UnitFile.Setting::value)
                .reduce(shown.getOrDefault("TimeoutStopUSec", "infinity"), (earlier, later) -> later));
    }

    private Optional<Finding> watchdog() {
        return Optional.of(unit.last("WatchdogSec"))
                .filter(value -> !value.isEmpty())
                .flatMap(this::timespan)
                .filter(limit -> !limit.isZero())
                .map(limit -> Finding.warning(
                        "WatchdogSec= watches elb-presence instead of the server, so a hung server is not restarted",
                        "to watch the server, " + StopSignalCheck.FOLLOW_THE_SERVER));
    }

    private Optional<Duration> timespan(String value) {
        return MICROSECONDS
                .matcher(runner.run(List.of("systemd-analyze", "timespan", "--", value), Redirect.DISCARD)
                        .text())
                .results()
                .findFirst()
                .map(found -> Duration.of(Long.parseLong(found.group(1)), ChronoUnit.MICROS));
    }

    private static String nameOfCopy() {
        return "rollcall-check-" + UUID.randomUUID().toString().substring(0, 8);
    }

    private Output runInCopy(String copy, List<String> command, Redirect errors) {
        List<String> line = new ArrayList<>(List.of(
                "systemd-run",
                "--quiet",
                "--wait",
                "--pipe",
                "--collect",
                "--unit=" + copy,
                "--description=Check of " + unit.name()));
        UnitCopy.properties(unit, shown).forEach(property -> line.add("--property=" + property));
        line.add("--setenv=" + UnitActivity.of(shown).assignment());
        line.add("--");
        line.addAll(command);
        return runner.run(line, errors);
    }

    private static final class Systemctl implements Systemd {
        @Override
        public Map<String, String> show(String unit, String properties) {
            return parse(systemctl("show", "--property=" + properties, "--", unit));
        }

        @Override
        public List<Map<String, String>> showServices(String properties) {
            return Stream.of(systemctl("show", "--property=" + properties, "--", "*.service")
                            .split("\n\n"))
                    .map(Systemctl::parse)
                    .toList();
        }

        /** A property such as {@code ExecStop} has one line for each command. */
        private static Map<String, String> parse(String text) {
            Map<String, String> shown = new HashMap<>();
            text.lines()
                    .map(line -> line.split("=", 2))
                    .filter(pair -> pair.length == 2)
                    .forEach(pair -> shown.merge(pair[0], pair[1], (earlier, later) -> earlier + "\n" + later));
            return shown;
        }

        @Override
        public UnitFile read(String unit) {
            // In the output of systemctl cat, a comment can look like the start of another file.
            Map<String, String> paths = show(unit, "FragmentPath,DropInPaths");
            List<String> files = new ArrayList<>(UnitFile.dropInPaths(paths.getOrDefault("DropInPaths", "")));
            files.add(0, paths.getOrDefault("FragmentPath", ""));
            UnitFile parsed = new UnitFile(unit, List.of());
            for (String file : files) {
                parsed = parsed.with(file, text(file));
            }
            return parsed;
        }

        private static String text(String file) {
            // Without a UTF-8 locale, only a URI can name a file that has other characters than ASCII.
            String encoded = URLEncoder.encode(file, StandardCharsets.UTF_8)
                    .replace("+", "%20")
                    .replace("%2F", "/");
            Path path = Path.of(URI.create(encoded.replaceFirst("^/?", "file:///")));
            try {
                return new String(Files.readAllBytes(path), StandardCharsets.UTF_8);
            } catch (IOException e) {
                throw RollcallException.withRemedy(
                        ExitCode.UNAVAILABLE,
                        "cannot read " + Printable.escape(file) + ": " + RollcallException.reason(e),
                        "if you have deleted that file, run systemctl daemon-reload",
                        e);
            }
        }

        @Override
        public boolean isCalendar(String value) {
            return run(List.of("systemd-analyze", "calendar", "--", value), Redirect.DISCARD)
                            .exit()
                    == 0;
        }
    }

    private static String systemctl(String... arguments) {
        Output output = run(
                Stream.concat(Stream.of("systemctl", "--no-pager"), Stream.of(arguments))
                        .toList(),
                Redirect.INHERIT);
        if (output.exit() != 0) {
            throw new RollcallException(
                    ExitCode.UNAVAILABLE, "systemctl " + arguments[0] + " exited with " + output.exit());
        }
        return output.text();
    }

    private static Output run(List<String> command, Redirect errors) {
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectError(errors).redirectErrorStream(errors.equals(Redirect.PIPE));
        builder.environment().put("SYSTEMD_COLORS", "0");
        try {
            Process process = builder.start();
            process.getOutputStream().close();
            String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return new Output(process.onExit().join().exitValue(), text);
        } catch (IOException e) {
            throw RollcallException.of(ExitCode.CONFIG, "--check-unit needs systemd", e);
        }
    }
}
