package io.github.rollcall.clustercron;

import io.github.rollcall.clustercron.command.CommandSettings;
import io.github.rollcall.clustercron.command.CommandSettings.Feature;
import io.github.rollcall.clustercron.command.JobCommand;
import io.github.rollcall.clustercron.coordination.JobPlan;
import io.github.rollcall.clustercron.election.Fleet;
import io.github.rollcall.clustercron.history.Expectation;
import io.github.rollcall.clustercron.history.Recording;
import io.github.rollcall.clustercron.history.Trigger;
import io.github.rollcall.clustercron.ping.Ping;
import io.github.rollcall.clustercron.ping.PingUrl;
import io.github.rollcall.clustercron.ping.RunListener;
import io.github.rollcall.clustercron.slot.Slot;
import io.github.rollcall.clustercron.slot.SlotLength;
import io.github.rollcall.clustercron.slot.SlotShift;
import io.github.rollcall.tool.Digests;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Builds what a run and its check need from valid options: the command, the slot, the plan and the ping. */
@NullMarked
final class CronJob {
    private static final Duration RETRY_DELAY = Duration.ofSeconds(10);
    /** The exit code of timeout(1). */
    private static final int TIMED_OUT = 124;

    private final CronOptions options;

    private final JobCommand command;

    /** Fails with {@link ExitCode#USAGE} if the options are invalid. */
    CronJob(CronOptions options) {
        new CronOptionRules(options).check();
        this.options = options;
        this.command = options.command();
    }

    JobCommand command() {
        return command;
    }

    CommandSettings commandSettings() {
        Set<Feature> features = EnumSet.noneOf(Feature.class);

        if (options.keepOutput) {
            features.add(Feature.KEEP_OUTPUT);
        }
        if (options.noOverlap) {
            features.add(Feature.EXCLUSIVE);
        }
        Duration delay = options.retryDelay == null ? RETRY_DELAY : options.retryDelay;
        int timeoutExit = Objects.requireNonNullElse(options.timeoutExitCode, TIMED_OUT);
        return new CommandSettings(
                command.guardedWords(),
                features,
                Optional.ofNullable(options.timeout),
                timeoutExit,
                options.retries,
                delay);
    }

    /** Returns what a run that starts at the given time needs from the store. */
    JobPlan plan(Instant start) {
        Expectation expectation = options.expectEvery == null ? new Expectation.Unchanged() : options.expectEvery;
        Optional<SlotLength> length = options.now ? Optional.empty() : slotLength();
        Recording recording = new Recording(expectation, Optional.empty(), trigger(), length);
        Duration grace = options.gracePeriod().orElse(Duration.ZERO);
        Optional<SlotShift> shift =
                length.flatMap(own -> SlotShift.at(start, name(), own, zone(), ZoneId.systemDefault(), grace));
        Optional<String> digest =
                command.isEmpty() ? Optional.empty() : Optional.of(Digests.of(String.join("\0", command.words()), 12));
        return new JobPlan(name(), slotAt(start), options.noOverlap, recording, digest, shift);
    }

    /** A cordoned node is no member of a load balancer, but stays in its group. Only a standby can take over its slot. */
    boolean readsCordons() {
        return options.fleet().kind() == Fleet.Kind.asg
                && !options.now
                && options.gracePeriod().isPresent();
    }

    private Trigger trigger() {
        if (options.now) {
            return Trigger.MANUAL;
        }
        return isInputATerminal() ? Trigger.TERMINAL : Trigger.SCHEDULE;
    }

    private static boolean isInputATerminal() {
        try {
            // System.console() also depends on standard output, which a crontab's line often redirects.
            return Files.readSymbolicLink(Path.of("/proc/self/fd/0")).toString().matches("/dev/(pts/|tty).*");
        } catch (IOException withoutProc) {
            return false;
        }
    }

    /** The rules require a name for every job that uses a store. */
    private String name() {
        return Objects.requireNonNull(options.job);
    }

    Optional<SlotLength> slotLength() {
        return Optional.ofNullable(options.slot);
    }

    /** Returns the slot that a start belongs to. It is empty without {@code --slot}, and for a manual run. */
    Optional<Slot> slotAt(Instant start) {
        return slotLength()
                .map(length -> Slot.at(start, name(), length, zone()))
                .filter(_ -> !options.now);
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
        if (!options.hasPing() || command.isEmpty()) {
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
