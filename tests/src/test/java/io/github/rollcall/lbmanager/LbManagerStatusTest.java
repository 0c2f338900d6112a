package io.github.rollcall.lbmanager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.Ports;
import java.util.List;
import org.junit.jupiter.api.Test;

/** {@code status} and {@code plan} of what is not simply right, and what {@code /status.json} has. */
class LbManagerStatusTest extends LbManagerScene {
    private final int port = Ports.next();

    private static List<String> table(Run run) {
        return run.out().lines().skip(1).map(line -> line.replaceAll(" +", " ")).toList();
    }

    private String line(String rest) {
        return "elb/us-east-1/" + web + " " + rest;
    }

    private Run serving(String... options) {
        return manager(options).says("listening");
    }

    // --- by AWS and etcd

    @Test
    void aCopyThatRunsSaysWhyAwsRefusesAMember() {
        String[] ids = instances(2);
        put("multiple", ids);
        aws.error("RegisterInstancesWithLoadBalancer", AwsProxy.ALWAYS, 400, "InvalidInstance", "kein Gerät " + ids[1]);
        serving("--http", "127.0.0.1:" + port).says("member=" + ids[1]);
        String why = "not accepted by AWS: kein Gerät " + ids[1] + " (InvalidInstance)";
        await().untilAsserted(() -> assertThat(get(port, "/status.json").body()).contains("\"why\": \"" + why));
    }

    @Test
    void statusNamesWhatIsMissingEmptyOrWithoutKeys() {
        String id = instance();
        String other = moto.classic();
        etcd.put(elb("no-such", "multiple", id), "");
        etcd.put(MANAGED + "elb/us-east-1/" + web, "");
        etcd.put(MANAGED + "elb/us-east-1/" + other, "");
        moto.elb.registerInstancesWithLoadBalancer(
                r -> r.loadBalancerName(other).instances(i -> i.instanceId(id)));

        Run run = lbmanager("status").run();
        Run json = lbmanager("status", "--json").run();

        assertThat(run.exit()).isEqualTo(78);
        String why =
                "elb/us-east-1/no-such does not exist in AWS; check the region and the name or zone ID in its keys";
        assertThat(table(run))
                .containsExactlyInAnyOrder(
                        "elb/us-east-1/no-such multiple - - - " + why,
                        line("- - - - empty"),
                        "elb/us-east-1/" + other + " - " + id + " no yes in service");
        assertThat(objects(json)).anySatisfy(section -> {
            assertThat(section.get("problem").getAsString()).isEqualTo(why);
            assertThat(section.getAsJsonArray("members")
                            .get(0)
                            .getAsJsonObject()
                            .keySet())
                    .containsExactly("member", "desired");
        });
    }

    @Test
    void whatIsGoneWithItsKeysIsNoProblem() {
        etcd.put(MANAGED + "elb/us-east-1/no-such", "");

        for (String command : List.of("plan", "status")) {
            Run run = lbmanager(command).run();

            assertThat(run.exit()).as("%s", run).isZero();
            assertThat(run.out() + run.err()).doesNotContain("no-such");
        }
    }

    private static List<JsonObject> objects(Run run) {
        JsonArray all = JsonParser.parseString(run.out()).getAsJsonArray();
        return all.asList().stream().map(e -> e.getAsJsonObject()).toList();
    }

    @Test
    void thePlanAsJsonHasTheChangesAndTheProblems() {
        String[] ids = instances(2);
        moto.elb.registerInstancesWithLoadBalancer(r -> r.loadBalancerName(web).instances(i -> i.instanceId(ids[0])));
        assertThat(objects(lbmanager("plan", "--json").run())).isEmpty();
        etcd.put("/lbManager/elb/us-east-1/" + web + "/multiple/" + ids[1], "");

        Run changes = lbmanager("plan", "--json").run();

        assertThat(changes.exit()).isEqualTo(2);
        assertThat(JsonParser.parseString(changes.out()))
                .isEqualTo(JsonParser.parseString(
                        "[{loadBalancer: 'elb/us-east-1/%s', register: ['%s'], deregister: [], existing: ['%s'], heldBack: []}]"
                                .formatted(web, ids[1], ids[0])));
        assertThat(objects(lbmanager("plan", "--json", "--policy=sync").run()))
                .singleElement()
                .isEqualTo(JsonParser.parseString(
                        "{loadBalancer: 'elb/us-east-1/%s', register: ['%s'], deregister: ['%s'], heldBack: []}"
                                .formatted(web, ids[1], ids[0])));

        etcd.put("/lbManager/elb/us-east-1/zz-missing/multiple/" + ids[1], "");
        Run guarded = lbmanager("plan", "--json", "--policy=sync", "--max-removals", "0")
                .run();

        assertThat(guarded.exit()).isEqualTo(78);
        assertThat(objects(guarded).get(0).get("heldBack").getAsString()).isEqualTo(ids[0]);
        assertThat(objects(guarded).get(0).get("holdReason").getAsString()).contains("--max-removals");
        assertThat(objects(guarded).get(1).keySet()).containsExactly("loadBalancer", "problem");
    }

    @Test
    void planSaysWhatIsHeldBackAndWhy() {
        String[] ids = instances(2);
        moto.elb.registerInstancesWithLoadBalancer(
                r -> r.loadBalancerName(web).instances(i -> i.instanceId(ids[0]), i -> i.instanceId(ids[1])));
        etcd.put(MANAGED + "elb/us-east-1/" + web, "");

        Run guarded = lbmanager("plan", "--max-removals", "1", "--concurrency", "40000")
                .run();
        assertThat(guarded.exit()).as("nothing would change").isZero();
        assertThat(guarded.out())
                .isEqualTo(line("would remove 2 of 2 at once (--max-removals 1)\n")
                        .replace(" would", ": hold back " + String.join(" ", ids) + ": would"));

        etcd.put("/rollcall/lbmanager/lbManager/cluster", "4711");
        assertThat(lbmanager("plan").run().out()).contains("hold back").contains("its cluster id was 4711");
        assertThat(lbmanager("plan", "--accept-reset").run().exit()).isEqualTo(2);
    }

    @Test
    void aZoneThatCannotBeReadHidesNoOther() {
        for (String domain : List.of("example.com", "example.org")) {
            etcd.put(PATH + "route53/us-east-1/" + moto.zone(domain) + "/www." + domain + "/multiple/10.0.0.5", "");
        }
        aws.refuse("ListResourceRecordSets", 1);

        // One after the other, for the proxy may refuse two that come together.
        Run run = lbmanager("plan", "--concurrency", "1").run();

        assertThat(run.exit()).isEqualTo(77);
        assertThat(run.out().lines()).singleElement().asString().endsWith(": register 10.0.0.5");
    }

    // --- by a copy that runs

    @Test
    void healthIsReadOnlyWhileSomebodyLooks() throws Exception {
        String id = instance();
        put("multiple", id);
        serving("--resync", "1s", "--http", "127.0.0.1:" + port);
        awaitMembers(id);
        // One read shows that the new member is in service.
        await().until(() -> aws.calls("DescribeInstanceHealth") == 1);
        int before = aws.calls("DescribeLoadBalancers");
        await().until(() -> aws.calls("DescribeLoadBalancers") > before + 2);
        assertThat(get(port, "/metrics").body()).contains("rollcall_leader 1");
        assertThat(aws.calls("DescribeInstanceHealth")).isOne();

        await().untilAsserted(
                        () -> assertThat(get(port, "/status.json").body()).contains("\"health\": \"in service\""));
    }
}
