package io.github.rollcall.containers;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.Moto;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;

/** Runs {@code etcd-presence --status} with a real dockerd, and without etcd. */
class EtcdPresenceStatusTest extends EtcdPresenceScene {
    private static final String HEALTH = "DescribeTargetHealth";

    private final MetadataServer metadata = closed(MetadataServer.of("i-1", "10.0.1.7"));
    private final AwsProxy aws = closed(AwsProxy.before(Moto.shared()));
    private final String group = "alb/us-east-1/" + Moto.shared().targetGroup(TargetTypeEnum.INSTANCE);
    private final String label = "rollcall.80.announce=" + group + "/multiple";

    private InProcess.Run status(String... more) {
        return InProcess.script("EtcdPresence")
                .env("DOCKER_HOST", docker().host())
                .on(metadata)
                .aws(aws.url())
                .args("--status", "--container", web + "," + db, "--aws-retries", "0", "--aws-timeout", "1m")
                .args(more)
                .run();
    }

    private void show(String id, String port, String state, String reason) {
        aws.heal();
        aws.answer(HEALTH, AwsProxy.ALWAYS, AwsProxy.targetHealth(id, Integer.parseInt(port), state, reason, ""));
    }

    private static void assertResult(InProcess.Run run, int exit, String text) {
        assertThat(run.exit()).as("%s", run).isEqualTo(exit);
        assertThat(run.out().replaceAll(" +", " ")).contains(text);
    }

    @Test
    void everyContainerHasARowAndAFailedReadIsUnknown() {
        container(web, "-p", "80", "--label", label);
        String port = published(web, "80");
        show("i-1", port, "unhealthy", "Target.Timeout");

        assertThat(JsonParser.parseString(status("--json").out()))
                .isEqualTo(JsonParser.parseString("""
                        [{container: '%s', loadBalancer: '', member: '', health: 'not announced', description: 'no running container has this name'},
                         {container: '%s', loadBalancer: '%s', member: 'i-1:%s', health: 'out of service', description: 'Target.Timeout'}]
                        """.formatted(db, web, group, port)));
        assertThat(aws.calls(AwsProxy.ANY)).isEqualTo(2);

        aws.heal();
        aws.refuse(HEALTH, 1);
        assertResult(status(), 77, web + " " + group + " i-1:" + port + " unknown refused by AWS");
        assertThat(status("--check").exit()).isEqualTo(64);
    }

    @Test
    void aLabelThatYieldsNoMemberIsNamed() {
        container(db, "-p", "8080", "--label", label);

        assertResult(status(), 0, "not announced label");
        assertResult(status(), 0, "port 80 is not published");
    }

    @Test
    void membersAreFoundWithoutTheDaemonsPathNetworkAndHostAddress() {
        container(web, "--expose", "80", "--label", "rollcall.announce=/our/prod/" + group + "/multiple");
        String address = docker().docker("inspect", "--format", "{{.NetworkSettings.Networks.bridge.IPAddress}}", web)
                .strip();
        show(address, "80", "healthy", "");
        assertResult(status(), 0, address + ":80 in service");

        container(db, "-p", "80", "--label", label + "/ip");
        String port = published(db, "80");
        show("127.0.0.1", port, "healthy", "");
        assertResult(status(), 0, "127.0.0.1:" + port + " in service");
        assertResult(status("--host-ip", "10.0.1.9"), 0, "10.0.1.9:" + port + " absent");
    }

    @Test
    void aRecordInRoute53IsOnlyListed() {
        String zone = Moto.shared().zone(own + ".example.com");
        String name = "api." + own + ".example.com";
        Moto.shared()
                .route53
                .changeResourceRecordSets(request -> request.hostedZoneId(zone)
                        .changeBatch(batch -> batch.changes(change -> change.action("CREATE")
                                .resourceRecordSet(set -> set.name(name)
                                        .type("A")
                                        .ttl(10L)
                                        .resourceRecords(one -> one.value("10.0.1.7"))))));
        container(web, "-p", "80", "--label", "rollcall.announce=route53/us-east-1/" + zone + "/" + name + "/multiple");

        assertResult(status(), 0, "10.0.1.7 listed");
    }
}
