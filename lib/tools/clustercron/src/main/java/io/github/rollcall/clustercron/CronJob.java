package io.github.rollcall.clustercron;

import io.github.rollcall.clustercron.internal.jobs.Expectation;
import io.github.rollcall.clustercron.internal.jobs.JobPlan;
import io.github.rollcall.clustercron.internal.jobs.Recording;
import io.github.rollcall.clustercron.internal.run.CommandSettings;
import io.github.rollcall.clustercron.internal.run.CommandSettings.Feature;
import io.github.rollcall.clustercron.internal.run.JobCommand;
import io.github.rollcall.clustercron.internal.run.Ping;
import io.github.rollcall.clustercron.internal.run.PingUrl;
import io.github.rollcall.clustercron.internal.run.RunListener;
import io.github.rollcall.clustercron.internal.run.Slot;
import io.github.rollcall.clustercron.internal.run.SlotLength;
import io.github.rollcall.tool.Digests;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.DurationMath;
import io.github.rollcall.tool.internal.ShellText;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.EnumSet;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Builds what a run and its check need from valid options: the command, the name, the slot, the plan and the ping.
 *
 * <p>The default name of a job is the command's file name plus a digest. The digest covers the type and the name as they are
 * written, such as {@code asg self}, the slot length and the command line. It does not cover the region or the account. If the
 * first word is {@link ShellText}, the name has only its beginning. Such a job cannot start, so no job that works has a new name.
 */
@NullMarked
final class CronJob {
    private static final Duration RETRY_DELAY = Duration.ofSeconds(10);
    private static final Duration UNNAMED_HISTORY = Duration.ofDays(7);

    private final CronOptions options;

    /** This is determined once, so that the slot and the history of a run have the same name. */
    private final Optional<ShellText> textInName;

    /** Fails with {@link ExitCode#USAGE} if the options are invalid. */
    CronJob(CronOptions options) {
        new CronOptionRules(options).check();
        this.options = options;
        this.textInName =
                options.job == null && options.slot != null ? command().shellText() : Optional.empty();
    }

    /** Returns the command, as a line for the shell if the timer's variable has shell syntax. */
    JobCommand command() {
        return JobCommand.of(options.command(), options.variables());
    }

    /**
     * Returns the text that prevents the start. If the name was shortened, the job must not start even if its program has appeared
     * since, because other nodes use the slots and the pause of the full name.
     */
    Optional<ShellText> shellText() {
        return textInName.isPresent() ? textInName : command().shellText();
    }

    CommandSettings commandSettings() {
        Set<Feature> features = EnumSet.noneOf(Feature.class);
        if (options.output) {
            features.add(Feature.SHOW_OUTPUT);
        }
        if (options.keepOutput) {
            features.add(Feature.KEEP_OUTPUT);
        }
        if (options.noOverlap) {
            features.add(Feature.EXCLUSIVE);
        }
        Duration delay = options.retryDelay == null ? RETRY_DELAY : options.retryDelay;
        OptionalInt timeoutExit =
                options.timeoutExitCode == null ? OptionalInt.empty() : OptionalInt.of(options.timeoutExitCode);
        return new CommandSettings(
                command().words(), features, Optional.ofNullable(options.timeout), timeoutExit, options.retries, delay);
    }

    /** Returns what a run in the given slot needs from the store. */
    JobPlan plan(Optional<Slot> current) {
        Expectation expectation = options.expectEvery == null ? new Expectation.Unchanged() : options.expectEvery;
        Recording recording = new Recording(expectation, historyRetention());
        Optional<String> digest = options.command().isEmpty()
                ? Optional.empty()
                : Optional.of(Digests.of(String.join("\0", options.command()), 12));
        return new JobPlan(name(), current, options.noOverlap, recording, digest);
    }

    /** Returns the job's name. The default contains only a digest of the arguments, because they may be secret. */
    String name() {
        if (options.job != null) {
            return options.job;
        }
        // All versions must derive the same name, or a fleet with mixed versions runs the job twice.
        String whole =
                options.kind + "\0" + options.name + "\0" + (options.slot == null ? null : options.slot.canonical())
                        + "\0" + String.join("\0", options.command());
        String program = textInName.isPresent()
                ? textInName.get().shown()
                : options.command().get(0);
        return program.substring(program.lastIndexOf('/') + 1) + "-" + Digests.of(whole, 12);
    }

    Optional<SlotLength> slotLength() {
        return Optional.ofNullable(options.slot);
    }

    /** Returns the slot that a start belongs to, or empty without {@code --slot}. */
    Optional<Slot> slotAt(Instant start) {
        return options.slot == null ? Optional.empty() : Optional.of(Slot.at(start, name(), options.slot, zone()));
    }

    /** Returns the zone with which the slots are aligned. */
    ZoneId zone() {
        return options.timeZone == null ? ZoneOffset.UTC : zone(options.timeZone);
    }

    private static ZoneId zone(String name) {
        try {
            return ZoneId.of(name.strip());
        } catch (DateTimeException e) {
            return ZoneId.getAvailableZoneIds().stream()
                    .filter(name.strip()::equalsIgnoreCase)
                    .findFirst()
                    .map(ZoneId::of)
                    .orElseThrow(() -> new RollcallException(
                            ExitCode.USAGE,
                            "--time-zone is " + Printable.quote(name)
                                    + ": expected a name from the tz database, such as Europe/Berlin"));
        }
    }

    /**
     * Returns how long the history is kept after the last run, or empty if it never expires. The history of an unnamed job
     * expires, because every change of its command line creates a new job.
     */
    Optional<Duration> historyRetention() {
        return options.slot == null || options.job != null || options.expectEvery instanceof Expectation.Every
                ? Optional.empty()
                : Optional.of(UNNAMED_HISTORY.plus(DurationMath.times(options.slot.longest(), 2)));
    }

    /** Returns the listener for the ping. */
    RunListener listener() {
        try {
            Optional<PingUrl> url = pingUrl();
            return url.isPresent() ? new Ping(url.get(), options.variables()) : RunListener.NONE;
        } catch (RollcallException malformed) {
            if (hasPingOption()) {
                throw malformed;
            }
            // The variable applies to a whole crontab, so a mistake in it must not stop every job.
            Log.of("ping").error(malformed.getMessage() + "; no ping is sent");
            return RunListener.NONE;
        }
    }

    /** Parses the URL of the ping. Without a command there is no result to report, and the variable is ignored. */
    Optional<PingUrl> pingUrl() {
        if (!options.hasPing() || options.command().isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                options.ping != null
                        ? PingUrl.parse("--ping", options.ping)
                        : PingUrl.parse(
                                CronOptions.PING_VARIABLE,
                                options.variables().getOrDefault(CronOptions.PING_VARIABLE, "")));
    }

    boolean hasPingOption() {
        return options.ping != null;
    }
}
