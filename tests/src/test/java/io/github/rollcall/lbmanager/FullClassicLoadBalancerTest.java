package io.github.rollcall.lbmanager;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.StrictAws;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests a classic load balancer that has reached its quota of instances. */
class FullClassicLoadBalancerTest extends LbManagerFixture {
    private static final String WEB = "elb/us-east-1/web/multiple";

    private final StrictAws account = StrictAws.inRealTime().withoutLimits();
    private final Balancer elb =
            account.classic("web").deregistrationDelay(Duration.ZERO).quota(2_000);

    @AfterEach
    void stopStandIn() {
        account.close();
    }

    private static List<String> instances(int from, int to) {
        return IntStream.range(from, to).mapToObj("i-%08x"::formatted).toList();
    }

    private InProcess.Run replaceOneOfAThousand(String... options) {
        return replace(1, options);
    }

    private InProcess.Run replace(int count, String... options) {
        for (String operation : List.of(
                "DescribeLoadBalancers", "RegisterInstancesWithLoadBalancer", "DeregisterInstancesFromLoadBalancer")) {
            aws.route(operation, account.url());
        }
        elb.with(instances(0, 1_000).toArray(String[]::new));
        put(WEB, instances(count, 1_000 + count));
        return lbmanager("--once", "--policy=sync").args(options).run();
    }

    @Test
    void withoutRoomTheOldMemberLeavesFirst() {
        elb.quota(1_000);

        InProcess.Run run = replaceOneOfAThousand();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.err()).containsSubsequence("deregistered=i-00000000", " registered=i-000003e8");
        assertThat(elb.registered().size()).isEqualTo(1_000);
    }

    @Test
    void withARaisedQuotaTheNewMemberJoinsFirst() {
        aws.route("DescribeInstanceHealth", account.url());
        elb.healthyAfter(Duration.ZERO);

        InProcess.Run run = replaceOneOfAThousand();

        assertThat(run.err()).containsSubsequence(" registered=i-000003e8", "deregistered=i-00000000");
    }

    @Test
    void aGuardStillHoldsTheRemovalBack() {
        elb.quota(1_000);

        InProcess.Run run = replaceOneOfAThousand("--min-members", "1000");

        assertThat(run.exit()).as("%s", run).isEqualTo(78);
        assertThat(run.err()).contains("the load balancer is probably full").contains("--min-members");
        assertThat(elb.state("i-00000000").isRegistered()).isTrue();
    }

    @Test
    void replacingEveryMemberNeverEmptiesTheLoadBalancer() {
        elb.quota(1_000);

        InProcess.Run run = replace(1_000);

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.err().lines().filter(line -> line.contains(": changed ")))
                .filteredOn(line -> line.contains("deregistered="))
                .hasSizeGreaterThan(1);
        assertThat(instances(1_000, 2_000)).allMatch(id -> elb.state(id).isRegistered());
    }
}
