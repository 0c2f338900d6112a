package io.github.rollcall.containers.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.check.internal.Report;
import io.github.rollcall.harness.Cordons;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.StandInInstance;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A deployment on a host that lbmanager keeps out. The clock is simulated. */
class CordonedDeploymentTest {
    private final SimulatedHost host = new SimulatedHost(3, 1);
    private final Balancer api = host.aws.ipTargetGroup("api");
    private final StandInInstance instance = host.aws.instance("i-1").addresses("10.0.0.1", "10.0.0.2");

    @AfterEach
    void close() {
        host.close();
    }

    private void cordon() {
        instance.cordon(Cordons.ofInstance());
        host.canRegister = false;
        host.settle();
    }

    private void takeOut() {
        cordon();
        api.registered().forEach(api::deregister);
        host.settle();
    }

    @Test
    void theReplicasAreReplacedAndTheCordonIsNamed() {
        takeOut();

        assertThat(host.check("").rows()).extracting(Report.Row::check).contains("cordons");
        assertThat(host.deploy("")).as(host.log).isZero();
        assertThat(host.names()).containsExactly("api-2");
        assertThat(host.log)
                .contains("cannot verify the release, because this host is "
                        + Cordons.ofInstance().describe())
                .doesNotContain("are in service");
    }

    @Test
    void anOldReplicaThatStillServesIsKept() {
        cordon();

        assertThat(host.deploy("")).isEqualTo(75);
        assertThat(host.names()).containsExactly("api-1");
        assertThat(host.losses).isEmpty();
    }

    @Test
    void anOldReplicaThatIsPutBackMeanwhileIsKept() {
        takeOut();
        host.afterStart = _ -> api.register(host.containers.getFirst().member);

        assertThat(host.deploy("")).isEqualTo(75);
        assertThat(host.names()).isEqualTo(List.of("api-1"));
    }

    @Test
    void aHostThatServesReadsNoCordon() {
        assertThat(host.deploy("")).isZero();
        assertThat(host.aws.calls("DescribeInstances")).isEmpty();
    }
}
