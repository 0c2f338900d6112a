package io.github.rollcall.lbmanager;

import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.lbmanager.announce.AnnounceDaemon;
import io.github.rollcall.lbmanager.announce.AnnounceWaits;
import io.github.rollcall.lbmanager.announce.AnnouncedKey;
import io.github.rollcall.lbmanager.announce.ApiMemberSource;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lifecycle.HookOptions;
import io.github.rollcall.lifecycle.LeaveOptions;
import io.github.rollcall.lifecycle.Lifecycle;
import io.github.rollcall.membership.BalancerKey;
import io.github.rollcall.membership.MemberKey;
import io.github.rollcall.membership.internal.AddressRecords;
import io.github.rollcall.membership.internal.DnsChangeLog;
import io.github.rollcall.membership.internal.KeyHandover;
import io.github.rollcall.membership.internal.KeyLinger;
import io.github.rollcall.membership.internal.KeyObserver;
import io.github.rollcall.membership.internal.MemberSource;
import io.github.rollcall.membership.internal.Propagation;
import io.github.rollcall.process.Metrics;
import io.github.rollcall.process.Monitored;
import io.github.rollcall.process.Monitoring;
import io.github.rollcall.process.Status;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a member's key in etcd under a lease, so that a host that dies leaves its load balancer automatically. An instance serves
 * one run.
 */
@NullMarked
public final class Announcer implements Monitored {
    private final String text;
    private final MemberSource members;
    private final Shutdown shutdown;
    private final Lifecycle lifecycle;
    private final AnnounceWaits.LaunchHook launchHook;
    private volatile @Nullable AnnounceDaemon daemon;

    /**
     * Creates an announcer that follows {@code --leave-on} and the lifecycle hooks. It makes no request yet.
     *
     * @param text the key as {@link #withMember} returns it
     */
    public Announcer(
            String text,
            ManagerOptions.LoadBalancers balancers,
            LeaveOptions leave,
            HookOptions hooks,
            Shutdown shutdown) {
        this(
                text,
                new ApiMemberSource(balancers.apis(), balancers.clients()),
                shutdown,
                hooks.lifecycle(leave, balancers.identity(), balancers.clients()),
                hooks.hasLaunchHook() ? AnnounceWaits.LaunchHook.WAITING : AnnounceWaits.LaunchHook.NONE);
    }

    private Announcer(
            String text,
            MemberSource members,
            Shutdown shutdown,
            Lifecycle lifecycle,
            AnnounceWaits.LaunchHook launchHook) {
        MemberKey.parse(text);
        this.text = text;
        this.members = members;
        this.shutdown = shutdown;
        this.lifecycle = lifecycle;
        this.launchHook = launchHook;
    }

    /**
     * Completes a key with this instance if it names no member. A whole key is returned unchanged.
     *
     * @throws IllegalArgumentException if the key is malformed. The message says why.
     */
    public static String withMember(String text, Supplier<InstanceIdentity> instance) {
        if (namesMember(text)) {
            MemberKey.parse(text);
            return text;
        }
        BalancerKey balancer = BalancerKey.parse(text);
        InstanceIdentity here = instance.get();
        String member = LoadBalancerId.of(balancer).kind() == LoadBalancerId.Kind.ROUTE53
                ? AddressRecords.addressOf(here).orElse(null)
                : here.id();
        if (member == null) {
            throw new IllegalArgumentException(
                    "this instance's address is not known: add it to KEY, or use --private-ip");
        }
        return text + "/" + balancer.parseMember(member);
    }

    private static boolean namesMember(String text) {
        // The prefix of a zone ID adds a segment, which must not be taken for a member.
        boolean hasZonePrefix = text.startsWith("route53/") && text.contains("/hostedzone/");
        return MemberKey.hasMember(text) && !hasZonePrefix;
    }

    /**
     * Applies the default of {@code --leave-on} if the command takes its instance from the metadata service. It does so for a key without
     * a member, and for a hook.
     */
    public static void useDefaultNotices(
            String argument,
            ManagerOptions.Keys keys,
            ManagerOptions.LoadBalancers balancers,
            LeaveOptions leave,
            HookOptions hooks) {
        if (hooks.isEnabled() || !namesMember(keys.relative(argument.strip()))) {
            leave.useDaemonDefault(balancers.identity());
        }
    }

    /**
     * Returns the whole key for the argument of {@code announce}, which may begin with the path and may lack the member.
     *
     * @throws RollcallException with the exit code for usage errors, if the key is malformed
     */
    public static String wholeKey(String argument, ManagerOptions.Keys keys, Supplier<InstanceIdentity> instance) {
        try {
            return withMember(keys.relative(argument.strip()), instance);
        } catch (IllegalArgumentException e) {
            throw new RollcallException(ExitCode.USAGE, "KEY is '" + argument + "': " + e.getMessage(), e);
        }
    }

    /**
     * Checks that the lifecycle hooks exist and may be used. It changes nothing.
     *
     * @throws RollcallException if a hook or a permission is missing
     */
    public void checkHooks() {
        lifecycle.checkHooks();
    }

    /**
     * Announces the member until a stop is requested.
     *
     * @return 0, or {@link ExitCode#TEMPORARY} if the key could not be deleted
     */
    public int run(EtcdConnection etcd, String configPath, ManagerOptions.Waits waits, Monitoring monitoring) {
        MemberKey key = MemberKey.parse(text);
        LoadBalancerId id = LoadBalancerId.of(key.balancer());
        Log log = Log.of(text);
        AnnounceWaits chosen = waits(waits, launchHook);
        Duration linger = chosen.linger().of(key.balancer());
        if (id.kind() == LoadBalancerId.Kind.ROUTE53
                && !linger.isZero()
                && linger.compareTo(Propagation.USUAL_TIME) <= 0) {
            log.warn(
                    "--linger is too short for Route 53: allow 60s for the change plus the TTL of the record",
                    "linger",
                    linger);
        }
        AnnounceDaemon running = new AnnounceDaemon(
                new AnnouncedKey(etcd, configPath, text, waits.timing.ttl, waits.timing.resync),
                KeyHandover.find(waits.variables(), etcd),
                new KeyObserver(chosen.linger().learningFrom(members), DnsChangeLog.in(etcd, configPath)),
                chosen,
                lifecycle,
                shutdown,
                monitoring,
                Timeline.system());
        daemon = running;
        try (monitoring;
                lifecycle) {
            monitoring.start(this);
            return running.run();
        }
    }

    static AnnounceWaits waits(ManagerOptions.Waits options, AnnounceWaits.LaunchHook launchHook) {
        return new AnnounceWaits(
                options.untilInService ? AnnounceWaits.ReadyWhen.IN_SERVICE : AnnounceWaits.ReadyWhen.KEY_WRITTEN,
                launchHook,
                options.timing.ttl,
                options.drainTimeout,
                KeyLinger.ofDaemon(Optional.ofNullable(options.linger), options.variables()));
    }

    @Override
    public @Nullable String notReadyBecause() {
        AnnounceDaemon running = daemon;
        return running == null ? "not started yet" : running.notReadyBecause();
    }

    @Override
    public Status status() {
        String reason = notReadyBecause();
        Status.Level level = reason == null ? Status.Level.OK : Status.Level.WARNING;
        Status.Subject subject =
                new Status.Subject(text, level, reason == null ? "announced" : reason, List.of(), "", null);
        return new Status("", lifecycle.notices(), List.of(subject), List.of());
    }

    @Override
    public void addTo(Metrics metrics) {
        metrics.gauge("rollcall_announce_key_missing", "1 while announce cannot write or renew its key", () -> {
            AnnounceDaemon running = daemon;
            return running != null && running.isKeyMissing() ? 1 : 0;
        });
        lifecycle.addTo(metrics);
    }
}
