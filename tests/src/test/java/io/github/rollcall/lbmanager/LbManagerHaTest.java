package io.github.rollcall.lbmanager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonParser;
import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.EtcdProxy;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Ports;
import io.github.rollcall.harness.ToolRun;
import io.github.rollcall.harness.ToolRunner.Run;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** Several copies with {@code --ha}: one acts. */
@Order(2)
class LbManagerHaTest extends LbManagerScene {
    /** Waited for where the leader is killed or paused; shorter, a slow machine loses it. */
    private static final String[] HA = {"--ha", "--ttl", "6s"};

    /** A process that leads, to be killed or paused. */
    private Run leader() {
        return managerProcess(HA).says("leader: elected as the leader");
    }

    private static boolean leads(ToolRun run) {
        return run.isAlive() && run.count("leader: elected as the leader who=") > run.count("lost leadership");
    }

    @Test
    void oneOfThreeLeadsAndTheNextTakesOverWhenItIsKilled() {
        String[] ids = instances(3);
        put("multiple", ids[0]);
        Run first = leader();
        List<InProcess.Run> others = List.of(manager(HA), manager(HA));
        awaitMembers(ids[0]);
        await().until(() -> Stream.of(first, others.get(0), others.get(1))
                        .filter(LbManagerHaTest::leads)
                        .count()
                == 1);

        first.close();
        put("multiple", ids[1]);
        awaitMembers(ids[0], ids[1]);

        await().until(() -> others.stream().filter(LbManagerHaTest::leads).count() == 1);
        end(others.stream().filter(LbManagerHaTest::leads).findFirst().orElseThrow());
        put("multiple", ids[2]);
        awaitMembers(ids);
        awaitCalls(3, this::registrations);
    }

    @Test
    void aLeaderPausedBeyondItsLeaseDoesNotActWhenItWakes() {
        String[] ids = instances(4);
        put("single", ids[0]);
        Run first = leader();
        InProcess.Run second = manager(HA);
        awaitMembers(ids[0]);

        first.signal("STOP");
        put("single", ids[1]);
        second.says("leader: elected as the leader");
        awaitMembers(ids[1]);
        put("single", ids[2]);
        awaitMembers(ids[2]);
        awaitCalls(5, () -> registrations() + deregistrations());
        first.signal("CONT");
        first.says("lost leadership");
        put("single", ids[3]);

        awaitMembers(ids[3]);
        await().until(this::keys, List.of("elb/us-east-1/" + web + "/single/" + ids[3])::equals);
        awaitCalls(7, () -> registrations() + deregistrations());
        assertThat(leads(first)).isFalse();
        assertThat(leads(second)).isTrue();
    }

    @Test
    void aPausedLeaderDoesNotFinishACallThatItHadBegun() {
        String[] ids = instances(2);
        put("single", ids[0]);
        Run first = leader();
        InProcess.Run second = manager(HA);
        awaitMembers(ids[0]);
        // It is paused before AWS answers, and would repeat the call when it wakes.
        aws.unavailableAfter(Duration.ofSeconds(5), "RegisterInstancesWithLoadBalancer");
        put("single", ids[1]);
        await().until(() -> registrations() == 2);
        first.signal("STOP");
        second.says("leader: elected as the leader");
        awaitMembers(ids[1]);
        awaitCalls(1, this::deregistrations);

        first.signal("CONT");
        first.says("lost leadership");

        put("single", ids[0]);
        awaitMembers(ids[0]);
        awaitCalls(2, this::deregistrations);
        awaitCalls(4, this::registrations);
    }

    @Test
    void theStandByIsWarm() {
        String[] ids = instances(2);
        put("multiple", ids[0]);
        InProcess.Run leader = manager("--ha");
        awaitMembers(ids[0]);
        InProcess.Run standBy = manager("--ha").says("initial keys loaded keys=1");
        put("multiple", ids[1]);
        awaitMembers(ids);

        end(leader);
        standBy.says("leader: elected as the leader");
        delete(elb(web, "multiple", ids[0]));

        awaitMembers(ids[1]);
        assertThat(standBy.count("initial keys loaded")).isEqualTo(1);
    }

    @Test
    void aLeaderThatCannotReadAwsLetsAnotherLead() {
        String id = instance();
        try (AwsProxy cutOff = AwsProxy.before(moto)) {
            cutOff.unavailable(AwsProxy.ANY, AwsProxy.ALWAYS);
            InProcess.Run first = closedAfterwards(InProcess.script("LbManager")
                            .args("--ha", "--ttl", "30s", "--resync", "500ms", "--aws-retries", "0")
                            .args("--endpoint-url", cutOff.url().toString())
                            .env("ETCDCTL_ENDPOINTS", etcd.url().toString())
                            .start())
                    .says("leader: elected as the leader");
            manager("--ha", "--ttl", "2s");

            put("multiple", id);

            awaitMembers(id);
            assertThat(first.count("stepping down so that another can lead")).isEqualTo(1);
            end(first);
        }
    }

    @Test
    void whereNoCopyReachesAwsLeadershipChangesLessAndLess() {
        put("multiple", "i-1");
        aws.unavailable(AwsProxy.ANY, AwsProxy.ALWAYS);
        InProcess.Run only =
                started("--ha", "--ttl", "3s", "--resync", "200ms", "--aws-retries", "0", "-v", "--log-format", "json");

        only.says("this replica cannot read AWS", 2);

        // The replica may already have been elected again after its last resignation.
        // The interval starts at the previous loss, because an election can be logged after its term has begun.
        String log = only.err();
        List<Instant> times = log.substring(0, log.indexOf('\n', log.lastIndexOf("this replica cannot read AWS")))
                .lines()
                .filter(line ->
                        line.contains("\"event\":\"lost leadership\"") || line.contains("this replica cannot read AWS"))
                .map(line -> JsonParser.parseString(line).getAsJsonObject())
                .map(line -> Instant.parse(line.get("time").getAsString()))
                .toList();
        // On a busy machine, the second term's lease can also expire, so only the first loss counts.
        assertThat(Duration.between(times.get(Math.min(1, times.size() - 2)), times.getLast()))
                .as("a pause of a third of the TTL, and then six resyncs instead of three")
                .isGreaterThan(Duration.ofMillis(1_000 + 5 * 200));
    }

    @Test
    void whatAnOperatorAddedUnderAnotherLeaderStaysAfterARestore() {
        String[] ids = instances(3);
        String[] owned = {"--ha", "--ttl", "2s", "--policy", "owned", "--accept-reset"};
        put("multiple", ids[0], ids[1]);
        InProcess.Run first = manager(owned);
        awaitMembers(ids[0], ids[1]);
        InProcess.Run second = manager(owned);
        // The first replica can win the election again.
        await().pollDelay(Duration.ZERO).pollInterval(Duration.ofSeconds(2)).until(() -> {
            if (leads(second) && !leads(first)) {
                return true;
            }
            delete("/rollcall/lbmanager/lbManager/leader");
            return false;
        });
        int elections = (int) first.count("leader: elected as the leader");
        delete(elb(web, "multiple", ids[1]));
        awaitMembers(ids[0]);
        moto.elb.registerInstancesWithLoadBalancer(r -> r.loadBalancerName(web).instances(i -> i.instanceId(ids[1])));

        etcd.kill();
        etcd.loseData();
        etcd.startAgain();
        put("multiple", ids[0]);
        end(second);
        first.says("leader: elected as the leader", elections + 1);
        put("multiple", ids[2]);

        awaitMembers(ids);
        awaitCalls(1, this::deregistrations);
    }

    @Test
    void aStandByThatMissedKeysReadsThemBeforeItActs() {
        String[] ids = instances(3);
        put("multiple", ids[0]);
        InProcess.Run leader = manager("--ha");
        awaitMembers(ids[0]);
        try (EtcdProxy proxy = EtcdProxy.before(etcd)) {
            InProcess.Run standBy = closedAfterwards(lbmanager("--ha")
                            .env("ETCDCTL_ENDPOINTS", proxy.url().toString())
                            .start())
                    .says("lbmanager: ready");
            proxy.muteWatches();
            put("single", ids[1]);
            awaitMembers(ids[1]);
            await().until(() -> keys().size() == 1);
            proxy.heal();
            int readings = aws.calls("DescribeLoadBalancers");

            end(leader);
            standBy.says("leader: elected as the leader");
            // A watch that goes on after what it has lost, as this proxy's does, is none of etcd's.
            await().until(() -> aws.calls("DescribeLoadBalancers") > readings);
            put("multiple", ids[1], ids[2]);

            awaitMembers(ids[1], ids[2]);
            awaitCalls(3, this::registrations);
            awaitCalls(1, this::deregistrations);
            end(standBy);
        }
    }

    @Test
    void aCopyThatStandsBySaysWhoLeadsAndSinceWhen() throws Exception {
        int leads = Ports.next();
        int standsBy = Ports.next();
        manager("--ha", "--http", "127.0.0.1:" + leads).says("leader: elected as the leader");
        manager("--ha", "--http", "127.0.0.1:" + standsBy);

        String since = " pid \\d+ since \\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\dZ";
        await().untilAsserted(() -> assertThat(role(leads)).matches("leads: \\S+" + since));
        await().untilAsserted(() -> assertThat(role(standsBy)).matches("stands by for \\S+" + since));
    }

    private static String role(int port) throws Exception {
        return JsonParser.parseString(get(port, "/status.json").body())
                .getAsJsonObject()
                .get("role")
                .getAsString();
    }

    @Test
    void etcdMayBeStartedAgain() {
        String[] ids = instances(2);
        put("multiple", ids[0]);
        manager("--ha");
        manager("--ha");
        awaitMembers(ids[0]);

        etcd.kill();
        etcd.startAgain();
        put("multiple", ids[1]);

        awaitMembers(ids);
    }

    @Test
    void whatWasLetGoUnderAnotherLeaderIsNotTouchedByTheNext() {
        String[] ids = instances(2);
        InProcess.Run first = manager("--ha").says("leader: elected as the leader");
        InProcess.Run second = manager("--ha");
        put("multiple", ids[0]);
        awaitMembers(ids[0]);
        delete(elb(web, "multiple", ids[0]));
        first.says("no longer managed: empty");
        moto.elb.registerInstancesWithLoadBalancer(r -> r.loadBalancerName(web).instances(i -> i.instanceId(ids[1])));
        String other = moto.classic();

        end(first);
        second.says("leader: elected as the leader");
        etcd.put(elb(other, "multiple", ids[0]), "");

        awaitMembersOf(other, ids[0]);
        assertThat(moto.members(web)).containsExactly(ids[1]);
        assertThat(etcd.all(MANAGED)).containsOnlyKeys(MANAGED + "elb/us-east-1/" + other);
    }
}
