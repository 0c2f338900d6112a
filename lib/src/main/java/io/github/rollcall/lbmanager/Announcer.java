package io.github.rollcall.lbmanager;

import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.LeasedKeys;
import io.github.rollcall.lbmanager.api.LoadBalancerApis;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.api.MemberSnapshot;
import io.github.rollcall.loadbalancer.HealthWaiter;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.process.Monitored;
import io.github.rollcall.process.Monitoring;
import io.github.rollcall.process.Status;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Keeps a member's key in etcd under a lease, so that a dead host leaves its load balancers by itself. For one run. */
public final class Announcer implements Monitored {
    private static final Duration LAST_WORDS = Duration.ofSeconds(10);
    private static final Duration POLL = Duration.ofMillis(50);
    private static final String DELETED = "another client deleted the key; restart to announce it again";

    private final String text;
    private final MembershipKey key;
    private final Log log;
    private final LoadBalancerApis apis;
    private final Shutdown shutdown;
    private volatile LeasedKeys lease;
    private volatile boolean isDeleted;
    private volatile boolean ready;
    private State loggedState;

    /** Asks nothing yet. @param text the key as {@link #withMember} gives it: another spelling of it would be another key */
    public Announcer(String text, LoadBalancerApis apis, Shutdown shutdown) {
        this.text = text;
        this.key = MembershipKey.parse(text);
        this.log = Log.of(text);
        this.apis = apis;
        this.shutdown = shutdown;
    }

    /** KEY, with this instance where it has no member. @throws IllegalArgumentException with what is wrong with it */
    public static String withMember(String text, Supplier<InstanceIdentity> instance) {
        if (text.split("/", -1).length == (text.startsWith("route53/") ? 6 : 5)) {
            MembershipKey.parse(text);
            return text;
        }
        MembershipKey balancer = MembershipKey.parseBalancer(text);
        InstanceIdentity here = instance.get();
        String member = balancer.balancer().kind() == LoadBalancerId.Kind.ROUTE53 ? here.privateIp() : here.id();
        if (member == null) {
            throw new IllegalArgumentException("no address to announce: give it in KEY, or --private-ip");
        }
        return text + "/"
                + io.github.rollcall.membership.BalancerKey.parse(text).parseMember(member);
    }

    /** Announces until the end is asked for. @return {@link ExitCode#TEMPORARY} where the key may still be there */
    public int run(EtcdConnection etcd, String configPath, ManagerOptions.Waits waits, Monitoring monitoring) {
        ManagerOptions.Timing timing = waits.timing;
        lease = new LeasedKeys(etcd, text, timing.ttl, timing.resync, this::keyDeleted, () -> {});
        monitoring.start(this);
        lease.setDesired(Map.of(configPath + "/" + text, ""));
        while (!lease.isInSync() && shutdown.sleepUnlessStopped(POLL)) {
            // Until then there is nothing to do here.
        }
        boolean wasPut = lease.isInSync();
        if (!shutdown.isRequested()) {
            log.info("announced", "ttl", timing.ttl);
        }
        if (waits.untilInService) {
            awaitService();
        }
        if (!shutdown.isRequested()) {
            ready = true;
            log.info("ready");
            monitoring.ready("announced " + text);
        }
        String reason = monitoring.awaitStop(shutdown, log);
        boolean isWithdrawn = lease.close(LAST_WORDS).join();
        if (isWithdrawn) {
            log.info("withdrawn", "reason", reason);
        } else {
            log.error("could not delete the key (etcd unreachable); it expires with its lease", "after", timing.ttl);
        }
        if (wasPut && !waits.linger.isZero()) {
            log.info("lingering", "for", waits.linger);
            shutdown.sleep(waits.linger);
        }
        monitoring.close();
        return isWithdrawn ? ExitCode.OK : ExitCode.TEMPORARY;
    }

    /** It may have been a purge, or a switch in class single: neither is to be fought. */
    private void keyDeleted() {
        isDeleted = true;
        log.warn(DELETED);
        lease.setDesired(Map.of());
    }

    private void awaitService() {
        Predicate<MemberHealth> isUp = h -> h.state() == State.IN_SERVICE || h.state() == State.UNUSED;
        OutageLog outage = new OutageLog(log);
        Supplier<MemberHealth> source = () -> {
            try {
                MemberHealth health = health();
                outage.recovered();
                logHealth(health);
                return health;
            } catch (RollcallException f) {
                outage.failed(f);
                throw f;
            }
        };
        HealthWaiter waiter = new HealthWaiter(source, shutdown::sleepUnlessStopped, shutdown::nanoTime);
        Duration left = ReconcileLoop.SHOWN_LATE.minus(waiter.until(isUp, null).after());
        // After a restart it may have left, which AWS does not show yet.
        if (!left.isNegative() && shutdown.sleepUnlessStopped(left)) {
            waiter.until(isUp, null);
        }
    }

    @Override
    public String notReadyBecause() {
        if (isDeleted) {
            return DELETED;
        }
        if (shutdown.isRequested()) {
            return "stopping";
        }
        return ready ? lease.notInSyncBecause() : "not in service yet";
    }

    @Override
    public Status status() {
        String reason = notReadyBecause();
        Status.Level level = reason == null ? Status.Level.OK : Status.Level.WARNING;
        String summary = reason == null ? "announced" : reason;
        Status.Subject subject = new Status.Subject(text, level, summary, List.of(), "", null);
        return new Status("", List.of(), List.of(subject), List.of());
    }

    private void logHealth(MemberHealth health) {
        if (health.state() == loggedState) {
            return;
        }
        loggedState = health.state();
        if (loggedState == State.UNUSED) {
            log.warn("registered, and will get no traffic", "health", health.words());
        } else {
            log.info("health", "state", loggedState.words());
        }
    }

    private MemberHealth health() {
        LoadBalancerState state = new LoadBalancerState(key.balancer());
        state.read(apis::of);
        MemberSnapshot actual = state.known();
        if (actual.problem() != null) {
            throw actual.problem();
        }
        // With the group's port where it has none of its own.
        return apis.of(state.id).one(state.id, actual.members()).health(actual.complete(key.member()));
    }
}
