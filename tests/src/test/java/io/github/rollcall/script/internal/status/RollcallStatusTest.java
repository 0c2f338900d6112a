package io.github.rollcall.script.internal.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Cordons;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Runs {@code rollcall status} against the stand-in for AWS. */
class RollcallStatusTest {
    private final StrictAws aws = StrictAws.inRealTime();

    @AfterEach
    void stop() {
        aws.close();
    }

    private Run status(String... args) {
        return InProcess.script("rollcall")
                .aws(aws.url())
                .args("status")
                .args(args)
                .run();
    }

    /** Creates the group {@code web} with the hosts {@code web-1} to {@code web-3}, which are in {@code tg/web}. */
    private void healthyFleet() {
        var balancer = aws.targetGroup("web").with("i-1", "i-2", "i-3");
        for (int i = 1; i <= 3; i++) {
            aws.group("web").attach(balancer).instance("i-" + i);
            aws.instance("i-" + i).tag(Map.of("Name", "web-" + i)).addresses("10.0.0." + i);
        }
    }

    @Test
    void aHealthyFleetHasOneLineForEachSubject() {
        healthyFleet();
        aws.classic("old").with("i-1", "i-2", "i-3");

        Run run = status();

        assertThat(run.out()).isEqualTo("""
                load balancers    ok              2 load balancers, 6 of 6 members in service, in us-east-1
                absent hosts      ok              none in 1 Auto Scaling group with a load balancer
                cordons           ok              none
                jobs              not configured  set CLUSTERCRON_STORE
                etcd              not configured  set ETCDCTL_ENDPOINTS
                lbmanager's keys  not configured  set ETCDCTL_ENDPOINTS
                backups           not configured  set ROLLCALL_BACKUP_URL
                """);
        assertThat(run.err()).isEmpty();
        assertThat(run.exit()).isZero();
        assertThat(aws.calls(StrictAws.ANY)).allMatch(call -> call.operation().startsWith("Describe"));
    }

    @Test
    void problemsComeFirstWithTheNamesOfTheirHosts() {
        healthyFleet();
        aws.targetGroup("web").failHealthChecks("i-2");
        aws.group("web").instance("i-4");
        aws.instance("i-4").tag(Map.of("Name", "web-4"));
        aws.group("web").instance("i-5");
        aws.instance("i-5").cordon(Cordons.ofInstance(Placement.inGroup("web", "i-5", 8080)));

        Run run = status("web");

        assertThat(run.out().lines().toList().subList(0, 4))
                .as("%s", run)
                .satisfiesExactly(
                        line -> assertThat(line).matches("NAME +HOST +PROBLEM"),
                        line -> assertThat(line)
                                .startsWith("tg/web:8080  web-2 (i-2)  unhealthy: Target.FailedHealthChecks"),
                        line -> assertThat(line)
                                .isEqualTo("tg/web       web-4 (i-4)  not registered: it is in service in asg/web"),
                        line -> assertThat(line).isEmpty());
        assertThat(run.out()).containsPattern("instance +i-5 +cordoned by operator \\d+d ago: bad disk");
        assertThat(run.exit()).isEqualTo(2);
    }
}
