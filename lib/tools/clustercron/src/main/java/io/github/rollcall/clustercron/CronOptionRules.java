package io.github.rollcall.clustercron;

import io.github.rollcall.clustercron.election.Fleet;
import io.github.rollcall.clustercron.history.Expectation;
import io.github.rollcall.clustercron.history.JobNames;
import io.github.rollcall.clustercron.slot.DurationText;
import io.github.rollcall.clustercron.slot.Grace;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The rules for the options of a job. Every node applies them before it calls AWS. */
@NullMarked
final class CronOptionRules {
    private static final Duration SHORTEST_SLOT = Duration.ofSeconds(2);
    private static final int MOST_RETRIES = 1_000;

    private final CronOptions options;

    CronOptionRules(CronOptions options) {
        this.options = options;
    }

    /**
     * Checks the values and the combination of the options.
     *
     * @throws RollcallException with {@link ExitCode#USAGE} if they are invalid
     */
    void check() {
        checkOrder();
        checkNoTestOptionInCommand();
        checkSlot();
        if (options.job != null) {
            JobNames.checked("--job", options.job);
        }
        check(
                options.timeout == null || !options.timeout.isZero(),
                "--timeout is 0: expected a duration, or no --timeout");
        check(
                options.retries >= 0 && options.retries <= MOST_RETRIES,
                "--retries is " + options.retries + ": expected 0 to " + MOST_RETRIES);
        check(!options.noOverlap || options.job != null, "--no-overlap requires --job");
        check(options.expectEvery == null || options.usesStore(), "--expect-every requires --job");
        check(
                !(options.expectEvery instanceof Expectation.Every every
                        && every.interval().isZero()),
                "--expect-every is 0: expected a duration, or none");
        checkExitCode("--skip-exit-code", options.skipExitCode);
        checkExitCode("--stop-exit-code", options.stopExitCode);
        checkExitCode("--timeout-exit-code", options.timeoutExitCode);
        check(options.timeoutExitCode == null || options.timeout != null, "--timeout-exit-code requires --timeout");
        check(
                !options.keepOutput || options.usesStore() || options.hasPing(),
                "--keep-output requires --job or --ping");
        if (options.command().isEmpty()) {
            check(options.job == null || options.slot != null, "--job requires --slot or a command");
            check(!options.now, "--now requires a command");
            check(!options.noOverlap, "--no-overlap requires a command");
            check(!options.protectFromScaleIn, "--protect-from-scale-in requires a command");
            // Every node would exit with 0, so a timer whose command is missing would succeed without running a job.
            check(options.skipExitCode != 0, "--skip-exit-code 0 requires a command");
            check(!Objects.equals(options.stopExitCode, 0), "--stop-exit-code 0 requires a command");
            check(options.retries == 0, "--retries requires a command");
            check(options.ping == null, "--ping requires a command");
            check(!options.keepOutput, "--keep-output requires a command");
        }
    }

    /** Everything after the type is the name and the command, so a misplaced option would be noticed only on the master. */
    private void checkOrder() {
        for (String word :
                options.words.isEmpty() ? List.of(options.name) : List.of(options.name, options.words.get(0))) {
            if (word.startsWith("-") && !word.matches("(?s)--(\\s.*)?") && !word.equals("-")) {
                // The value of an option may be a secret.
                String option = word.split("[=\\s]", 2)[0];
                throw usage(Printable.quote(option) + " looks like an option; put all options before '" + options.kind
                        + "'");
            }
        }
        check(
                options.kind != Fleet.Kind.asg || !options.name.isBlank(),
                "NAME is empty: expected an Auto Scaling group, or self");
    }

    /**
     * Refuses an option that promises to run nothing if it follows the command, because the job would run. With a load balancer
     * it remains an argument of the command, as in the original clustercron, for a job such as {@code aide --check}.
     */
    private void checkNoTestOptionInCommand() {
        if (options.kind != Fleet.Kind.asg
                || options.words.isEmpty()
                || options.words.get(0).equals("--")) {
            return;
        }
        for (String option : List.of("--check", "--explain")) {
            if (options.words.contains(option)) {
                throw usage("'" + option + "' follows the command; put it before 'asg', or put '--' before the command"
                        + " if it is the command's own option");
            }
        }
    }

    private void checkSlot() {
        if (options.slot == null) {
            check(options.grace instanceof Grace.Default, "--grace requires --slot");
            check(options.timeZone == null, "--time-zone requires --slot");
            return;
        }
        check(
                options.slot.shortest().compareTo(SHORTEST_SLOT) >= 0,
                "--slot is " + options.slot + ": expected at least " + Durations.format(SHORTEST_SLOT));
        if (options.grace instanceof Grace.Of given) {
            check(
                    given.period().compareTo(options.slot.shortest()) < 0,
                    "--grace is " + DurationText.of(given.period()) + ": expected less than --slot, " + options.slot);
        }
        check(
                options.job != null,
                "--slot requires --job; to keep an existing job's slots, history and pause, use the name that 'clustercron jobs' prints");
    }

    private static void checkExitCode(String option, @Nullable Integer code) {
        check(code == null || (code >= 0 && code <= 255), option + " is " + code + ": expected 0 to 255");
    }

    private static void check(boolean isValid, String message) {
        if (!isValid) {
            throw usage(message);
        }
    }

    private static RollcallException usage(String message) {
        return new RollcallException(ExitCode.USAGE, message);
    }
}
