package io.github.rollcall.lbmanager.internal.announce;

import io.github.rollcall.lbmanager.api.DnsApi;
import io.github.rollcall.lbmanager.api.LoadBalancerApi;
import io.github.rollcall.lbmanager.api.LoadBalancerApis;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.internal.reconcile.DnsChanges;
import io.github.rollcall.lbmanager.internal.reconcile.Observation;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RollcallException;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Finds out, for {@code announce}, whether its member is in service or drained. It is not thread-safe. */
@NullMarked
public final class MemberProbe {
    private final LoadBalancerId id;
    private final Member member;
    private final LoadBalancerApis apis;
    private final DnsChanges dnsChanges;
    private final Log log;
    private final OutageLog outage;

    private Optional<MemberHealth.State> loggedState = Optional.empty();
    /** The value is empty while the member is not listed. */
    private Optional<DnsChanges.Propagation> propagation = Optional.empty();

    public MemberProbe(LoadBalancerId id, Member member, LoadBalancerApis apis, DnsChanges dnsChanges, Log log) {
        this.id = id;
        this.member = member;
        this.apis = apis;
        this.dnsChanges = dnsChanges;
        this.log = log;
        outage = new OutageLog(log);
    }

    /** Forgets the progress of an earlier registration. */
    void reset() {
        propagation = Optional.empty();
    }

    /**
     * Returns true if the member gets traffic, or is registered where no traffic can arrive. A Route 53 address must also have
     * reached the name servers. A failure is logged and counts as false.
     */
    boolean isInService() {
        try {
            MemberHealth.State state = health().state();
            boolean isUp = state == MemberHealth.State.IN_SERVICE || state == MemberHealth.State.UNUSED;
            if (!isUp) {
                reset();
            }
            boolean isInService = isUp && hasPropagated();
            outage.recovered();
            return isInService;
        } catch (RollcallException e) {
            outage.failed(e);
            return false;
        }
    }

    /** Returns true if the drain is over, or if it cannot be observed for a reason that a retry will not correct. */
    boolean isDrainOver() {
        try {
            boolean isDrained = health().isDrained();
            outage.recovered();
            return isDrained;
        } catch (RollcallException e) {
            outage.failed(e, e.isTransient() ? "retrying" : "not waiting for the drain");
            return !e.isTransient();
        }
    }

    private boolean hasPropagated() {
        if (!(apis.of(id) instanceof DnsApi dns)) {
            return true;
        }
        if (propagation.isEmpty()) {
            log.info("listed; waiting until the change has reached the name servers");
            propagation = Optional.of(new DnsChanges.Propagation.Unidentified(System.nanoTime()));
        }
        propagation = propagation.map(progress -> dnsChanges.poll(dns, id, progress));
        return propagation.orElseThrow() instanceof DnsChanges.Propagation.Complete;
    }

    private MemberHealth health() {
        LoadBalancerApi api = apis.of(id);
        Observation observation = Observation.read(api, id);
        Observation.Members actual =
                observation.known().orElseThrow(() -> observation.problem().orElseThrow());
        MemberHealth health = api.one(id, actual.members()).health(actual.complete(member));
        if (!loggedState.equals(Optional.of(health.state()))) {
            loggedState = Optional.of(health.state());
            if (health.state() == MemberHealth.State.UNUSED) {
                log.warn("registered, and will get no traffic", "health", health.words());
            } else {
                log.info("health", "state", health.state().words());
            }
        }
        return health;
    }
}
