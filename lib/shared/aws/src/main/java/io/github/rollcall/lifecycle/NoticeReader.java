package io.github.rollcall.lifecycle;

import io.github.rollcall.lifecycle.Presence.Absent;
import io.github.rollcall.lifecycle.internal.NoticePaths;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RollcallException;
import java.time.InstantSource;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Reads the notices from the metadata service and remembers the last valid response for each. A failed request or a
 * malformed response changes nothing. One thread at a time may poll, and any thread may read the results.
 *
 * <p>If the metadata service still fails 2 seconds after the start, the tool registers.
 */
@NullMarked
final class NoticeReader {
    private static final Pattern INSTANCE_ID = Pattern.compile("[a-zA-Z0-9-]{1,64}");

    /** The presence and the target state as of one moment. */
    record Reading(Presence presence, TargetState target) {}

    /** What the target state {@code Detached} means for the presence. */
    private enum Detachment {
        /** It is a notice. */
        APPLIES,
        /** No state has been read yet. If the first state is {@code Detached}, it is ignored. */
        UNREAD,
        /** The instance has been detached since before the start. */
        IGNORED
    }

    private final Function<String, Optional<String>> metadata;
    private final Set<Reason> leaveOn;
    private final Set<Reason> polled = EnumSet.noneOf(Reason.class);
    private final NoticeRules rules;
    private final InstantSource clock;
    private final OutageLog outage = new OutageLog(Log.of("lifecycle"));
    private final Map<Reason, Absent> notices = new EnumMap<>(Reason.class);
    private final TargetStateTracker target;
    private boolean hasExpiredSpotNotice;
    private Detachment detachment = Detachment.APPLIES;
    private volatile Reading reading = new Reading(Presence.PRESENT, TargetState.UNKNOWN);

    /**
     * Creates a reader, which makes no request yet.
     *
     * @param metadata returns the document at a path, or nothing for HTTP 404
     * @param leaveOn the notices that make the instance absent
     * @param observed further notices that are read but do not change the presence
     * @param file keeps the target state for the next run
     */
    NoticeReader(
            Function<String, Optional<String>> metadata,
            Set<Reason> leaveOn,
            Set<Reason> observed,
            NoticeRules rules,
            InstantSource clock,
            Optional<TargetStateFile> file) {
        this.metadata = metadata;
        this.leaveOn = Set.copyOf(leaveOn);
        this.rules = rules;
        this.clock = clock;
        this.target = new TargetStateTracker(file, () -> instanceId(Reason.SCALE_IN));
        polled.addAll(leaveOn);
        polled.addAll(observed);
    }

    /** Keeps the instance present if it is already detached at the first poll. A later detachment is still a notice. */
    synchronized void ignoreEarlierDetachment() {
        detachment = Detachment.UNREAD;
    }

    /**
     * Reads every notice once. A new notice is reported immediately, so a slow request for another one does not delay
     * it. The end of a notice is reported only after all notices were read, because another one may have replaced it.
     */
    synchronized void poll(Consumer<Reading> changed) {
        RollcallException failure = null;
        for (Reason reason : polled) {
            try {
                if (reason == Reason.SCALE_IN) {
                    readTargetState();
                } else {
                    readNotice(reason);
                }
            } catch (RollcallException e) {
                failure = failure == null ? e : failure;
            }
            if (presence() instanceof Absent) {
                publish(new Reading(presence(), target.state()), changed);
            }
        }
        publish(new Reading(presence(), target.state()), changed);
        try {
            target.save();
        } catch (RollcallException e) {
            failure = failure == null ? e : failure;
        }
        if (failure == null) {
            outage.recovered();
        } else {
            outage.failed(failure, "notices can be missed until it recovers");
        }
    }

    private void readTargetState() {
        try {
            metadata.apply(NoticePaths.of(Reason.SCALE_IN))
                    .map(NoticeRules::targetState)
                    .ifPresentOrElse(target::found, target::notFound);
            followDetachment();
        } catch (RollcallException e) {
            target.failed();
            throw e;
        } finally {
            boolean isIgnored = target.state() == TargetState.DETACHED && detachment != Detachment.APPLIES;
            remember(Reason.SCALE_IN, isIgnored ? Presence.PRESENT : NoticeRules.scaleIn(target.state()));
        }
    }

    private void followDetachment() {
        if (target.state() != TargetState.DETACHED) {
            detachment = Detachment.APPLIES;
        } else if (detachment == Detachment.UNREAD) {
            detachment = Detachment.IGNORED;
            Log.of("lifecycle")
                    .warn(
                            "the instance was detached from its Auto Scaling group before this start, and stays in service");
        }
    }

    private void readNotice(Reason reason) {
        Optional<String> document = metadata.apply(NoticePaths.of(reason));
        if (document.isEmpty() && notices.containsKey(reason)) {
            // HTTP 404 ends a notice only if it comes from a working metadata service, which always has an instance ID.
            instanceId(reason);
        }
        Presence wanted = document.map(text -> rules.presence(reason, text, clock.instant()))
                .orElse(Presence.PRESENT);
        if (reason == Reason.SPOT) {
            boolean isExpired = document.isPresent() && wanted instanceof Presence.Present;
            if (isExpired && !hasExpiredSpotNotice) {
                Log.of("lifecycle").info("ignoring a Spot notice because its time passed more than 10 minutes ago");
            }
            hasExpiredSpotNotice = isExpired;
        }
        remember(reason, wanted);
    }

    private String instanceId(Reason neededFor) {
        return metadata.apply("instance-id")
                .filter(INSTANCE_ID.asMatchPredicate())
                .orElseThrow(() -> NoticeRules.malformed(neededFor));
    }

    private void remember(Reason reason, Presence wanted) {
        if (wanted instanceof Absent absent && leaveOn.contains(reason)) {
            notices.put(reason, absent);
        } else {
            notices.remove(reason);
        }
    }

    /** Returns the most urgent notice. An EnumMap iterates in the order of declaration. */
    private Presence presence() {
        if (notices.isEmpty()) {
            return Presence.PRESENT;
        }
        Absent first = notices.values().iterator().next();
        return notices.values().stream().anyMatch(Absent::isPermanent) ? first.asPermanent() : first;
    }

    private void publish(Reading next, Consumer<Reading> changed) {
        if (!next.equals(reading)) {
            reading = next;
            changed.accept(next);
        }
    }

    Reading reading() {
        return reading;
    }

    TargetStateTracker target() {
        return target;
    }

    Set<Reason> leaveOn() {
        return leaveOn;
    }

    /** Returns true if there is any notice to read. */
    boolean isEnabled() {
        return !polled.isEmpty();
    }

    /** Returns why the last poll failed, or null if it succeeded. */
    @Nullable
    RollcallException failure() {
        return outage.current();
    }
}
