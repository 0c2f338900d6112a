package io.github.rollcall.etcdcluster.health;

import io.github.rollcall.etcd.EtcdMaintenance;
import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.etcdcluster.health.MemberCondition.State;
import io.github.rollcall.tool.DaemonThreads;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.NullMarked;

/** Requests the state of each member from its client port. It keeps a connection only to the members that are serving. */
@NullMarked
public final class MemberProbe implements AutoCloseable {
    private final EtcdOptions etcd;
    private final Duration timeout;
    private final Map<String, EtcdMaintenance> connections = new ConcurrentHashMap<>();
    private final ExecutorService threads = Executors.newCachedThreadPool(new DaemonThreads("members"));

    MemberProbe(EtcdOptions etcd) {
        this(etcd, Duration.ofSeconds(5));
    }

    /** Creates a probe whose requests each have this timeout. */
    public MemberProbe(EtcdOptions etcd, Duration timeout) {
        this.timeout = timeout;
        this.etcd = etcd;
    }

    /** Probes the members concurrently, so that unreachable members cost one timeout in total. */
    public List<MemberCondition> probe(List<EtcdMember> members) {
        List<CompletableFuture<MemberCondition>> requests = members.stream()
                .map(member -> CompletableFuture.supplyAsync(() -> probe(member), threads))
                .toList();
        List<MemberCondition> found =
                requests.stream().map(CompletableFuture::join).toList();
        // A new connection notices a restarted member at once, while an old one would wait for its backoff.
        closeAllBut(found.stream()
                .filter(MemberCondition::isServing)
                .flatMap(health -> health.member().clientUrls().stream())
                .toList());
        return found;
    }

    @Override
    public void close() {
        closeAllBut(List.of());
    }

    private MemberCondition probe(EtcdMember member) {
        MemberCondition health = new MemberCondition(member, State.NOT_STARTED, "");
        for (String url : member.clientUrls()) {
            health = probe(member, url);
            if (health.state() != State.UNREACHABLE) {
                break;
            }
        }
        return health;
    }

    private MemberCondition probe(EtcdMember member, String url) {
        State ifItFails = State.UNREACHABLE;
        try {
            EtcdMaintenance connection =
                    connections.computeIfAbsent(url, key -> new EtcdMaintenance(etcd, URI.create(key), timeout));
            EtcdMaintenance.Report report = connection.report();
            if (report.memberId() != member.id()) {
                return new MemberCondition(member, State.UNREACHABLE, "another etcd member responds at " + url);
            }
            if (member.learner()) {
                return new MemberCondition(member, State.LEARNER, "");
            }
            ifItFails = State.NO_QUORUM;
            connection.confirmedRevision();
            return new MemberCondition(member, report.leaderId() == member.id() ? State.LEADER : State.FOLLOWER, "");
        } catch (RollcallException e) {
            boolean isOwnFault = e.exit() == ExitCode.REFUSED || e.exit() == ExitCode.CONFIG;
            return new MemberCondition(member, isOwnFault ? State.UNKNOWN : ifItFails, String.valueOf(e.getMessage()));
        } catch (IllegalArgumentException e) {
            return new MemberCondition(member, State.UNKNOWN, "the client URL " + url + " is not supported");
        }
    }

    private void closeAllBut(List<String> urls) {
        connections.forEach((url, connection) -> {
            if (!urls.contains(url) && connections.remove(url, connection)) {
                connection.close();
            }
        });
    }
}
