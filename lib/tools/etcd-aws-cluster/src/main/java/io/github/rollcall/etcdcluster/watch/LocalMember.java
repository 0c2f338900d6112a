package io.github.rollcall.etcdcluster.watch;

import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdMaintenance;
import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.EtcdMembership;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.etcd.EtcdUrls;
import io.github.rollcall.etcdcluster.health.ClusterSurvey.Roster;
import io.github.rollcall.tool.RollcallException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Observes the etcd member on this instance. Thread-safe. */
@NullMarked
public class LocalMember implements AutoCloseable {
    public static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** The result of a health check. */
    public sealed interface Health {
        /** Describes the state for the log and the status page. */
        String describe();
    }

    /** The member votes and is part of a quorum. */
    public record Serving(EtcdMaintenance.Report report, List<EtcdMember> members, Set<String> alarms)
            implements Health {
        @Override
        public String describe() {
            return "the local member is serving";
        }
    }

    /** The member responds, but cannot confirm a read: it has no quorum, or it is a learner. */
    record Isolated(String reason) implements Health {
        @Override
        public String describe() {
            return "the local member is not serving: " + reason;
        }
    }

    /** No etcd responds, or the etcd that responds is not this instance's member. */
    public record Down(String reason) implements Health {
        @Override
        public String describe() {
            return "the local member is unavailable: " + reason;
        }
    }

    private final URI url;
    private final InstanceIdentity me;
    private final EtcdMaintenance maintenance;
    private final EtcdConnection connection;
    private volatile Health health = new Down("it has not been checked yet");
    private volatile Roster roster = Roster.NONE;

    public LocalMember(EtcdOptions etcd, URI url, InstanceIdentity me) {
        this.url = url;
        this.me = me;
        this.connection = etcd.connectToMember(url, TIMEOUT);
        this.maintenance = new EtcdMaintenance(etcd, url, TIMEOUT);
    }

    public URI url() {
        return url;
    }

    /** Returns the result of the last check. */
    public Health health() {
        return health;
    }

    /** Returns the members as the local member listed them last, with or without a quorum. */
    public Roster roster() {
        return roster;
    }

    /** Checks the member now. */
    public Health check() {
        Health found = observe();
        health = found;
        return found;
    }

    private Health observe() {
        EtcdMaintenance.Report report;
        try {
            report = maintenance.report();
        } catch (RollcallException e) {
            return new Down(String.valueOf(e.getMessage()));
        }
        try {
            EtcdMembership membership = connection.cluster().members();
            if (!isOurs(membership, report.memberId())) {
                // A distribution's package starts an empty etcd. Its snapshot must not become the newest backup.
                return new Down(
                        "the etcd at " + url + " is listed under neither the ID nor the address of this instance");
            }
            roster = new Roster(membership.members(), report.memberId());
            maintenance.confirmedRevision();
            // Listing alarms appends to etcd's log, so it is done only when the status response mentions one.
            return new Serving(report, membership.members(), report.hasErrors() ? maintenance.alarms() : Set.of());
        } catch (RollcallException e) {
            return new Isolated(String.valueOf(e.getMessage()));
        }
    }

    private boolean isOurs(EtcdMembership membership, long memberId) {
        String address = EtcdUrls.address(url.toString());
        return membership.members().stream()
                .filter(member -> member.id() == memberId)
                .anyMatch(member -> member.name().equals(me.id())
                        || member.peerUrls().stream().map(EtcdUrls::address).anyMatch(address::equals));
    }

    @Override
    public void close() {
        maintenance.close();
        connection.close();
    }
}
