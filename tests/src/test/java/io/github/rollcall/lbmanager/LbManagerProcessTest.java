package io.github.rollcall.lbmanager;

import static io.github.rollcall.harness.AwsProxy.ALWAYS;
import static io.github.rollcall.harness.AwsProxy.ANY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.NotifySocket;
import io.github.rollcall.harness.ToolRunner.Run;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What only a process shows of lbmanager: signals, an end without warning, systemd. */
class LbManagerProcessTest extends LbManagerScene {
    @Test
    void announceHoldsAKeyUntilSigterm(@TempDir Path folder) {
        String id = instance();
        try (MetadataServer metadata = MetadataServer.of(id, "10.0.0.5");
                NotifySocket systemd = new NotifySocket(folder)) {
            manager();
            Run run = closedAfterwards(process("announce", "elb/us-east-1/" + web + "/multiple", "--wait")
                    .on(metadata)
                    .env("NOTIFY_SOCKET", systemd.path().toString())
                    .start());

            run.says(": ready");
            assertThat(moto.members(web)).containsExactly(id);
            await().until(() -> String.join("\n", systemd.said()).contains("READY=1"));

            assertThat(run.signal("TERM").exit()).as("%s", run).isZero();
            assertThat(run.out()).isEmpty();
            assertThat(keys()).isEmpty();
            awaitMembers();
        }
    }

    @Test
    void aDeadHostLeavesItsLoadBalancersByItself() {
        String id = instance();
        manager();
        Run run = closedAfterwards(process("announce", "elb/us-east-1/" + web + "/multiple/" + id, "--ttl", "2s")
                        .start())
                .says(": ready");
        awaitMembers(id);

        run.close();

        awaitMembers();
    }

    @Test
    void killedInTheMidstOfAChangeItGoesOnWhereItWas() {
        String[] ids = instances(3);
        put("single", ids[0]);
        Run run = managerProcess();
        awaitMembers(ids[0]);
        aws.delay("RegisterInstancesWithLoadBalancer", 1, Duration.ofSeconds(3));
        put("single", ids[1]);
        await().until(() -> registrations() == 2);

        run.close();
        manager();

        awaitMembers(ids[1]);
    }

    @Test
    void sigtermEndsItWith0EvenWhenNothingAnswers() {
        put("multiple", instance());
        aws.cut(ANY, ALWAYS);
        Run run = managerProcess();
        etcd.freeze();

        assertThat(run.signal("TERM").exit()).isZero();
    }

    @Test
    void memoryThatRunsOutIs70AndASentence() {
        try (EtcdConnection connection = etcd.connect()) {
            for (int first = 0; first < 30_000; first += 100) {
                putTogether(
                        connection,
                        IntStream.range(first, first + 100)
                                .mapToObj("i-%08x"::formatted)
                                .toArray(String[]::new));
            }
        }

        Run run = closedAfterwards(process().env("JAVA_TOOL_OPTIONS", "-Xmx16m").start());

        assertThat(run.exit()).as("%s", run).isEqualTo(70);
        assertThat(run.err()).contains("error: out of memory: ").doesNotContain("\tat ");
    }
}
