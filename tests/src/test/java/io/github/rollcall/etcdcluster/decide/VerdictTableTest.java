package io.github.rollcall.etcdcluster.decide;

import io.github.rollcall.docs.GeneratedText;
import io.github.rollcall.etcdcluster.ClusterScene;
import io.github.rollcall.etcdcluster.observe.Decision;
import io.github.rollcall.etcdcluster.observe.Origin;
import io.github.rollcall.etcdcluster.probe.BootstrapOffer;
import io.github.rollcall.etcdcluster.probe.ProbeResult;
import io.github.rollcall.etcdcluster.probe.ProbeResult.Port;
import io.github.rollcall.etcdcluster.probe.ProbeResult.PortState;
import io.github.rollcall.etcdcluster.restore.RestoreRulesTest;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * The verdicts in {@code docs/internals/etcd-decisions.md}: each row is a scene, and what the rules decide in it. {@code tests/run
 * -Dtest=VerdictTableTest -Drollcall.docs=write} writes the table anew.
 */
class VerdictTableTest extends ClusterScene {
    private static final Path PAGE = ToolRunner.root().resolve("docs/internals/etcd-decisions.md");
    private static final String ELSEWHERE = "http://10.9.9.9:2380";
    private static final String QUORUM = "a cluster with a quorum";
    private static final String OWN_QUORUM = "its cluster, with a quorum";
    private static final String NO_QUORUM = "no member with a quorum";
    private static final String FIRST_NODES = "founders without a quorum";

    /** @param data the member whose data is in this node's data directory, or 0 */
    private record Row(int data, String whoAnswers, String and, Consumer<VerdictTableTest> scene) {
        String text() {
            VerdictTableTest test = new VerdictTableTest();
            test.group(A, B, C);
            if (data != 0) {
                test.dataOf(data);
            }
            scene.accept(test);
            Decision decision = StartRules.decide(test.view(A).withOrigin(test.origin));
            return "| %s | %s | %s | **%s**%s |\n"
                    .formatted(
                            data == 0 ? "no" : "yes",
                            whoAnswers,
                            and,
                            decision.verdict(),
                            decision.exit() == 0 ? "" : " (" + decision.exit() + ")");
        }
    }

    /** Of the members A, B and C only B is there. */
    private void onlyBShows(boolean hasLeader, String ownUrl) {
        notListeningAt(A, C);
        members(started(1, A, ownUrl), started(2, B), started(3, C));
        memberAt(B, status(2, 7, hasLeader, false), membership());
    }

    private static final List<Row> ROWS = List.of(
            new Row(1, OWN_QUORUM, "This node is listed.", s -> s.othersServe(started(1, A))),
            new Row(
                    1,
                    OWN_QUORUM,
                    "This node is listed with another address, scheme or port.",
                    s -> s.othersServe(started(1, A, ELSEWHERE))),
            new Row(1, OWN_QUORUM, "This node was removed while it was stopped.", s -> s.othersServe()),
            new Row(4, OWN_QUORUM, "The disk was moved here from a terminated instance.", s -> {
                s.asked.add(D);
                s.othersServe(started(4, D));
            }),
            new Row(2, OWN_QUORUM, "The data belongs to another member, which responds.", s -> s.othersServe()),
            new Row(2, OWN_QUORUM, "The data belongs to another member, whose instance may still exist.", s -> {
                s.othersServe();
                s.probes.remove(1);
            }),
            new Row(1, OWN_QUORUM, "This member already runs with another port or scheme.", s -> {
                s.othersServe(started(1, A, ELSEWHERE));
                s.probes.add(serving(A, ELSEWHERE, s));
            }),
            new Row(1, OWN_QUORUM, "`ETCD_FORCE_NEW_CLUSTER` is set.", s -> {
                s.options.readEnvironment(Map.of("ETCD_FORCE_NEW_CLUSTER", "true"));
                s.othersServe(started(1, A));
            }),
            new Row(1, "another cluster, with a quorum", "", s -> s.anotherClusterAt(B, true)),
            new Row(1, NO_QUORUM, "This node may be needed for the quorum.", s -> s.onlyBShows(false, url(A))),
            new Row(1, NO_QUORUM, "This node is listed at another address.", s -> s.onlyBShows(false, ELSEWHERE)),
            new Row(
                    0,
                    "etcd on this node's own ports",
                    "That etcd uses another data directory.",
                    s -> s.servingAt(A, 1)),
            new Row(0, QUORUM, "This node is not listed.", s -> s.othersServe()),
            new Row(0, QUORUM, "A member's instance is terminated, and the others have a quorum.", s -> {
                s.asked.add(D);
                s.othersServe(started(4, D));
            }),
            new Row(0, QUORUM, "An addition would interrupt the quorum.", s -> {
                s.group(D);
                s.othersServe(started(4, D));
            }),
            new Row(0, QUORUM, "The cluster has reached `--max-members`.", s -> {
                s.options.maxMembers = 2;
                s.othersServe();
            }),
            new Row(0, QUORUM, "This node does not reach enough peer URLs.", s -> {
                s.members(started(2, B));
                s.servingBehind(B, 2, Port.unanswered(PortState.SILENT));
            }),
            new Row(0, QUORUM, "No member uses this node's `--peer-scheme`.", s -> {
                s.options("--peer-scheme", "https");
                s.othersServe();
            }),
            new Row(0, QUORUM, "This node is listed and has never started.", s -> s.othersServe(unstarted(1, A))),
            new Row(0, QUORUM, "This node is listed and has lost its disk.", s -> s.othersServe(started(1, A))),
            new Row(
                    0,
                    QUORUM,
                    "This node has lost its disk, and the others would not have a quorum.",
                    s -> s.onlyBShows(true, url(A))),
            new Row(
                    0,
                    QUORUM,
                    "This node is listed under a name other than its instance id.",
                    s -> s.othersServe(started(1, "etcd-1", url(A)))),
            new Row(0, "a cluster", "This node has run before, and no data directory is specified.", s -> {
                s.options();
                s.othersServe(started(1, A));
            }),
            new Row(
                    0,
                    "a cluster without a quorum",
                    "Every member that could know lists this node as unstarted.",
                    s -> {
                        s.members(unstarted(1, A), started(2, B));
                        s.leaderlessAt(B, 2);
                    }),
            new Row(0, "a cluster without a quorum", "In all other cases.", s -> s.onlyBShows(false, url(A))),
            new Row(0, "two clusters", "", s -> {
                s.othersServe();
                s.anotherClusterAt(D, true);
            }),
            new Row(0, FIRST_NODES, "Every founder has started or confirms the same cluster.", s -> {
                s.bootstrappingAt(B, A, B, C);
                s.noDataAt(C, A, B, C);
            }),
            new Row(0, FIRST_NODES, "A founder has not confirmed.", s -> {
                s.bootstrappingAt(B, A, B, C);
                s.notListeningAt(C);
            }),
            new Row(
                    0,
                    "a node that accepts connections and then times out",
                    "",
                    s -> s.portsOf(C, PortState.OPEN, PortState.REFUSED)),
            new Row(
                    0,
                    "no etcd",
                    "The group is not at its desired capacity, or an address is missing.",
                    s -> s.desired = 4),
            new Row(0, "no etcd", "An instance has not confirmed the same cluster.", s -> s.noDataAt(B, A, B, C)),
            new Row(0, "no etcd", "All instances confirm the same empty cluster.", s -> {
                s.noDataAt(B, A, B, C);
                s.noDataAt(C, A, B, C);
            }),
            new Row(0, "no etcd", "All instances confirm the same backup.", s -> {
                s.origin = new Origin.FromBackup(RestoreRulesTest.backup("0123456789abcdef"), 0, 1);
                String token = s.origin.token(TOKEN);
                s.noData(B, new BootstrapOffer(list(A, B, C), token, false));
                s.noData(C, new BootstrapOffer(list(A, B, C), token, false));
            }));

    private Origin origin = new Origin.Empty();

    private static ProbeResult serving(String who, String peerUrl, ClusterScene scene) {
        Port client = new Port(PortState.OPEN, status(1, 7, true, false), scene.membership(), null, null);
        return new ProbeResult(who, URLS.client(address(who)), peerUrl, client, Port.unanswered(PortState.SILENT));
    }

    @Test
    void theTableOfThePageIsWhatTheRulesDecide() throws IOException {
        String head =
                "| Data on this node | Who responds | Condition | Verdict (exit code if it persists) |\n| --- | --- | --- | --- |\n";
        GeneratedText.hold(
                PAGE, "verdicts", head + ROWS.stream().map(Row::text).collect(Collectors.joining()), getClass());
    }
}
