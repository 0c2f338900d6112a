package io.github.rollcall.check.internal;

import io.github.rollcall.check.internal.LoadedUnit.Command;
import io.github.rollcall.check.internal.LoadedUnit.EnvironmentFile;
import io.github.rollcall.check.internal.Report.Row;
import io.github.rollcall.check.internal.Runner.Output;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.TextFiles;
import io.github.rollcall.tool.internal.ToolDefaults;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Implements {@code --check-unit}. It runs the tool's commands of an installed unit with {@code --check}, in a transient unit.
 *
 * <p>The check never parses a unit file. It uses the unit that systemd has loaded, and the messages of {@code systemd-analyze verify}.
 * The installer and the Ansible role do not restart a serving unit whose report has the exit code 64, 77 or 78. A problem of the
 * check itself must therefore have another code.
 *
 * <ul>
 *   <li>{@code unit scripts}: A script that the unit calls is missing. Failed.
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
 *   <li>{@code timer}: systemd rejects an {@code OnCalendar=}, or the timer cannot be loaded. Failed.
 *   <li>{@code followed service}: A service in {@code BindsTo=} does not exist or is masked. Failed.
 *   <li>{@code followed service}: That service has failed, or only a socket starts it. Warning.
 *   <li>{@code restart policy}: A socket starts that service, and its {@code Restart=} is not {@code always}. Warning.
 * </ul>
 */
@NullMarked
public final class UnitCheck {
    /** The check of one command of the unit. An optional command can fail without preventing the start. */
    private record Check(List<String> words, boolean isOptional) {}

    /** systemd-run exits with this code if it cannot create the transient unit. */
    private static final int NOT_STARTED = 1;

    private final Systemd systemd;
    private final Runner runner;
    private final LoadedUnit unit;

    private UnitCheck(Systemd systemd, Runner runner, LoadedUnit unit) {
        this.systemd = systemd;
        this.runner = runner;
        this.unit = unit;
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
        Runner runner = Runner::onThisHost;
        return of(name.replaceFirst("\\.(service|timer)$", "") + ".service", tool, new LocalSystemd(runner), runner);
    }

    /** Checks the service that has this full name. */
    static Report of(String service, ToolDefaults tool, Systemd systemd, Runner runner) {
        LoadedUnit unit = systemd.unit(service);
        if (unit.isOn("NeedDaemonReload")) {
            return new Report(List.of(new Row("unit", outdated(service))));
        }
        if (!unit.text("LoadState").equals("loaded")) {
            throw RollcallException.withRemedy(
                    ExitCode.CONFIG,
                    "the unit " + service + " is " + unit.text("LoadState"),
                    "see systemctl status " + service,
                    null);
        }
        return new UnitCheck(systemd, runner, unit).check(tool);
    }

    private Report check(ToolDefaults defaults) {
        String tool = defaults.name();
        List<Check> commands = new ArrayList<>();
        for (String setting : List.of("ExecStartPre", "ExecStart")) {
            for (Command command : unit.commands(setting)) {
                boolean isOptional =
                        setting.equals("ExecStartPre") && command.flags().contains(Command.IGNORE_FAILURE);
                UnitCommand.withCheck(unit.name(), command, tool)
                        .ifPresent(words -> commands.add(new Check(words, isOptional)));
            }
        }
        if (commands.isEmpty()) {
            throw RollcallException.withRemedy(
                    ExitCode.CONFIG,
                    unit.name() + " does not start the command " + tool,
                    "give --check-unit to the installed command that its ExecStart= names",
                    null);
        }
        Finding files = files();
        List<Row> rows = new ArrayList<>(List.of(new Row("unit", files)));
        missingScripts().ifPresent(failure -> rows.add(new Row("unit scripts", failure)));
        if (UnitActivity.of(unit) == UnitActivity.FAILED) {
            rows.add(new Row("unit state", failedRun()));
        }
        rows.addAll(new IgnoredLines(unit, systemd.verify(unit.name())).rows());
        unit.environmentFiles()
                .forEach(file ->
                        file.path().map(Path::of).flatMap(this::settings).ifPresent(rows::add));
        RelatedUnits related = new RelatedUnits(systemd, unit);
        rows.addAll(related.rows());
        if (!files.isFailed()) {
            commands.forEach(command -> rows.addAll(rowsOf(command, defaults)));
            List<StopTimeCheck> daemons = daemons(defaults);
            unit.duration("TimeoutStopUSec")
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
                "the last run of " + unit.name() + " has failed (" + unit.text("Result") + ")",
                "see journalctl -u " + unit.name());
    }

    private Finding files() {
        String user = unit.text("User");
        return missingFiles(file -> !file.isOptional())
                .findFirst()
                .map(file -> Finding.failed(
                        ExitCode.CONFIG,
                        unit.name() + " needs the file " + file,
                        "create it as the comments in 'systemctl cat " + unit.name() + "' describe"))
                .orElseGet(
                        () -> Finding.ok(unit.name() + " is checked as the user " + (user.isEmpty() ? "root" : user)));
    }

    private Stream<String> missingFiles(Predicate<EnvironmentFile> isSelected) {
        return unit.environmentFiles().stream()
                .filter(isSelected)
                .flatMap(file -> file.path().stream())
                .filter(file -> Files.notExists(Path.of(file)));
    }

    /** Runs the unit's own test of its scripts, which only reads. */
    private Optional<Finding> missingScripts() {
        return unit.commands("ExecStartPre").stream()
                .filter(command -> command.line().matches("(/usr/bin/env PATH=\\S+ |\\S+/)require-scripts\\.sh .*"))
                .map(command -> Stream.concat(Stream.of("env"), command.words().stream())
                        .toList())
                .filter(command -> runner.run(command, Redirect.INHERIT).exit() != 0)
                .findFirst()
                .map(command -> Finding.failed(
                        ExitCode.CONFIG,
                        unit.name() + " cannot start without the script that the message on stderr names",
                        "see docs/install-reference.md#the-scripts-of-the-units"));
    }

    /** Returns the finding for a unit whose files have changed since systemd loaded them. */
    static Finding outdated(String unit) {
        return Finding.failed(
                ExitCode.UNAVAILABLE,
                unit + " was not checked, because systemd has not loaded the changes to its files",
                "run systemctl daemon-reload, and repeat the check");
    }

    /** Returns a row if a settings file has lines without effect. */
    private Optional<Row> settings(Path file) {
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

    private List<Row> rowsOf(Check command, ToolDefaults tool) {
        UnitCopy copy = newCopy();
        Output output = runner.run(copy.run(command.words()), Redirect.INHERIT);
        List<Row> rows = explain(command, output.exit(), tool)
                .map(finding -> List.of(new Row("command", finding)))
                .or(() -> Report.parse(output.text())
                        .filter(report -> report.exit() == output.exit())
                        .map(Report::rows))
                .orElseGet(() -> List.of(new Row("command", withoutReport(output.exit(), copy))));
        return command.isOptional()
                ? rows.stream()
                        .map(row ->
                                new Row(row.check(), row.finding().orWarning("this ExecStartPre= command is optional")))
                        .toList()
                : rows;
    }

    private static Finding withoutReport(int exit, UnitCopy copy) {
        return Finding.failed(
                exit >= ExitCode.USAGE && exit <= ExitCode.CONFIG ? exit : ExitCode.CONFIG,
                "the unit's command exited with " + exit + " before it could run the checks",
                "see the message on stderr, or journalctl -u " + copy.name());
    }

    /** Returns a finding if the unit may start although its check has failed. */
    private Optional<Finding> explain(Check command, int exit, ToolDefaults tool) {
        if (exit == NOT_STARTED
                && runner.run(newCopy().run(List.of("/bin/true")), Redirect.DISCARD)
                                .exit()
                        == NOT_STARTED) {
            return Optional.of(Finding.failed(
                    ExitCode.UNAVAILABLE,
                    "the check could not run, because systemd-run did not start a copy of the unit",
                    "see the message on stderr"));
        }
        if (exit != ExitCode.USAGE) {
            return Optional.empty();
        }
        if (lacksCheck(command.words(), tool)) {
            return Optional.of(Finding.notChecked("the unit runs a subcommand that has no --check"));
        }
        return missingFiles(file -> file.pattern().matches("(/var)?/run/.*"))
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
        return unit.commands("ExecStart").stream()
                .flatMap(command -> UnitCommand.withEcho(unit.name(), command, tool.name()).stream())
                .map(echo -> runner.run(newCopy().run(echo), Redirect.DISCARD))
                .filter(output -> output.exit() == 0)
                .map(output -> new StopTimeCheck(tool, unit, output.text()))
                .toList();
    }

    private Optional<Finding> watchdog() {
        return systemd.hasWatchdog(unit.name())
                ? Optional.of(Finding.warning(
                        "WatchdogSec= watches elb-presence instead of the server, so a hung server is not restarted",
                        "to watch the server, " + StopSignalCheck.FOLLOW_THE_SERVER))
                : Optional.empty();
    }

    private UnitCopy newCopy() {
        return new UnitCopy(
                unit, "rollcall-check-" + UUID.randomUUID().toString().substring(0, 8));
    }
}
