package io.github.rollcall.etcdcluster.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.internal.Runbooks;
import io.github.rollcall.etcdcluster.health.MemberCondition.State;
import io.github.rollcall.install.boot.Runbook;
import io.github.rollcall.process.Status.Level;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class QuorumOutlookTest {
    @ParameterizedTest
    @CsvSource({
        "LEADER:a FOLLOWER:b FOLLOWER:c, 1, Safe, 0",
        "LEADER:a FOLLOWER:b UNREACHABLE:c, 0, Safe, 1",
        "LEADER:a FOLLOWER:b FOLLOWER:c NOT_STARTED:?, 0, Unknown, 1",
        "LEADER:a FOLLOWER:b FOLLOWER:c LEARNER:a, 1, Safe, 0",
        "NO_QUORUM:a UNREACHABLE:b UNREACHABLE:c, -2, Safe, 1",
        "LEADER:a FOLLOWER:a FOLLOWER:?, 1, Concentrated, 1",
        "LEADER:a FOLLOWER:a FOLLOWER:b FOLLOWER:c, 1, Concentrated, 1",
        "LEADER:a FOLLOWER:a FOLLOWER:b FOLLOWER:b UNREACHABLE:c, 1, Safe, 0",
        "LEADER:a FOLLOWER:b UNKNOWN:c, , Safe, 0",
        "LEADER:a, 0, Concentrated, 1"
    })
    void toleranceAndSpread(String cluster, Integer tolerated, String spread, int risks) {
        QuorumOutlook outlook = outlookOf(cluster);

        assertThat(outlook.failuresTolerated().stream().boxed().findFirst().orElse(null))
                .isEqualTo(tolerated);
        assertThat(outlook.spread().getClass().getSimpleName()).isEqualTo(spread);
        assertThat(outlook.risks()).hasSize(risks);
    }

    /** New subnets make the group replace an instance, which a cluster survives only if it tolerates a failure. */
    @ParameterizedTest
    @ValueSource(strings = {"UNREACHABLE", "UNKNOWN"})
    void zonesAreAddedOnlyThroughTheStepsThatRequireHealthyMembers(String state) throws IOException {
        assertThat(outlookOf("LEADER:a FOLLOWER:a " + state + ":b").risks())
                .noneMatch(risk -> risk.toString().contains("subnets"))
                .anyMatch(risk -> risk.toString().contains("to add zones, follow " + Runbooks.RESIZE));
        new Runbook("etcd-aws-cluster-runbook.md", "A new image or size").says("reports all members healthy");

        QuorumOutlook repaired = outlookOf("LEADER:a FOLLOWER:a FOLLOWER:b");
        assertThat(repaired.risks()).singleElement().asString().contains(Runbooks.RESIZE);
        assertThat(repaired.failuresTolerated()).hasValue(1);
    }

    private static QuorumOutlook outlookOf(String cluster) {
        List<MemberCondition> members = new ArrayList<>();
        Map<String, String> zones = new HashMap<>();
        for (String member : cluster.split(" ", -1)) {
            String[] parts = member.split(":", -1);
            State state = State.valueOf(parts[0]);
            String name = "m" + members.size();
            members.add(new MemberCondition(
                    new EtcdMember(members.size(), name, List.of("peer"), List.of(), state == State.LEARNER),
                    state,
                    ""));
            if (!parts[1].equals("?")) {
                zones.put(name, parts[1]);
            }
        }
        return new QuorumOutlook(members, zones);
    }

    @Test
    void anUnknownClusterIsNotSafe() {
        QuorumOutlook outlook = new QuorumOutlook(List.of(), Map.of());

        assertThat(outlook.failuresTolerated()).isEmpty();
        assertThat(outlook.spread()).isEqualTo(new QuorumOutlook.Spread.Unknown());
    }

    @Test
    void aCertificateIsReportedThirtyDaysAhead() {
        Instant end = Instant.parse("2026-03-02T12:00:00Z");
        CertificateExpiry expiry = new CertificateExpiry.Known("cert", "cert.pem", end);

        assertThat(expiry.risk(end.minus(Duration.ofDays(31)))).isEmpty();
        assertThat(expiry.risk(end.minus(Duration.ofDays(29))).map(Risk::level)).contains(Level.WARNING);
        assertThat(expiry.risk(end.plusSeconds(1)).map(Risk::level)).contains(Level.ERROR);
    }
}
