package io.github.rollcall.etcdcluster.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.etcdcluster.health.Certificates;
import io.github.rollcall.etcdcluster.health.ClusterSurvey;
import io.github.rollcall.etcdcluster.health.ClusterSurvey.Roster;
import io.github.rollcall.etcdcluster.health.MemberCondition;
import io.github.rollcall.etcdcluster.health.Risk;
import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.EtcdLab.Node;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.process.Status.Level;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Tests what {@code --watch} reports about the other members, the zones and the certificates. */
class WatchHealthTest {
    private static final String TOLERATED = "rollcall_etcd_failures_tolerated";
    private static final Duration POLL = Duration.ofMillis(500);

    @Test
    void deadMembersAreShownAndLogged() {
        try (EtcdLab lab = EtcdLab.cluster(3);
                Watcher watcher = Watcher.of(lab, lab.nodes().get(0))) {
            List<Node> nodes = lab.nodes();
            watcher.aws.route(
                    "DescribeAutoScalingInstances with member.2", Moto.shared().url());
            watcher.start();
            await().pollInterval(POLL).until(() -> watcher.metric(TOLERATED) == 1);
            assertThat(members(watcher).values()).allMatch(state -> state.startsWith("ok "));
            watcher.run.says("would lose the quorum: it has 3 of 3 voting members");
            assertThat(watcher.metric("rollcall_etcd_zone_holds_quorum")).isEqualTo(1);

            nodes.get(2).kill();
            watcher.run.says("member " + nodes.get(2).id + ": unreachable");
            watcher.run.says("one more failure would lose the quorum: 2 of 3");
            await().pollInterval(POLL).until(() -> watcher.metric(TOLERATED) == 0);
            assertThat(members(watcher)).containsEntry(nodes.get(2).id, "error unreachable");

            nodes.get(1).kill();
            await().pollInterval(POLL).until(() -> watcher.metric(TOLERATED) == -2);
            await().pollInterval(POLL)
                    .untilAsserted(() -> assertThat(members(watcher))
                            .containsEntry(nodes.get(0).id, "error no quorum")
                            .containsEntry(nodes.get(1).id, "error unreachable"));
            assertThat(watcher.aws.calls("DescribeAutoScalingInstances with member.2"))
                    .as("the zones are looked up once")
                    .isEqualTo(1);
        }
    }

    @Test
    void aMemberThatHasLeftSinceTheLastListIsNoFailure() {
        try (EtcdLab lab = EtcdLab.cluster(2)) {
            Node staying = lab.nodes().get(0);
            Node leaving = lab.nodes().get(1);
            Supplier<Roster> list = () -> new Roster(
                    staying.etcd().cluster().members().members(),
                    staying.status().memberId());
            AtomicReference<Roster> roster = new AtomicReference<>(list.get());
            Certificates none = new Certificates(new EtcdOptions(), Map.of());
            try (ClusterSurvey survey =
                    new ClusterSurvey(roster::get, () -> roster.set(list.get()), none, null, Timeline.system())) {
                assertThat(leaving.tool("--leave").run().exit()).isZero();
                leaving.kill();

                survey.checkMembers();

                assertThat(survey.risks()).extracting(Risk::level).containsExactly(Level.WARNING);
                assertThat(survey.outlook().members()).singleElement().matches(MemberCondition::isServing);
            }
        }
    }

    /** The harness's certificates are valid for 30 days. */
    @Test
    void expiringCertificatesAreReportedAndUnknownZonesAreNotSafe() {
        try (EtcdLab lab = EtcdLab.withTls(1)) {
            lab.startAll(lab.nodes());
            try (Watcher watcher = Watcher.of(lab, lab.nodes().get(0))) {
                watcher.aws.unavailable("DescribeAutoScalingInstances", AwsProxy.ALWAYS);
                watcher.start()
                        .run
                        .says("the certificate of " + lab.nodes().get(0).peerUrl() + " expires at");

                double now = (double) Instant.now().getEpochSecond();
                for (String name : List.of("client-port", "peer-port", "cert", "cacert")) {
                    assertThat(watcher.metric(
                                    "rollcall_etcd_certificate_expiry_timestamp_seconds{certificate=\"" + name + "\"}"))
                            .isBetween(now + 29 * 86_400, now + 30 * 86_400);
                }
                assertThat(watcher.get("/status.json"))
                        .contains("expires at", "#renew-certificates-before-they-expire");
                assertThat(watcher.metric("rollcall_etcd_zone_holds_quorum")).isNaN();
            }
        }
    }

    private static Map<String, String> members(Watcher watcher) {
        JsonObject status = JsonParser.parseString(watcher.get("/status.json")).getAsJsonObject();
        return status.getAsJsonArray("subjects").get(0).getAsJsonObject().getAsJsonArray("members").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .collect(Collectors.toMap(
                        member -> member.get("name").getAsString(),
                        member -> member.get("level").getAsString().toLowerCase(Locale.ROOT) + " "
                                + member.get("health").getAsString()));
    }
}
