package io.github.rollcall.containers.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.containers.discovery.Announcement;
import io.github.rollcall.harness.Cordons;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@link SampleReplicas} explains the cells. */
class HandoverRuleTest {
    private static HandoverRule forward(String old, String release) {
        SampleReplicas sample = new SampleReplicas(old, release);
        return new HandoverRule(sample.old, sample.release, sample.aws);
    }

    private static Set<String> targets(String group) {
        return group == null ? Set.of() : Set.of(SampleReplicas.target(group));
    }

    private static void assertResult(Clearance actual, Clearance.Kind kind, String reason) {
        assertThat(actual.kind()).as(actual.reason()).isEqualTo(kind);
        assertThat(actual.reason()).matches(reason == null ? "" : ".*" + reason);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            api                  | api=IN_SERVICE                      |       | CLEAR   |
            api                  | api=unverified                      |       | CLEAR   |
            api                  | api=IN_SERVICE, api=INITIAL         |       | PENDING | i-1:21202 is INITIAL
            api                  | api=UNUSED                          |       | PENDING | UNUSED
            api                  | api=IN_SERVICE admin=OUT_OF_SERVICE |       | PENDING | OUT_OF_SERVICE
            api admin=UNUSED     | api=IN_SERVICE admin=OUT_OF_SERVICE | admin | CLEAR   |
            api admin=IN_SERVICE | api=IN_SERVICE admin=OUT_OF_SERVICE | admin | PENDING | OUT_OF_SERVICE
            api admin=down       | api=IN_SERVICE admin=down           | admin | UNKNOWN | admin: down
            api                  | api=missing                         |       | UNKNOWN | does not exist.*
            api                  | api=down admin                      |       | PENDING | ABSENT
            api                  | api STARTING                        |       | PENDING | new1 is not healthy yet
            api                  | api=IN_SERVICE FAILING              |       | UNKNOWN | its last health check
            api                  | api=IN_SERVICE UNHEALTHY            |       | FAILED  | new1 is unhealthy
            api                  | api=IN_SERVICE PAUSED               |       | FAILED  | new1 is paused
            api                  | api=IN_SERVICE restarted            |       | FAILED  | new1 has exited
            api                  | api STARTING, api RESTARTING        |       | FAILED  | new2 has exited
            api                  | api=down STOPPED                    |       | FAILED  | has exited
            api                  |                                     |       | FAILED  | was removed
            """)
    void replacement(String old, String release, String idle, Clearance.Kind kind, String reason) {
        assertResult(forward(old, release).replacement(1, targets(idle)), kind, reason);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            api=DRAINING admin=IN_SERVICE | CLEAR   |
            api admin=IN_SERVICE          | CLEAR   |
            api=OUT_OF_SERVICE admin      | PENDING | is ABSENT
            """)
    void aCordonedMemberIsAwaitedWhileAnOldReplicaIsRegisteredInItsTarget(
            String old, Clearance.Kind kind, String reason) {
        SampleReplicas sample = new SampleReplicas(old, "api admin=IN_SERVICE");
        Announcement cordoned = sample.release.getFirst().members().getFirst();
        MemberStates aws = new MemberStates(sample.aws.readings(), Map.of(cordoned, Cordons.ofInstance()));

        assertResult(new HandoverRule(sample.old, sample.release, aws).replacement(1, Set.of()), kind, reason);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            api=IN_SERVICE admin=OUT_OF_SERVICE       | api admin            | admin
            api admin=UNUSED, api admin=INITIAL       | api admin            | admin
            api admin=UNUSED, api admin=IN_SERVICE    | api admin            |
            api admin=UNUSED, api                     | api admin            |
            api admin                                 | api admin            |
            api=OUT_OF_SERVICE                        | api                  |
            api=IN_SERVICE admin=UNUSED               | admin                |
            api=unverified admin=UNUSED               | api=unverified admin |
            """)
    void idleTargets(String old, String release, String idle) {
        assertThat(forward(old, release).idleTargets()).isEqualTo(targets(idle));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            api=DRAINING, api      | api=IN_SERVICE | CLEAR   |
            api, api=IN_SERVICE    | api            | PENDING | is not deregistered yet
            api=OUT_OF_SERVICE     | api            | PENDING | is not deregistered yet
            api=UNUSED             | admin          | PENDING | is not deregistered yet
            api=denied             | admin          | UNKNOWN | denied
            api=missing            | admin          | CLEAR   |
            api=unverified         | api=unverified | CLEAR   |
            elb=IN_SERVICE         | elb=IN_SERVICE | CLEAR   |
            elb=IN_SERVICE         | api            | PENDING | is not deregistered yet
            fixed hand=IN_SERVICE  | api            | PENDING | etcdctl del /lbManager/alb/us-east-1/api/multiple/i-1:3000
            fixed hand=IN_SERVICE  | elb            | CLEAR   |
            fixed hand=DRAINING    | api            | CLEAR   |
            own hand=IN_SERVICE    | api            | PENDING | etcdctl del .*/10.0.0.9:21200
            """)
    void deregistration(String old, String release, Clearance.Kind kind, String reason) {
        assertResult(forward(old, release).deregistration(), kind, reason);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            api=IN_SERVICE, api=IN_SERVICE         | CLEAR   |
            api=IN_SERVICE renamed, api=IN_SERVICE | PENDING | is not deregistered yet
            api=DRAINING renamed, api=IN_SERVICE   | CLEAR   |
            elb=IN_SERVICE renamed, elb=IN_SERVICE | CLEAR   |
            """)
    void theNextWithdrawalWaitsOnlyForMembersThatCanLeave(String old, Clearance.Kind kind, String reason) {
        assertResult(forward(old, "admin").deregistrationOfRenamed(), kind, reason);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            api=IN_SERVICE          | api=IN_SERVICE      | CLEAR   |
            api=IN_SERVICE          | admin=IN_SERVICE    | CLEAR   |
            api=unverified          | api=unverified      | CLEAR   |
            api=OUT_OF_SERVICE      | api=OUT_OF_SERVICE  | CLEAR   |
            api admin=IN_SERVICE    | api=IN_SERVICE      | FAILED  | in service in alb/us-east-1/api
            api=down                | api=down            | UNKNOWN | down
            api UNHEALTHY           | api                 | FAILED  | no other replica is healthy
            api=IN_SERVICE renamed  | api                 | FAILED  | no other replica is healthy
            api UNHEALTHY           | api UNHEALTHY       | CLEAR   |
            fixed hand=IN_SERVICE   | api=IN_SERVICE      | CLEAR   |
            fixed                   | api=IN_SERVICE      | FAILED  | in service in alb/us-east-1/api
            own                     | api=IN_SERVICE      | FAILED  | in service in alb/us-east-1/api
            """)
    void aRollbackRemovesOnlyRedundantReplicas(String old, String release, Clearance.Kind kind, String reason) {
        SampleReplicas sample = new SampleReplicas(old, release);

        assertResult(new HandoverRule(sample.release, sample.old, sample.aws).redundancy(), kind, reason);
    }
}
