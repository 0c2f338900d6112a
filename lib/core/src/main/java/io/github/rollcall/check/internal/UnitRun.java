package io.github.rollcall.check.internal;

import io.github.rollcall.check.internal.LoadedUnit.Command;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Runs the command of an installed service once, with one more option, in a {@link UnitCopy}. The service itself is not started. */
@NullMarked
public final class UnitRun {
    private static final Duration STOP_INTERVAL = Duration.ofSeconds(1);

    private final LoadedUnit unit;
    private final String name = "rollcall-run-" + UUID.randomUUID().toString().substring(0, 8);

    private UnitRun(LoadedUnit unit) {
        this.unit = unit;
    }

    /**
     * Returns empty unless this host has the service and its settings files. A template provides a service for any name, so only
     * the files show that the service is set up.
     *
     * @param service the full name
     */
    public static Optional<UnitRun> of(String service) {
        if (!service.matches("[\\w:.\\\\@-]+") || !Files.isDirectory(Path.of("/run/systemd/system"))) {
            return Optional.empty();
        }
        LoadedUnit unit = new LocalSystemd(Runner::onThisHost).unit(service);
        boolean hasSettings = unit.environmentFiles().stream()
                .filter(file -> !file.isOptional())
                .flatMap(file -> file.path().stream())
                .noneMatch(file -> Files.notExists(Path.of(file)));
        return unit.text("LoadState").equals("loaded") && hasSettings
                ? Optional.of(new UnitRun(unit))
                : Optional.empty();
    }

    /**
     * Runs the command with this process's output streams, and returns its exit code.
     *
     * @param option becomes the first argument of the tool
     * @param shutdown stops the command as {@code systemctl stop} would stop the service
     * @throws RollcallException if the command cannot be run
     */
    public int run(String tool, String option, Shutdown shutdown) {
        if (!"root".equals(System.getProperty("user.name"))) {
            throw RollcallException.withRemedy(
                    ExitCode.REFUSED, "only root can run the command of " + unit.name(), "run it with sudo", null);
        }
        if (unit.isOn("NeedDaemonReload")) {
            throw RollcallException.withRemedy(
                    ExitCode.CONFIG,
                    "systemd has not loaded the changes to the files of " + unit.name(),
                    "run systemctl daemon-reload",
                    null);
        }
        List<String> line = new ArrayList<>(new UnitCopy(unit, name).run(command(tool, option)));
        line.addAll(line.indexOf("--"), lifeCycle());
        // Ctrl-C would kill systemd-run and leave the command running, so systemd-run gets its own session.
        line.addFirst("/usr/bin/setsid");
        Stream.of("ExecCondition", "ExecStartPost", "ExecStop", "ExecStopPost")
                .filter(setting -> !unit.commands(setting).isEmpty())
                .forEach(setting -> Log.of(tool).warn("the " + setting + "= of " + unit.name() + " is not run"));
        try {
            Process process = new ProcessBuilder(line)
                    .inheritIO()
                    .redirectInput(new File("/dev/null"))
                    .start();
            return await(process, shutdown);
        } catch (IOException e) {
            throw RollcallException.of(ExitCode.UNAVAILABLE, "cannot start systemd-run", e);
        }
    }

    private List<String> command(String tool, String option) {
        List<Command> commands = unit.commands("ExecStart");
        if (commands.size() == 1 && commands.getFirst().flags().stream().allMatch(Command.IGNORE_FAILURE::equals)) {
            List<String> words = new ArrayList<>(commands.getFirst().words());
            for (int i = 0; i < words.size(); i++) {
                if (words.get(i).equals(tool) || (words.get(i).endsWith("/" + tool) && isProgram(words.get(i)))) {
                    words.add(i + 1, option);
                    return words;
                }
            }
        }
        throw RollcallException.withRemedy(
                ExitCode.CONFIG,
                "the ExecStart= of " + unit.name() + " is not one plain command that starts " + tool,
                "run that command yourself, with " + option + " after " + tool,
                null);
    }

    /** A wrapper such as flock can have an argument with the tool's name. */
    private static boolean isProgram(String word) {
        return Files.isRegularFile(Path.of(word)) && Files.isExecutable(Path.of(word));
    }

    /** Returns the settings that a check does not need: the preparation, the priority and the way to stop. */
    private List<String> lifeCycle() {
        List<String> properties = new ArrayList<>(List.of(
                "Description=Manual run of " + unit.name(),
                "KillMode=" + unit.text("KillMode"),
                "TimeoutStopSec="
                        + unit.number("TimeoutStopUSec").map(us -> us + "us").orElse("infinity")));
        unit.number("Nice").ifPresent(nice -> properties.add("Nice=" + nice));
        unit.commands("ExecStartPre").forEach(command -> properties.add("ExecStartPre=" + text(command)));
        if (!unit.commands("ExecStartPre").isEmpty()) {
            properties.add("TimeoutStartSec=infinity");
        }
        return properties.stream().map(property -> "--property=" + property).toList();
    }

    private static String text(Command command) {
        String prefixes = (command.flags().contains(Command.IGNORE_FAILURE) ? "-" : "")
                + (command.flags().contains("no-env-expand") ? ":" : "")
                + (command.flags().contains("privileged") ? "+" : "")
                + (command.flags().contains("no-setuid") ? "!" : "");
        return command.words().stream()
                .map(word -> '"' + word.replaceAll("[\\\\\"]", "\\\\$0") + '"')
                .collect(Collectors.joining(" ", prefixes, ""));
    }

    /** The stop is repeated, because a signal can arrive before systemd-run has created the unit. */
    private int await(Process process, Shutdown shutdown) {
        CompletableFuture<Boolean> stopped = new CompletableFuture<>();
        shutdown.onRequest(() -> stopped.complete(true));
        CompletableFuture.anyOf(process.onExit(), stopped).join();
        while (process.isAlive()) {
            var _ = Runner.onThisHost(List.of("systemctl", "stop", name), Redirect.DISCARD);
            shutdown.sleep(STOP_INTERVAL);
        }
        // systemd counts a process that its own TERM has killed as a success.
        return stopped.isDone() && process.exitValue() == ExitCode.OK
                ? Shutdown.codeOf(shutdown.signal().orElse("TERM"))
                : process.exitValue();
    }
}
