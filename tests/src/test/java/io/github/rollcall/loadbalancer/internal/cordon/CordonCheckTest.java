package io.github.rollcall.loadbalancer.internal.cordon;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.Ec2DryRun;
import io.github.rollcall.check.internal.Checklist;
import io.github.rollcall.check.internal.Fact;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.check.internal.Report;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.harness.Cordons;
import io.github.rollcall.harness.aws.StrictAws;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The row {@code cordons} of {@code --check}. */
class CordonCheckTest {
    private final StrictAws aws = StrictAws.inRealTime();
    private final Fact<AwsClients> account = Fact.of(aws.clients("check", 0));

    private static List<Report.Row> rows(Consumer<Checklist> checks) {
        return Checklist.report(Duration.ofMinutes(5), checks).rows();
    }

    private Finding ofHost() {
        Fact<InstanceIdentity> host = Fact.of(new InstanceIdentity("i-1", null, null, null));
        return rows(list -> CordonCheck.ofInstance(list, account, host))
                .getFirst()
                .finding();
    }

    @Test
    void aDenialIsOneWarningBesideThePrerequisites() {
        aws.deny("DescribeInstances");

        List<Report.Row> rows = rows(list -> {
            Ec2DryRun.add(list, account, Optional.of(StrictAws.REGION), "DescribeInstances");
            CordonCheck.ofRegion(list, account, Optional.empty());
            CordonCheck.ofRegion(list, account, Optional.of(StrictAws.REGION));
        });

        assertThat(rows).extracting(Report.Row::check).containsExactly("cordons");
        assertThat(rows.getFirst().finding().result()).isEqualTo(Finding.Result.WARNING);
        assertThat(rows.getFirst().finding().detail()).contains("ec2:DescribeInstances is denied", "are ignored");
    }

    @Test
    void aFailedReadIsAWarning() {
        aws.down(Duration.ofDays(1));

        assertThat(ofHost().result()).isEqualTo(Finding.Result.WARNING);
        assertThat(ofHost().detail()).contains("server error", "are ignored");
    }

    @Test
    void onlyACordonInForceIsNamed() {
        aws.instance("i-1").cordon(Cordons.ofInstance());
        assertThat(ofHost().result()).isEqualTo(Finding.Result.WARNING);
        assertThat(ofHost().detail()).contains(Cordons.OWNER, Cordons.REASON);

        aws.instance("i-1").cordon(Cordons.ofInstance().with(Cordon.State.RETURNING, Optional.empty()));
        assertThat(ofHost()).isEqualTo(Finding.ok("can be read; i-1 is not cordoned"));
    }
}
