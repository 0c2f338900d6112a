package io.github.rollcall.lbmanager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Ports;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;

/** What is promised of lbmanager, where nothing fails. */
class LbManagerTest extends LbManagerScene {
    /** Longer than a test waits. */
    private static final Duration FOR_EVER = Duration.ofMinutes(5);

    // --- source of truth

    @Test
    void puttingAKeyRegistersAndDeletingItDeregisters() {
        String[] ids = instances(2);
        put("multiple", ids[0]);
        manager();
        awaitMembers(ids[0]);

        put("multiple", ids[1]);
        awaitMembers(ids);

        delete(elb(web, "multiple", ids[0]));
        awaitMembers(ids[1]);
    }

    @Test
    void leaseExpiriesAndDeletesOfAWholeDirectoryCount() {
        String[] ids = instances(3);
        put("multiple", ids[0], ids[1]);
        manager();
        Runnable lease = putWithLease(elb(web, "multiple", ids[2]));
        awaitMembers(ids);

        lease.run();
        awaitMembers(ids[0], ids[1]);

        deleteAll(PATH);
        awaitMembers();
    }

    @Test
    void targetGroupsTakeInstancesAndAddressesWithAndWithoutPorts() {
        String instances = moto.targetGroup(TargetTypeEnum.INSTANCE);
        String addresses = moto.targetGroup(TargetTypeEnum.IP);
        String[] ids = instances(2);
        etcd.put(PATH + "alb/us-east-1/" + instances + "/multiple/" + ids[0], "");
        etcd.put(PATH + "alb/us-east-1/" + instances + "/multiple/" + ids[1] + ":9090", "");
        etcd.put(PATH + "alb/us-east-1/" + addresses + "/multiple/172.31.0.7", "");
        manager();

        await().until(() -> moto.targets(instances), List.of(ids[0] + ":8080", ids[1] + ":9090")::equals);
        await().until(() -> moto.targets(addresses), List.of("172.31.0.7:8080")::equals);

        delete(PATH + "alb/us-east-1/" + instances + "/multiple/" + ids[1] + ":9090");
        await().until(() -> moto.targets(instances), List.of(ids[0] + ":8080")::equals);
    }

    @Test
    void zonesGetAddressesOfBothKindsWithATtlOf60() {
        String zone = moto.route53
                .createHostedZone(r -> r.name("example.com").callerReference(Moto.name("zone")))
                .hostedZone()
                .id()
                .replace("/hostedzone/", "");
        String www = PATH + "route53/us-east-1/" + zone + "/www.example.com/multiple/";
        String elsewhere = PATH + "route53/eu-west-1/" + zone + "/www.example.com/multiple/";
        etcd.put(www + "10.0.0.5", "");
        etcd.put(elsewhere + "10.0.0.6", "");
        etcd.put(www + "fd00::5", "");
        manager();

        await().until(() -> records(zone), List.of("A 60 10.0.0.5 10.0.0.6", "AAAA 60 fd00::5")::equals);

        deleteAll(www);
        await().until(() -> records(zone), List.of("A 60 10.0.0.6")::equals);
        deleteAll(elsewhere);
        await().until(() -> records(zone), List.of()::equals);
    }

    private List<String> records(String zone) {
        return moto.route53.listResourceRecordSets(r -> r.hostedZoneId(zone)).resourceRecordSets().stream()
                .filter(set -> set.name().equals("www.example.com."))
                .map(set -> set.typeAsString() + " " + set.ttl() + " "
                        + String.join(
                                " ",
                                set.resourceRecords().stream()
                                        .map(r -> r.value())
                                        .sorted()
                                        .toList()))
                .sorted()
                .toList();
    }

    // --- operations

    @Test
    void changesThatArriveTogetherAreOneCall() {
        String[] ids = instances(10);
        put("multiple", ids[0]);
        manager();
        awaitMembers(ids[0]);

        try (EtcdConnection connection = etcd.connect()) {
            putTogether(connection, ids);
        }

        awaitMembers(ids);
        awaitCalls(2, this::registrations);
    }

    @Test
    void aBurstIsFewCalls() {
        String[] ids = instances(60);
        put("multiple", ids[0]);
        manager();
        awaitMembers(ids[0]);
        aws.delay("RegisterInstancesWithLoadBalancer", AwsProxy.ALWAYS, Duration.ofSeconds(1));

        // Faster than AWS answers, on a slow machine too.
        try (EtcdConnection connection = etcd.connect()) {
            for (int i = 0; i < ids.length; i += 5) {
                putTogether(connection, Arrays.copyOfRange(ids, i, i + 5));
            }
        }

        awaitMembers(ids);
        assertThat(registrations()).isLessThanOrEqualTo(8);
    }

    @Test
    void aColdStartReadsTogetherAndWritesOncePerLoadBalancer() {
        String[] ids = instances(5);
        List<String> names = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            String name = moto.classic();
            names.add(name);
            for (String id : ids) {
                etcd.put(elb(name, "multiple", id), "");
            }
        }
        manager();

        names.forEach(name -> awaitMembersOf(name, ids));
        awaitCalls(11, () -> aws.calls(AwsProxy.ANY) - aws.calls("DescribeInstances"));
    }

    @Test
    void aSlowLoadBalancerDelaysNoOther() {
        String other = moto.classic();
        String id = instance();
        aws.delay("RegisterInstancesWithLoadBalancer", 1, FOR_EVER);
        put("multiple", id);
        manager();
        await().until(() -> registrations() == 1);

        etcd.put(elb(other, "multiple", id), "");

        awaitMembersOf(other, id);
    }

    @Test
    void withAConcurrencyOf1OneIsDoneAfterTheOther() {
        String other = moto.classic();
        String id = instance();
        aws.delay("RegisterInstancesWithLoadBalancer", 1, Duration.ofSeconds(2));
        put("multiple", id);
        Run run = manager("--concurrency", "1");
        await().until(() -> registrations() == 1);

        etcd.put(elb(other, "multiple", id), "");

        run.says(other + ": changed");
        assertThat(run.err()).containsSubsequence("/" + web + ": changed", "/" + other + ": changed");
    }

    @Test
    void aTargetGroupThatAwsDoesNotAnswerForDelaysNoOther() {
        String slow = moto.targetGroup(TargetTypeEnum.INSTANCE);
        String other = moto.targetGroup(TargetTypeEnum.INSTANCE);
        String id = instance();
        aws.delay("DescribeTargetHealth with " + slow + "%2F", AwsProxy.ALWAYS, FOR_EVER);
        etcd.put(PATH + "alb/us-east-1/" + slow + "/multiple/" + id, "");
        Run run = manager();
        await().until(() -> aws.calls("DescribeTargetHealth with " + slow + "%2F") > 0);

        etcd.put(PATH + "alb/us-east-1/" + other + "/multiple/" + id, "");

        await().until(() -> moto.targets(other), List.of(id + ":8080")::equals);
        assertThat(run.isAlive()).isTrue();
    }

    @Test
    void driftIsMended() {
        String[] ids = instances(2);
        put("multiple", ids[0]);
        manager("--resync", "1s");
        awaitMembers(ids[0]);

        moto.elb.registerInstancesWithLoadBalancer(r -> r.loadBalancerName(web).instances(i -> i.instanceId(ids[1])));
        awaitMembers(ids[0]);
        moto.elb.deregisterInstancesFromLoadBalancer(
                r -> r.loadBalancerName(web).instances(i -> i.instanceId(ids[0])));
        awaitMembers(ids[0]);
    }

    @Test
    void atRestNothingIsWritten() {
        put("multiple", instance());
        manager("--resync", "1s");
        await().until(() -> registrations() == 1);
        await("the member to be recorded as seen in service")
                .until(() -> etcd.all("/rollcall/").values().stream().anyMatch(value -> value.contains("\"new\":{}")));
        long revision = etcd.revision();
        int reads = aws.calls("DescribeLoadBalancers");

        await().until(() -> aws.calls("DescribeLoadBalancers") > reads + 3);

        awaitCalls(1, () -> registrations() + deregistrations());
        assertThat(etcd.revision()).isEqualTo(revision);
    }

    // --- classes

    @Test
    void singleKeepsTheKeyPutLastAndRemovesTheOthers() {
        String[] ids = instances(2);
        put("single", ids[0]);
        manager();
        awaitMembers(ids[0]);

        put("single", ids[1]);

        awaitMembers(ids[1]);
        await().until(this::keys, List.of("elb/us-east-1/" + web + "/single/" + ids[1])::equals);
    }

    @Test
    void singleIsRightAlsoWhenPutsComeFasterThanAwsAnswers() {
        String[] ids = instances(4);
        put("single", ids[0]);
        manager();
        awaitMembers(ids[0]);
        aws.delay("RegisterInstancesWithLoadBalancer", 2, Duration.ofMillis(700));

        put("single", ids[1], ids[2], ids[3], ids[1], ids[2]);

        awaitMembers(ids[2]);
        await().until(this::keys, List.of("elb/us-east-1/" + web + "/single/" + ids[2])::equals);
    }

    @Test
    void aNewMemberThatAwsDoesNotTakeLeavesTheOldOneInPlace() {
        String[] ids = instances(2);
        put("single", ids[0]);
        Run run = manager();
        awaitMembers(ids[0]);

        aws.error("RegisterInstancesWithLoadBalancer", AwsProxy.ALWAYS, 400, "InvalidInstance", "Could not find it");
        put("single", ids[1]);
        run.says("error: not accepted by AWS: Could not find it (InvalidInstance)");
        run.says("held back: AWS refuses new members, and too few would be left");
        assertThat(moto.members(web)).containsExactly(ids[0]);

        aws.heal();
        awaitMembers(ids[1]);
    }

    @Test
    void onceEndsWith75WhereTheNewMemberIsNotInServiceInTime() {
        String[] ids = instances(2);
        moto.ec2.stopInstances(r -> r.instanceIds(ids[1]));
        moto.elb.registerInstancesWithLoadBalancer(r -> r.loadBalancerName(web).instances(i -> i.instanceId(ids[0])));
        put("single", ids[1]);

        Run run = lbmanager("--once", "--switch-timeout", "1s").run();

        assertThat(run.exit()).as("%s", run).isEqualTo(75);
        assertThat(moto.members(web)).containsExactlyInAnyOrder(ids);
    }

    @Test
    void aSwitchInATargetGroupLooksAtThePortThatTheKeyMeans() {
        String api = moto.targetGroup(TargetTypeEnum.INSTANCE);
        String path = PATH + "alb/us-east-1/" + api + "/single/";
        String[] ids = instances(2);
        etcd.put(path + ids[0], "");
        manager("--switch-timeout", "60s");
        await().until(() -> moto.targets(api), List.of(ids[0] + ":8080")::equals);

        etcd.put(path + ids[1], "");

        await().until(() -> moto.targets(api), List.of(ids[1] + ":8080")::equals);
    }

    @Test
    void rollingBackDuringASwitchTakesTheNewMemberOut() {
        String[] ids = instances(2);
        moto.ec2.stopInstances(r -> r.instanceIds(ids[1]));
        put("single", ids[0]);
        manager("--switch-timeout", "1m");
        awaitMembers(ids[0]);
        put("single", ids[1]);
        awaitMembers(ids);

        put("single", ids[0]);

        awaitMembers(ids[0]);
    }

    // --- emptying

    @Test
    void theLastKeyEmptiesAndWhatNeverHadAKeyIsUntouched() {
        String[] ids = instances(2);
        String foreign = moto.classic();
        moto.elb.registerInstancesWithLoadBalancer(
                r -> r.loadBalancerName(foreign).instances(i -> i.instanceId(ids[0])));
        put("multiple", ids[0]);
        moto.elb.registerInstancesWithLoadBalancer(r -> r.loadBalancerName(web).instances(i -> i.instanceId(ids[1])));
        Run run = manager("--resync", "1s", "--policy=sync");
        awaitMembers(ids[0]);

        delete(elb(web, "multiple", ids[0]));

        awaitMembers();
        run.says("elb/us-east-1/" + web + ": no longer managed: empty");
        assertThat(moto.members(foreign)).containsExactly(ids[0]);
        assertThat(etcd.all(MANAGED)).isEmpty();
    }

    @Test
    void whoeverWasAddedSinceTheLastReadingGoesWithTheLastKey() {
        String[] ids = instances(2);
        put("multiple", ids[0]);
        manager();
        awaitMembers(ids[0]);
        moto.elb.registerInstancesWithLoadBalancer(r -> r.loadBalancerName(web).instances(i -> i.instanceId(ids[1])));

        delete(elb(web, "multiple", ids[0]));

        awaitMembers();
    }

    @Test
    void theLastKeyCountsAlsoWhenItWentWhileLbmanagerWasAway() {
        String id = instance();
        put("multiple", id);
        Run run = manager();
        awaitMembers(id);
        end(run);

        deleteAll("/lbManager");
        manager();

        awaitMembers();
    }

    @Test
    void whatHappenedToClassesWhileLbmanagerWasAwayCounts() {
        String[] ids = instances(3);
        put("multiple", ids[0], ids[1]);
        Run run = manager();
        awaitMembers(ids[0], ids[1]);
        end(run);

        put("single", ids[2], ids[1]);
        manager();

        awaitMembers(ids[1]);
        await().until(this::keys, List.of("elb/us-east-1/" + web + "/single/" + ids[1])::equals);
    }

    // --- policies and guards

    @Test
    void ownedRemovesOnlyWhatLbmanagerItselfAddedAlsoAfterARestart() {
        String[] ids = instances(3);
        moto.elb.registerInstancesWithLoadBalancer(
                r -> r.loadBalancerName(web).instances(i -> i.instanceId(ids[0]), i -> i.instanceId(ids[1])));
        put("multiple", ids[1], ids[2]);
        Run run = manager("--policy", "owned");
        awaitMembers(ids);
        end(run);

        deleteAll(PATH);
        manager("--policy", "owned");

        awaitMembers(ids[0], ids[1]);
    }

    @Test
    void ownedLeavesAMemberThatAnotherClientPutsBack() {
        String[] ids = instances(2);
        put("multiple", ids);
        manager("--policy", "owned", "--resync", "1s");
        awaitMembers(ids);
        delete(elb(web, "multiple", ids[0]));
        awaitMembers(ids[1]);

        moto.elb.registerInstancesWithLoadBalancer(r -> r.loadBalancerName(web).instances(i -> i.instanceId(ids[0])));

        int before = reads();
        await().until(() -> reads() > before + 2);
        awaitMembers(ids);
    }

    private int reads() {
        return aws.calls("DescribeLoadBalancers");
    }

    @Test
    void minMembersHoldsBackARemovalThatLeavesFewerAndSaysSo() {
        String[] ids = instances(3);
        put("multiple", ids);
        Run run = manager("--min-members", "2");
        awaitMembers(ids);

        delete(elb(web, "multiple", ids[0]));
        awaitMembers(ids[1], ids[2]);
        delete(elb(web, "multiple", ids[1]));
        run.says("held back: would leave 1 of at least 2 (--min-members)").says("members=" + ids[1]);
        assertThat(lbmanager("--once", "--min-members", "2").run().exit()).isEqualTo(75);

        put("multiple", ids[0]);
        awaitMembers(ids[0], ids[2]);
    }

    // --- what is wrong with one

    @Test
    void whatIsMissingOrMalformedDelaysNobodyElse() {
        String id = instance();
        etcd.put(elb("no-such", "multiple", id), "");
        etcd.put(PATH + "elb/us-east-1/" + web + "/both/" + id, "");
        etcd.put(PATH + "nonsense", "");
        put("multiple", id);
        Run run = manager();

        awaitMembers(id);
        run.says("elb/us-east-1/no-such: error: elb/us-east-1/no-such does not exist in AWS")
                .says("malformed key, ignored: 'both' is not a class: expected single or multiple")
                .says(
                        "malformed key, ignored: it has no TYPE/REGION/NAME/CLASS before the member key=/lbManager/nonsense");
    }

    @Test
    void aLoadBalancerThatIsMadeLaterIsFilledThen() {
        String late = Moto.name("late");
        String id = instance();
        etcd.put(elb(late, "multiple", id), "");
        manager().says(" does not exist in AWS");

        moto.classic(late);

        awaitMembersOf(late, id);
    }

    @Test
    void aMistakenKeyLeavesNothingBehind() {
        String key = PATH + "elb/eu-west-1/web/multiple/i-1";
        etcd.put(key, "");
        aws.refuse("DescribeLoadBalancers@eu-west-1", AwsProxy.ALWAYS);
        assertThat(lbmanager("--once").run().exit()).isEqualTo(77);

        delete(key);

        Run plan = lbmanager("plan").run();
        assertThat(plan.exit()).as("%s", plan).isZero();
    }

    // --- plan, status, purge, once, dry run

    @Test
    void planPrintsWhatWouldChangeAndExits2OrElse0() {
        String[] ids = instances(2);
        put("multiple", ids[0]);
        moto.elb.registerInstancesWithLoadBalancer(r -> r.loadBalancerName(web).instances(i -> i.instanceId(ids[1])));

        Run plan = lbmanager("plan", "--policy=sync").run();
        assertThat(plan.exit()).as("%s", plan).isEqualTo(2);
        assertThat(plan.out())
                .isEqualTo("elb/us-east-1/%1$s: register %2$s\nelb/us-east-1/%1$s: deregister %3$s\n"
                        .formatted(web, ids[0], ids[1]));
        Run dryRun = lbmanager("--dry-run", "--policy=sync").run();
        assertThat(dryRun.exit()).isZero();
        assertThat(dryRun.out()).isEqualTo(plan.out());
        assertThat(registrations() + deregistrations()).isZero();
        etcd.put(PATH + "nonsense", "");
        assertThat(lbmanager("--dry-run").run().exit()).isEqualTo(65);
        delete(PATH + "nonsense");

        assertThat(lbmanager("--once", "--policy=sync").run().exit()).isZero();
        Run again = lbmanager("plan").run();
        assertThat(again.exit()).as("%s", again).isZero();
        assertThat(again.out()).isEmpty();
        assertThat(moto.members(web)).containsExactly(ids[0]);
    }

    @Test
    void onceEndsWithWhatIsWrong() {
        put("multiple", instance());
        etcd.put(elb("no-such", "multiple", "i-1"), "");

        assertThat(lbmanager("--once").run().exit()).isEqualTo(78);
        assertThat(moto.members(web)).hasSize(1);

        delete(elb("no-such", "multiple", "i-1"));
        etcd.put("/rollcall/lbmanager/lbManager/managed/elb/us-east-1/no-such", "");
        assertThat(lbmanager("--once").run().exit()).as("it was deleted").isZero();
    }

    @Test
    void statusIsATableOfDesiredActualAndHealth() {
        String[] ids = instances(2);
        put("multiple", ids[0]);
        moto.elb.registerInstancesWithLoadBalancer(r -> r.loadBalancerName(web).instances(i -> i.instanceId(ids[1])));

        Run run = lbmanager("status").run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.out().lines().map(line -> line.replaceAll(" +", " ")))
                .containsExactly(
                        "LOAD BALANCER CLASS MEMBER KEY REGISTERED HEALTH",
                        "elb/us-east-1/" + web + " multiple " + ids[0] + " yes no -",
                        "elb/us-east-1/" + web + " multiple " + ids[1] + " no yes in service");
        JsonArray json = JsonParser.parseString(
                        lbmanager("status", "--json").run().out())
                .getAsJsonArray();
        JsonObject first = json.get(0).getAsJsonObject();
        assertThat(first.get("loadBalancer").getAsString()).isEqualTo("elb/us-east-1/" + web);
        assertThat(first.getAsJsonArray("members")
                        .get(1)
                        .getAsJsonObject()
                        .get("health")
                        .getAsString())
                .isEqualTo("in service");
    }

    @Test
    void purgeRemovesTheConfigurationAndNothingElse() {
        put("multiple", "i-1", "i-2");
        etcd.put("/lbManagerOfOthers", "theirs");

        assertThat(lbmanager("purge", "--dry-run").run().out()).isEqualTo("would remove 2 keys below /lbManager\n");
        assertThat(keys()).hasSize(2);
        Run purge = lbmanager("purge").run();

        assertThat(purge.exit()).isZero();
        assertThat(purge.out()).isEqualTo("removed 2 keys below /lbManager\n");
        assertThat(etcd.all("/lbManager")).containsOnlyKeys("/lbManagerOfOthers");
    }

    // --- announce

    @Test
    void whoIsReplacedInClassSingleDoesNotPutItsKeyAgain() {
        String[] ids = instances(2);
        manager();
        started("announce", "elb/us-east-1/" + web + "/single/" + ids[0], "--resync", "1s")
                .says(": ready");
        awaitMembers(ids[0]);

        Run second = started("announce", "elb/us-east-1/" + web + "/single/" + ids[1], "--resync", "1s")
                .says(": ready");

        awaitMembers(ids[1]);
        await().during(Duration.ofSeconds(2)).until(() -> moto.members(web), List.of(ids[1])::equals);
        second.close();
    }

    @Test
    void whoseKeyWasDeletedIsNotReadyAndDoesNotPutItAgain() throws Exception {
        int port = Ports.next();
        String reason = "another client deleted the key; announcing it again can deregister other members,"
                + " so follow docs/lbmanager-runbook.md#announce-reports-a-deleted-key";
        Run run = started(
                        "announce",
                        "elb/us-east-1/" + web + "/multiple/i-1",
                        "--resync",
                        "1s",
                        "--http",
                        "127.0.0.1:" + port)
                .says(": ready");
        await().untilAsserted(
                        () -> assertThat(get(port, "/readyz").statusCode()).isEqualTo(200));

        deleteAll(PATH);

        await().untilAsserted(() -> assertThat(get(port, "/readyz").body()).isEqualTo(reason + "\n"));
        assertThat(get(port, "/status.json").body()).contains(reason);
        etcd.kill();
        etcd.startAgain();
        await().during(Duration.ofSeconds(3)).ignoreExceptions().until(() -> keys().isEmpty());
        assertThat(run.count(reason)).isEqualTo(1);

        run.signal("TERM").exit();

        assertThatThrownBy(() -> get(port, "/readyz")).isInstanceOf(ConnectException.class);
    }

    @Test
    void whoseKeyWasDeletedBeforeItWasInServiceSaysSo() {
        int port = Ports.next();
        started(
                        "announce",
                        "elb/us-east-1/" + web + "/multiple/i-1",
                        "--wait",
                        "--resync",
                        "1s",
                        "--http",
                        "127.0.0.1:" + port)
                .says("announced");

        deleteAll(PATH);

        await().untilAsserted(
                        () -> assertThat(get(port, "/readyz").body()).startsWith("another client deleted the key"));
    }

    @Test
    void whoWaitsForServiceIsReadyWhereNoTrafficCanCome() {
        String api = moto.targetGroup(TargetTypeEnum.INSTANCE);
        String unused = AwsProxy.targetHealth("i-1", 8080, "unused", "Target.NotInUse", "no load balancer");
        aws.answer("DescribeTargetHealth", AwsProxy.ALWAYS, unused);

        started("announce", "alb/us-east-1/" + api + "/multiple/i-1", "--wait")
                .says("warning: the member is registered but receives no traffic")
                .says(": ready");
    }

    @Test
    void whoWaitsForServiceIsNotReadyByWhatAwsMayShowLate() {
        String id = instance();
        moto.elb.registerInstancesWithLoadBalancer(r -> r.loadBalancerName(web).instances(i -> i.instanceId(id)));

        Run run = started("announce", "elb/us-east-1/" + web + "/multiple/" + id, "--wait")
                .says("state=\"in service\"");

        await().during(Duration.ofSeconds(1)).until(() -> run.count(": ready") == 0);
    }

    @Test
    void whoIsStoppedGoesOnForAWhile() {
        Run run = started("announce", "elb/us-east-1/" + web + "/multiple/i-1", "--linger", "1s")
                .says(": ready");

        run.signal("TERM").says("lingering for=1s");

        assertThat(keys()).isEmpty();
        assertThat(run.isAlive()).isTrue();
        assertThat(run.exit()).as("%s", run).isZero();
    }

    // --- what it shows

    @Test
    void servesMetricsAndReadiness() throws Exception {
        String id = instance();
        put("multiple", id);
        int port = Ports.next();
        etcd.freeze();
        Run run = started("--http", "127.0.0.1:" + port).says("listening");
        assertThat(get(port, "/readyz").statusCode()).isEqualTo(503);
        assertThat(get(port, "/readyz").body()).isEqualTo("the keys have not been read yet\n");

        etcd.thaw();
        run.says("lbmanager: ready");
        awaitMembers(id);

        assertThat(get(port, "/readyz").statusCode()).isEqualTo(200);
        String label = "{load_balancer=\"elb/us-east-1/" + web + "\"}";
        await().untilAsserted(
                        () -> assertThat(get(port, "/metrics").body())
                                .contains("rollcall_lb_desired_members" + label + " 1.0")
                                .contains("rollcall_lb_actual_members" + label + " 1.0")
                                .contains("rollcall_lb_held_back_changes" + label + " 0.0")
                                .contains("rollcall_lb_changes_total" + label + " 1.0")
                                .contains("rollcall_lb_failures_total" + label + " 0.0")
                                .contains("rollcall_lb_last_success_timestamp_seconds" + label)
                                .contains("rollcall_leader 1.0")
                                .contains(
                                        "rollcall_aws_calls_total{operation=\"RegisterInstancesWithLoadBalancer\",status=\"200\"} 1.0"));
    }

    @Test
    void whileEtcdIsSilentForTooLongItIsNotReadyAndRemovesNoMember() throws Exception {
        String[] ids = instances(2);
        put("multiple", ids[0]);
        int port = Ports.next();
        Run run = manager("--resync", "1s", "--http", "127.0.0.1:" + port);
        awaitMembers(ids[0]);
        assertThat(get(port, "/readyz").statusCode()).isEqualTo(200);

        etcd.freeze();

        await().untilAsserted(() -> assertThat(get(port, "/readyz").body()).startsWith("etcd has not responded for"));
        // As another copy does, by a key that this one does not know.
        moto.elb.registerInstancesWithLoadBalancer(r -> r.loadBalancerName(web).instances(i -> i.instanceId(ids[1])));
        run.says("held back: etcd has not responded for two resync intervals");
        assertThat(moto.members(web)).containsExactlyInAnyOrder(ids);
        etcd.thaw();
        awaitMembers(ids[0]);
        await().untilAsserted(
                        () -> assertThat(get(port, "/readyz").statusCode()).isEqualTo(200));
    }
}
