package io.github.rollcall.etcdcluster.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.etcd.EtcdMaintenance.Report;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when a member is defragmented, and which one. Member 1 is the leader, and the threshold is 100 bytes. */
class DefragRulesTest {
    private final Report leader = member(1, 900, 100);
    private final Report follower = member(2, 300, 100);
    private final Report compact = member(3, 100, 100);

    @Test
    void followersGoFirstAndTheLeaderHandsOver() {
        assertThat(plan(leader, follower, compact)).isEqualTo(new DefragRules.Defragment(follower));
        assertThat(plan(leader, compact, member(2, 100, 100))).isEqualTo(new DefragRules.MoveLeader(leader, compact));
    }

    @Test
    void bothTheThresholdAndHalfOfTheFileMustBeFreed() {
        assertThat(plan(member(1, 100, 1), member(2, 1000, 501), compact)).isEqualTo(new DefragRules.NotNeeded());
    }

    @Test
    void anyDoubtAboutTheClusterWithholdsIt() {
        List<Report> all = List.of(leader, follower, compact);

        assertThat(DefragRules.plan(all, 4, Set.of(), 100)).asString().contains("only 3 of 4");
        assertThat(DefragRules.plan(all, 3, Set.of("CORRUPT"), 100)).asString().contains("CORRUPT");
        assertThat(DefragRules.plan(all, 3, Set.of("NOSPACE"), 100)).isInstanceOf(DefragRules.Defragment.class);
        assertThat(plan(leader, follower)).asString().contains("fewer than 3");
        assertThat(plan(leader, follower, new Report(9, 3, 2, 1, "3.5.30", 1, 1, false)))
                .asString()
                .contains("do not agree");
        assertThat(plan(leader, follower, new Report(9, 3, 1, 1, "3.5.22", 1, 1, false)))
                .asString()
                .contains("can corrupt data in etcd 3.5.22");
    }

    @ParameterizedTest
    @CsvSource({
        "3.3.99, false",
        "3.4.37, false",
        "3.4.38, true",
        "3.5.22, false",
        "3.5.23, true",
        "3.6.4, false",
        "3.6.5, true",
        "3.7.0, true",
        "3.7.0-rc.0, false",
        "3.10.0, true",
        "'', false"
    })
    void onlyFixedVersionsAreSafe(String version, boolean isSafe) {
        assertThat(DefragRules.isSafe(version)).isEqualTo(isSafe);
    }

    private static DefragRules.Plan plan(Report... members) {
        return DefragRules.plan(List.of(members), members.length, Set.of(), 100);
    }

    private static Report member(long id, long size, long inUse) {
        return new Report(9, id, 1, 1, "3.5.30", size, inUse, false);
    }
}
