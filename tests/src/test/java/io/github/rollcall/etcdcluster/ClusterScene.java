package io.github.rollcall.etcdcluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.EtcdMembership;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.etcd.EtcdStatus;
import io.github.rollcall.etcd.EtcdUrls;
import io.github.rollcall.etcdcluster.decide.StartRules;
import io.github.rollcall.etcdcluster.files.DataDirectory;
import io.github.rollcall.etcdcluster.group.GroupInstance;
import io.github.rollcall.etcdcluster.group.ScalingGroup;
import io.github.rollcall.etcdcluster.group.ScalingGroupReader;
import io.github.rollcall.etcdcluster.group.ScalingGroupReaderTest;
import io.github.rollcall.etcdcluster.node.ClusterOptions;
import io.github.rollcall.etcdcluster.observe.ClusterObserver;
import io.github.rollcall.etcdcluster.observe.ClusterView;
import io.github.rollcall.etcdcluster.observe.Decision;
import io.github.rollcall.etcdcluster.observe.Decision.Verdict;
import io.github.rollcall.etcdcluster.observe.DecisionLog;
import io.github.rollcall.etcdcluster.probe.BootstrapOffer;
import io.github.rollcall.etcdcluster.probe.ProbeResult;
import io.github.rollcall.etcdcluster.probe.ProbeResult.Port;
import io.github.rollcall.etcdcluster.probe.ProbeResult.PortState;
import io.github.rollcall.etcdcluster.probe.Prober;
import io.github.rollcall.etcdcluster.probe.Prober.Place;
import io.github.rollcall.harness.Ports;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** What one observation found, put together piece by piece, for the rules to decide from the point of view of {@link #A}. */
@Command
public abstract class ClusterScene {
    public static final String TOKEN = "etcd";
    public static final EtcdUrls URLS = new EtcdUrls("http", 2379, "http", 2380);
    public static final String A = "i-0000000a";
    public static final String B = "i-0000000b";
    public static final String C = "i-0000000c";
    public static final String D = "i-0000000d";

    public final List<GroupInstance> nodes = new ArrayList<>();
    public final Set<String> asked = new HashSet<>();
    public final List<ProbeResult> probes = new ArrayList<>();
    public final List<EtcdMember> listed = new ArrayList<>();
    public final List<String> probed = new ArrayList<>();
    public DataDirectory data = DataDirectory.NO_DATA;
    public int desired = 3;

    @Mixin
    public ClusterOptions options;

    {
        options("--data-dir", "data");
    }

    /** Reads them as on the command line. */
    public final void options(String... args) {
        options = new ClusterOptions();
        new CommandLine(this)
                .registerConverter(Duration.class, Durations::parse)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .parseArgs(args);
    }

    public void decides(Verdict verdict) {
        assertThat(decision().verdict()).as(decision().reason()).isEqualTo(verdict);
    }

    public void waits(String why) {
        decides(Verdict.WAIT);
        assertThat(((Decision.Halt) decision()).failure()).hasMessageContaining(why);
    }

    public void refuses(String why) {
        decides(Verdict.REFUSE);
        assertThat(decision().reason()).contains(why);
        assertThat(decision().exit()).isEqualTo(ExitCode.CONFIG);
    }

    /** Returns the initial-cluster that the decision starts etcd with. */
    public String initialCluster() {
        Decision decision = decision();
        if (decision instanceof Decision.Rejoin rejoin) {
            return view(A).initialCluster(rejoin.cluster());
        }
        return decision instanceof Decision.New found
                ? found.initialCluster()
                : ((Decision.Restart) decision).initialCluster();
    }

    public Decision decision() {
        return StartRules.decide(view(A));
    }

    public ClusterView view(String self) {
        Set<String> all = new HashSet<>(asked);
        nodes.forEach(n -> all.add(n.id()));
        return new ClusterView(
                self, address(self), data, new ScalingGroup("etcd", desired, nodes, all), options, List.copyOf(probes));
    }

    /** Returns an observer of {@link #A} that opens no connection. It finds the last of {@link #probes} for each name. */
    public ClusterObserver scriptedObserver() {
        Prober prober = new Prober(new EtcdOptions(), null, Duration.ZERO, Prober.Need.STATUS) {
            @Override
            public List<ProbeResult> probe(List<Place> places, String ownOffer) {
                places.forEach(place -> probed.add(place.who()));
                assertThat(probed.size())
                        .as("probes, which an endless loop exceeds")
                        .isLessThan(1000);
                return places.stream().map(ClusterScene.this::foundAt).toList();
            }
        };
        ScalingGroupReader groups = new ScalingGroupReader(
                ScalingGroupReaderTest.Scaling::new,
                () -> new ScalingGroupReaderTest.Ec2(ClusterScene::address),
                "etcd",
                null,
                () -> 0);
        InstanceIdentity me = new InstanceIdentity(A, address(A), "us-east-1", null);
        return new ClusterObserver(
                options, List.of(), me, groups, prober, ClusterObserver.Purpose.START, new DecisionLog(A));
    }

    private ProbeResult foundAt(Prober.Place place) {
        ProbeResult found = probes.stream()
                .filter(probe -> probe.who().equals(place.who()))
                .reduce(
                        probe(A, PortState.REFUSED, PortState.REFUSED, null, null, null, null),
                        (earlier, later) -> later);
        return new ProbeResult(place.who(), place.clientUrl(), place.peerUrl(), found.client(), found.peer());
    }

    /** Nothing but the options and the desired size stays. */
    public void clear() {
        nodes.clear();
        asked.clear();
        probes.clear();
        listed.clear();
    }

    public void group(String... ids) {
        for (String id : ids) {
            node(id, "InService", "running");
        }
    }

    public void node(String id, String lifecycle, String state) {
        nodes.add(instance(id, lifecycle, state));
    }

    public static GroupInstance instance(String id, String lifecycle, String state) {
        return new GroupInstance(id, lifecycle, state, List.of(address(id)), 1);
    }

    /** What both ports of an instance tell, a list the same on each. */
    public static ProbeResult probe(
            String id,
            PortState client,
            PortState peer,
            EtcdStatus status,
            EtcdMembership list,
            BootstrapOffer offer,
            RollcallException problem) {
        return new ProbeResult(
                id,
                URLS.client(address(id)),
                url(id),
                new Port(client, status, client == PortState.OPEN ? list : null, null, problem),
                new Port(peer, null, peer == PortState.OPEN ? list : null, offer, null));
    }

    /** An instance whose ports do this with connections, and no more. */
    public void portsOf(String id, PortState client, PortState peer) {
        probes.add(probe(id, client, peer, null, null, null, null));
    }

    public void notListeningAt(String... ids) {
        for (String id : ids) {
            portsOf(id, PortState.REFUSED, PortState.REFUSED);
        }
    }

    /** etcd-aws-cluster waits there, and would start a cluster of these. */
    public void noDataAt(String id, String... first) {
        noData(id, new BootstrapOffer(list(first), TOKEN, false));
    }

    public void noData(String id, BootstrapOffer offer) {
        probes.add(probe(id, PortState.REFUSED, PortState.OPEN, null, null, offer, null));
    }

    public void notUnderstoodAt(String id, int exit, String problem) {
        probes.add(probe(id, PortState.OPEN, PortState.OPEN, null, null, null, new RollcallException(exit, problem)));
    }

    public static String list(String... ids) {
        return Stream.of(ids).map(id -> id + "=" + url(id)).sorted().collect(Collectors.joining(","));
    }

    public void members(EtcdMember... members) {
        listed.addAll(List.of(members));
    }

    /** Nothing runs at {@link #A}, and the others of the group serve as the members 2 and 3, besides these. */
    public void othersServe(EtcdMember... more) {
        if (nodes.isEmpty()) {
            group(A, B, C);
        }
        notListeningAt(A);
        members(started(2, B), started(3, C));
        members(more);
        servingAt(B, 2);
        servingAt(C, 3);
    }

    public EtcdMembership membership() {
        return new EtcdMembership(7, listed);
    }

    public void servingAt(String id, long memberId) {
        memberAt(id, status(memberId, 7, true, false), membership());
    }

    public void leaderlessAt(String id, long memberId) {
        memberAt(id, status(memberId, 7, false, false), membership());
    }

    public void learningAt(String id, long memberId) {
        memberAt(id, status(memberId, 7, true, true), membership());
    }

    /** Member 9 of a cluster of its own. */
    public void anotherClusterAt(String id, boolean hasLeader) {
        memberAt(id, status(9, 99, hasLeader, false), new EtcdMembership(99, List.of(started(9, id))));
    }

    public void memberAt(String id, EtcdStatus status, EtcdMembership list) {
        probes.add(probe(id, PortState.OPEN, PortState.OPEN, status, list, null, null));
    }

    public static EtcdStatus status(long memberId, long clusterId, boolean hasLeader, boolean learner) {
        return new EtcdStatus(clusterId, memberId, "3.5.0", hasLeader ? 1 : 0, 5, learner);
    }

    /** A member with a quorum of which only the client port answers as it should. */
    public void servingBehind(String id, long memberId, Port peer) {
        Port client = new Port(PortState.OPEN, status(memberId, 7, true, false), membership(), null, null);
        probes.add(new ProbeResult(id, URLS.client(address(id)), url(id), client, peer));
    }

    public void bootstrappingAt(String id, String... ids) {
        memberAt(id, null, firstMembers(TOKEN, ids));
    }

    public static EtcdMembership firstMembers(String token, String... ids) {
        List<EtcdMember> members = new ArrayList<>();
        for (String id : ids) {
            List<String> urls = List.of(url(id));
            members.add(new EtcdMember(EtcdMembership.foundingId(urls, token), id, urls, List.of(), false));
        }
        return new EtcdMembership(
                EtcdMembership.clusterId(members.stream().map(EtcdMember::id).toList()), members);
    }

    public void dataOf(long memberId, EtcdMember... onDisk) {
        data = new DataDirectory(true, memberId, 7, new EtcdMembership(7, List.of(onDisk)), false);
    }

    public static EtcdMember started(long id, String name) {
        return started(id, name, url(name));
    }

    public static EtcdMember started(long id, String name, String peerUrl) {
        return new EtcdMember(id, name, List.of(peerUrl), List.of(URLS.client(address(name))), false);
    }

    public static EtcdMember learner(long id, String name) {
        return new EtcdMember(id, name, List.of(url(name)), List.of(URLS.client(address(name))), true);
    }

    public static EtcdMember unstarted(long id, String instance) {
        return unstartedAt(id, url(instance));
    }

    public static EtcdMember unstartedAt(long id, String peerUrl) {
        return new EtcdMember(id, "", List.of(peerUrl), List.of(), false);
    }

    /** What answers this, whatever it is asked, as a member of that cluster would. */
    public static HttpServer peerPort(String address, int port, String clusterId, String body) throws IOException {
        HttpServer server = HttpServer.create(Ports.own(address, port), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                exchange.getResponseHeaders().set("X-Etcd-Cluster-Id", clusterId);
                exchange.sendResponseHeaders(200, body.length());
                exchange.getResponseBody().write(body.getBytes(StandardCharsets.US_ASCII));
            }
        });
        server.start();
        return server;
    }

    public static String address(String id) {
        return "127.77.1." + (int) id.charAt(id.length() - 1);
    }

    public static String url(String id) {
        return URLS.peer(address(id));
    }
}
