package io.github.rollcall.etcdcluster.health;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.AutoScalingReader;
import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcdcluster.health.MemberCondition.State;
import io.github.rollcall.process.Status.Level;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps the state of all members and of this node's certificates, and logs what changes. Each of the two steps has its own thread,
 * so that a slow AWS does not delay the states of the members. The other methods are thread-safe and make no requests.
 */
@NullMarked
public final class ClusterSurvey implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofSeconds(5);
    private static final Duration BEFORE_FIRST_LIST = Duration.ofMillis(500);

    /** etcd logs each reading of its certificate as a rejected connection. */
    private static final Duration CERTIFICATE_INTERVAL = Duration.ofMinutes(15);

    private static final Duration CERTIFICATE_RETRY = Duration.ofMinutes(1);

    /**
     * The members as the local member listed them last. The list stays valid while that member is down.
     *
     * @param localId the ID of the local member
     */
    public record Roster(List<EtcdMember> members, long localId) {
        /** The roster before the local member has responded, and after it has left. */
        public static final Roster NONE = new Roster(List.of(), 0);

        Optional<EtcdMember> local() {
            return members.stream().filter(member -> member.id() == localId).findFirst();
        }
    }

    private final Supplier<Roster> roster;
    private final Runnable refresh;
    private final MemberProbe probe;
    private final MemberZones zones;
    private final Certificates certificates;
    private final Timeline time;
    private final Log log = Log.of("watch");
    private volatile Map<Long, MemberCondition> states = Map.of();
    private volatile List<CertificateExpiry> expiries = List.of();
    private List<Risk> logged = List.of();
    private Optional<EtcdMember> certificatesOf = Optional.empty();
    private long certificatesDue;

    /**
     * Makes no request.
     *
     * @param roster returns the members to observe
     * @param refresh makes the roster current
     * @param certificates reads the certificates, and has the options for connections to the members
     * @param aws looks up the zones
     */
    public ClusterSurvey(
            Supplier<Roster> roster, Runnable refresh, Certificates certificates, AwsClients aws, Timeline time) {
        this.roster = roster;
        this.refresh = refresh;
        this.probe = new MemberProbe(certificates.etcd());
        this.zones = new MemberZones(AutoScalingReader.of(aws), time);
        this.certificates = certificates;
        this.time = time;
        this.certificatesDue = time.nanoTime();
    }

    /** Probes the members once, logs what has changed, and returns the time until the next step. */
    public Duration checkMembers() {
        List<EtcdMember> members = roster.get().members();
        List<MemberCondition> found = probe.probe(members);
        if (found.stream().anyMatch(this::isNewFailure)) {
            // A member that leaves in order hands over the leadership and exits. Neither is a failure.
            refresh.run();
            found = probe.probe(roster.get().members());
        }
        // A member that has left during the probe is not a failure.
        List<EtcdMember> current = roster.get().members();
        found.stream().filter(health -> current.contains(health.member())).forEach(this::logChange);
        states = found.stream()
                .collect(Collectors.toUnmodifiableMap(health -> health.member().id(), health -> health));
        logRisks();
        return members.isEmpty() ? BEFORE_FIRST_LIST : INTERVAL;
    }

    /** Reads the zones and certificates that are due, and returns the time until the next step. */
    public Duration checkSurroundings() {
        Roster now = roster.get();
        if (!now.local().equals(certificatesOf) || time.nanoTime() - certificatesDue >= 0) {
            certificatesOf = now.local();
            expiries = certificates.read(certificatesOf);
            boolean isComplete = expiries.stream().allMatch(CertificateExpiry.Known.class::isInstance);
            certificatesDue = time.nanoTime() + (isComplete ? CERTIFICATE_INTERVAL : CERTIFICATE_RETRY).toNanos();
        }
        zones.update(now.members());
        return now.members().isEmpty() ? BEFORE_FIRST_LIST : INTERVAL;
    }

    /** Returns the state and zone of each current member. */
    public QuorumOutlook outlook() {
        Map<Long, MemberCondition> known = states;
        return new QuorumOutlook(
                roster.get().members().stream()
                        .map(member -> known.getOrDefault(
                                member.id(), new MemberCondition(member, State.UNKNOWN, "not checked yet")))
                        .toList(),
                zones.known());
    }

    /** Returns the expiry dates of this node's certificates. */
    public List<CertificateExpiry> expiries() {
        return expiries;
    }

    /** Returns the conditions to warn about. */
    public List<Risk> risks() {
        Instant now = time.instant();
        return Stream.concat(outlook().risks().stream(), expiries.stream().flatMap(expiry -> expiry.risk(now).stream()))
                .toList();
    }

    @Override
    public void close() {
        probe.close();
    }

    private boolean isNewFailure(MemberCondition health) {
        MemberCondition before = states.get(health.member().id());
        return health.state().level() == Level.ERROR && (before == null || before.state() != health.state());
    }

    private void logChange(MemberCondition health) {
        MemberCondition before = states.get(health.member().id());
        if (before == null ? health.isServing() : before.state() == health.state()) {
            return;
        }
        String message = "member " + health.member().label() + ": " + health.state();
        if (health.reason().isEmpty()) {
            log.info(message);
        } else {
            log.warn(message, "reason", health.reason());
        }
    }

    private void logRisks() {
        List<Risk> risks = risks();
        for (Risk risk : risks) {
            if (!logged.contains(risk)) {
                String message = risk.problem() + "; " + risk.remedy();
                if (risk.level() == Level.ERROR) {
                    log.error(message);
                } else {
                    log.warn(message);
                }
            }
        }
        logged = risks;
    }
}
