package io.github.rollcall.elbpresence.targets;

import io.github.rollcall.elbpresence.targets.StopRule.Choice;
import io.github.rollcall.elbpresence.targets.StopRule.Role;
import io.github.rollcall.tool.OptionGroup;
import io.github.rollcall.tool.StartupPatience;
import io.github.rollcall.tool.internal.UnitDefault;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The timeouts and intervals of elb-presence. Use it as a {@code @Mixin}. */
@NullMarked
@Command(optionListHeading = "Timing:%n")
public final class TimingOptions extends OptionGroup {
    /** This stands for an interval that never elapses. */
    public static final Duration NEVER = Duration.ofDays(36_500);

    /** The unit's marks are below this folder. Tests replace it. */
    public Path fileSystemRoot = Path.of("/");

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            description = "With --register-only, retry failures and wait this long for the instance to be in service.")
    public @Nullable Duration serviceTimeout;

    @Option(
            names = "--drain-timeout",
            preprocessor = UnitDefault.class,
            paramLabel = "DURATION",
            description =
                    "After deregistering, wait at most this long for the drain (default: 5s to 30s with a command,"
                            + " and otherwise wait only for a termination hook).")
    public @Nullable Duration drainTimeout;

    @Option(
            names = "--soft-drain",
            description =
                    "Accept a drain that outlasts --drain-timeout (then 30s by default), and end the wait early if no"
                            + " other member can serve (default: on with a command and in the shipped units).")
    private boolean softDrain;

    @Option(
            names = "--no-soft-drain",
            description =
                    "Wait only if an option asks for it, and fail if the drain outlasts --drain-timeout. Includes --no-take-turns.")
    private boolean noSoftDrain;

    @Option(
            names = "--take-turns",
            description = "Delay a restart that would leave fewer than half of the hosts in service. Includes"
                    + " --soft-drain (default: on in elb-presence@.service).")
    private boolean takeTurns;

    @Option(names = "--no-take-turns", description = "Do not delay a restart for other hosts.")
    private boolean noTakeTurns;

    @Option(
            names = "--linger",
            paramLabel = "DURATION",
            description =
                    "After the drain, wait this much longer (default: 0, but the shipped units wait until 150s after"
                            + " a deregistration from a Network Load Balancer).")
    private @Nullable Duration linger;

    @Option(
            names = "--stop-timeout",
            paramLabel = "DURATION",
            defaultValue = "90s",
            description =
                    "How long a failing deregistration is retried if no termination hook is waiting (default: ${DEFAULT-VALUE}).")
    public Duration stopTimeout = Duration.ofSeconds(90);

    @Mixin
    public StartupPatience startupPatience = new StartupPatience();

    public Duration reassertInterval = NEVER;

    /** This is null if the options are not part of a command line. */
    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec spec;

    /** Creates the options with their defaults. */
    public TimingOptions() {}

    @Option(
            names = "--reassert",
            paramLabel = "DURATION",
            description = "Check the registration this often, and register again if another client removed the"
                    + " instance (default: never).")
    void setReassert(Duration interval) {
        check(!interval.isZero(), "--reassert is 0: expected more than 0");
        reassertInterval = interval;
    }

    /** Returns the variables that systemd has set. */
    public Map<String, String> variables() {
        return environment();
    }

    /** Returns the waits of the daemon. With a command, this can send a request to systemd. */
    public StopWaits ofDaemon(List<String> command) {
        check(
                !noSoftDrain || !(softDrain || takeTurns),
                "--no-soft-drain cannot be combined with --soft-drain or --take-turns");
        check(!noTakeTurns || !takeTurns, "--no-take-turns cannot be combined with --take-turns");
        Role role = isFollowingUnit() ? Role.FOLLOWS_SERVICE : command.isEmpty() ? Role.ALONE : Role.RUNS_COMMAND;
        return StopRule.choose(
                given(choice(softDrain, noSoftDrain), choice(takeTurns, noTakeTurns)),
                role,
                ServiceManager.detect(environment(), !command.isEmpty() && !noSoftDrain));
    }

    /** Returns the waits of a mode that exits after one step. */
    public StopWaits ofOneStep() {
        return StopRule.choose(given(Choice.OFF, Choice.OFF), Role.ALONE, new ServiceManager.Other());
    }

    /** Returns true under one of the two shipped units, which have set one of these variables. */
    public boolean isShippedUnit() {
        return isFollowingUnit() || environment().containsKey("ROLLCALL_STATE_DIRECTORY");
    }

    /** The unit sets a variable and not an option, so that its defaults also apply if a drop-in replaces {@code ExecStart=}. */
    private boolean isFollowingUnit() {
        return "elb-presence@".equals(environment().get("ROLLCALL_UNIT"));
    }

    private StopRule.Given given(Choice soft, Choice turns) {
        Optional<Duration> givenStopTimeout = Optional.ofNullable(spec)
                .map(command -> command.commandLine().getParseResult())
                .filter(parsed -> parsed.hasMatchedOption("--stop-timeout"))
                .map(_ -> stopTimeout);
        return new StopRule.Given(
                soft, turns, Optional.ofNullable(drainTimeout), Optional.ofNullable(linger), givenStopTimeout);
    }

    private static Choice choice(boolean isOn, boolean isOff) {
        return isOn ? Choice.ON : isOff ? Choice.OFF : Choice.DEFAULT;
    }
}
