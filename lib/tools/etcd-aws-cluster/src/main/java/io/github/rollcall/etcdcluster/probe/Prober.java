package io.github.rollcall.etcdcluster.probe;

import io.github.rollcall.etcd.EtcdCluster;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdMembership;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.etcd.EtcdStatus;
import io.github.rollcall.etcd.EtcdUrls;
import io.github.rollcall.etcd.internal.ErrorTexts;
import io.github.rollcall.etcd.internal.EtcdRefusal;
import io.github.rollcall.etcdcluster.probe.ProbeResult.Port;
import io.github.rollcall.etcdcluster.probe.ProbeResult.PortState;
import io.github.rollcall.tool.DaemonThreads;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.HttpCall;
import io.github.rollcall.tool.internal.HttpReply;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Finds out what is at the places where an etcd may be, all at once. The connection to a member's client port is kept for the
 * next time. Thread-safe.
 *
 * <p>A peer port is asked for the {@link BootstrapOffer} that is there in place of an etcd, and else for the members of its cluster ({@code
 * GET /members}), as a member does that starts: by the scheme of the URL, with this node's certificates. etcd answers the latter from
 * the start, also as long as there is no quorum and the client port is silent.
 */
public class Prober implements AutoCloseable {
    /** Of a peer port, in bytes; a hundred members at most. */
    private static final int LARGEST_ANSWER = 256 * 1024;

    private final EtcdOptions etcd;
    private final PeerTls tls;
    private final Duration timeout;
    private final Need need;
    private final Map<URI, EtcdConnection> connections = new ConcurrentHashMap<>();
    private final ExecutorService threads = Executors.newCachedThreadPool(new DaemonThreads("probe"));

    /** Where an etcd may be: the first three of a {@link ProbeResult}. */
    public record Place(String who, String clientUrl, String peerUrl) {}

    /** What the caller must learn from a client port. */
    public enum Need {
        /** The member's status, on which every change of a cluster depends. etcd 3.5.30 reports it only to the root role. */
        STATUS,
        /** Only the members of a cluster that has a quorum. etcd reports them to every user. */
        MEMBER_LIST
    }

    /**
     * Creates a prober.
     *
     * @param tls the TLS settings for peer ports
     * @param timeout the limit for connecting, and for each part of a response
     */
    public Prober(EtcdOptions etcd, PeerTls tls, Duration timeout, Need need) {
        this.need = need;
        this.etcd = etcd;
        this.tls = tls;
        this.timeout = timeout;
    }

    /** One result a place. @param ownOffer the peer URL where this process publishes its offer, which is not asked; or null */
    public List<ProbeResult> probe(List<Place> places, String ownOffer) {
        List<CompletableFuture<ProbeResult>> found = places.stream()
                .map(place -> port(place.clientUrl(), this::askClient)
                        .thenCombine(
                                port(place.peerUrl().equals(ownOffer) ? "" : place.peerUrl(), this::askPeer),
                                (client, peer) ->
                                        new ProbeResult(place.who(), place.clientUrl(), place.peerUrl(), client, peer)))
                .toList();
        return found.stream().map(CompletableFuture::join).toList();
    }

    /** Whatever one of them answers, the others are probed. @param question for a port that takes connections */
    private CompletableFuture<Port> port(String url, Function<URI, Port> question) {
        return CompletableFuture.supplyAsync(
                        () -> {
                            PortState state = url.isEmpty() ? PortState.REFUSED : state(url);
                            return state == PortState.OPEN ? question.apply(URI.create(url)) : Port.unanswered(state);
                        },
                        threads)
                // Each question has its own time-out; this one is for servers that answer a byte at a time.
                .completeOnTimeout(Port.unanswered(PortState.OPEN), 5 * timeout.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(e -> Port.notUnderstood(
                        new RollcallException(ExitCode.UNAVAILABLE, "not an etcd response: " + e.getCause(), e)));
    }

    @Override
    public void close() {
        threads.shutdownNow();
        disconnect();
    }

    /** Closes the connections to client ports. The next probe opens new ones. */
    public void disconnect() {
        connections.keySet().stream()
                .map(connections::remove)
                .filter(Objects::nonNull)
                .forEach(EtcdConnection::close);
    }

    /** Returns the size in bytes of the database of the member at a client URL. */
    public long databaseSize(String clientUrl) {
        return connection(URI.create(clientUrl)).cluster().databaseSize();
    }

    private EtcdConnection connection(URI client) {
        return connections.computeIfAbsent(client, url -> etcd.connectToMember(url, timeout));
    }

    private Port askClient(URI client) {
        EtcdStatus status = null;
        try {
            EtcdConnection member = connection(client);
            EtcdCluster cluster = member.cluster();
            status = cluster.status();
            if (status.learner()) {
                return new Port(PortState.OPEN, status, null, null, null);
            }
            if (status.leader() == 0 || !canRead(member)) {
                status = new EtcdStatus(
                        status.clusterId(), status.memberId(), status.version(), 0, status.appliedIndex(), false);
            }
            return new Port(PortState.OPEN, status, cluster.members(), null, null);
        } catch (RollcallException f) {
            return need == Need.MEMBER_LIST && EtcdRefusal.PERMISSION_DENIED.caused(f)
                    ? askWithoutStatus(connection(client))
                    : failed(status, f);
        }
    }

    private static Port askWithoutStatus(EtcdConnection member) {
        try {
            return canRead(member)
                    ? Port.listedWithQuorum(member.cluster().members())
                    : Port.unanswered(PortState.OPEN);
        } catch (RollcallException f) {
            return failed(null, f);
        }
    }

    private static Port failed(EtcdStatus status, RollcallException failure) {
        // Without a leader, a login times out or fails with "no leader". Neither makes the member unreadable.
        boolean isUnanswered = EtcdConnection.hasTimedOut(failure) || ErrorTexts.isNoLeader(failure);
        return new Port(PortState.OPEN, status, null, null, isUnanswered ? null : failure);
    }

    /** A linearizable read goes through a quorum; what the member lists afterwards is what the cluster agreed on. */
    public static boolean canRead(EtcdConnection member) {
        try {
            member.get("\0");
            return true;
        } catch (RollcallException f) {
            // etcd checks permissions after it has asked the quorum.
            return f.exit() == ExitCode.REFUSED;
        }
    }

    /** What is at a peer port that takes connections. */
    Port askPeer(URI peer) {
        try {
            // First, for etcd refuses this question at once, while etcd-aws-cluster would not answer one by TLS.
            BootstrapOffer offer = offer(peer);
            EtcdMembership list = offer == null ? get(peer.resolve("/members"), EtcdMembership::ofPeer) : null;
            return new Port(PortState.OPEN, null, list, offer, null);
        } catch (SocketTimeoutException e) {
            // Also in the middle of a TLS handshake, which a member without quorum takes up and does not finish.
            return Port.unanswered(PortState.OPEN);
        } catch (ConnectException e) {
            // It took the connection before this one, and has closed since, as another copy of this tool that ends.
            return Port.unanswered(PortState.REFUSED);
        } catch (IOException | RuntimeException e) {
            return Port.notUnderstood(new RollcallException(
                    ExitCode.UNAVAILABLE, "no etcd peer responds at " + peer + ": " + e.getMessage(), e));
        }
    }

    /** Null where something else answers. @throws SocketTimeoutException when nothing answers in time, as no etcd would */
    private BootstrapOffer offer(URI peer) throws SocketTimeoutException {
        try {
            URI url = URI.create("http://" + peer.getRawAuthority() + BootstrapOffer.PATH);
            return get(url, (clusterId, body) -> BootstrapOffer.of(body));
        } catch (SocketTimeoutException e) {
            throw e;
        } catch (IOException | RuntimeException somethingElse) {
            return null;
        }
    }

    /** @param parse is given the cluster's id and the body */
    private <T> T get(URI url, BiFunction<String, String, T> parse) throws IOException {
        HttpReply reply = HttpCall.get(url, timeout)
                .sizeLimit(LARGEST_ANSWER)
                .tls(https -> tls.apply(https))
                .send();
        if (reply.status() != 200) {
            throw new IllegalStateException(
                    "HTTP " + reply.status() + (reply.status() == 400 ? "; the port may require https" : ""));
        }
        return parse.apply(reply.header("X-Etcd-Cluster-Id").orElse(null), reply.text());
    }

    private PortState state(String url) {
        int port = URI.create(url).getPort();
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(EtcdUrls.address(url), port), (int) timeout.toMillis());
            return PortState.OPEN;
        } catch (IOException e) {
            return stateAfter(e);
        }
    }

    /** By the type alone, for the message is in the system's language. */
    static PortState stateAfter(IOException notConnected) {
        return notConnected instanceof ConnectException ? PortState.REFUSED : PortState.SILENT;
    }
}
