package io.github.rollcall.lbmanager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.compatibility.PreviousRelease;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.Lease;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.ToolCommand;
import io.github.rollcall.harness.ToolRun;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.loadbalancer.Member;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Runs lbmanager without options beside members that were registered by hand, and while members are replaced. */
class ExistingMembersTest {
    private static final String MULTIPLE = "/lbManager/alb/us-east-1/api/multiple/";
    private static final String SINGLE = "/lbManager/alb/us-east-1/api/single/";

    @AutoClose
    private final StrictAws aws = StrictAws.inRealTime().withoutLimits();

    @AutoClose
    private final EtcdServer server = EtcdServer.start();

    @AutoClose
    private final EtcdConnection etcd = server.connect();

    private final Balancer api = aws.targetGroup("api")
            .with("i-1", "i-2")
            .healthyAfter(Duration.ZERO)
            .deregistrationDelay(Duration.ZERO);

    private ToolCommand on(ToolCommand tool, String... args) {
        return tool.aws(aws.url())
                .env("ETCDCTL_ENDPOINTS", server.url().toString())
                .args(args)
                .args("--aws-timeout=60s");
    }

    private ToolCommand lbmanager(String... args) {
        return on(InProcess.script("LbManager"), args);
    }

    private List<String> afterOnce(String... options) {
        ToolRun run = lbmanager("--once").args(options).run();
        assertThat(run.exit()).as("%s", run).isZero();
        return members();
    }

    private List<String> members() {
        return api.registered().stream().map(Member::id).sorted().toList();
    }

    private void delete(String key) {
        etcd.transaction().delete(key).commit();
    }

    @Test
    void theFirstKeyRemovesNobody() {
        server.put(MULTIPLE + "i-3", "");
        assertThat(lbmanager("plan").run().out())
                .contains("register i-3", "keep i-1:8080 i-2:8080")
                .doesNotContain("deregister");
        assertThat(afterOnce()).containsExactly("i-1", "i-2", "i-3");
        assertThat(lbmanager("status").run().out()).containsPattern("i-1:8080 +no +yes .*before the first key");
        assertThat(lbmanager("plan").run().exit()).isZero();

        api.with("i-4");
        assertThat(afterOnce()).as("a member that was added later").containsExactly("i-1", "i-2", "i-3");

        server.put(MULTIPLE + "i-1", "");
        afterOnce();
        delete(MULTIPLE + "i-1");
        assertThat(afterOnce()).as("a member that has had a key").containsExactly("i-2", "i-3");

        delete(MULTIPLE + "i-3");
        assertThat(afterOnce()).as("after the last key").containsExactly("i-2");
        assertThat(server.all("/rollcall/")).containsOnlyKeys("/rollcall/lbmanager/lbManager/cluster");
    }

    @Test
    void aMemberThatHasLeftIsForgotten() {
        server.put(MULTIPLE + "i-3", "");
        afterOnce();
        api.deregister(new Member("i-1", 8080));
        afterOnce();

        api.with("i-1");

        assertThat(afterOnce()).containsExactly("i-2", "i-3");
    }

    @Test
    void aMemberThatWasAddedAfterTheLastKeyIsKeptByTheNextFirstKey() {
        try (ToolRun daemon = lbmanager().start()) {
            server.put(MULTIPLE + "i-3", "");
            daemon.awaitSaid("changed registered=i-3", 1);
            delete(MULTIPLE + "i-3");
            daemon.awaitSaid("no longer managed", 1);

            api.with("i-4");
            server.put(MULTIPLE + "i-5", "");

            daemon.awaitSaid("members=\"i-1:8080 i-2:8080 i-4:8080\"", 1);
        }
    }

    @Test
    void thePolicySyncRemovesThem() {
        server.put(MULTIPLE + "i-3", "");
        afterOnce();

        assertThat(afterOnce("--policy=sync")).containsExactly("i-3");
    }

    @Test
    void aLoadBalancerWhoseRecordHasNoListHasNoExistingMembers() {
        server.put(MULTIPLE + "i-3", "");
        server.put("/rollcall/lbmanager/lbManager/managed/alb/us-east-1/api", "{\"owned\":[]}");

        assertThat(afterOnce()).containsExactly("i-3");
    }

    @Test
    void thePreviousReleaseContinuesAReplacement() {
        server.put(MULTIPLE + "i-2", "");
        afterOnce();
        api.failHealthChecks("i-3");
        etcd.transaction().delete(MULTIPLE + "i-2").put(MULTIPLE + "i-3", "").commit();
        assertThat(lbmanager("--once", "--switch-timeout=1s").run().exit()).isEqualTo(75);
        compact();

        ToolRun run = on(PreviousRelease.tool("LbManager"), "--once", "--switch-timeout=1s")
                .run();

        assertThat(run.exit()).as("%s", run).isEqualTo(75);
        assertThat(run.err()).doesNotContain("unknown key");
        assertThat(members()).containsExactly("i-1", "i-2", "i-3");
    }

    @Test
    void classSingleReplacesAllMembersOnceItsMemberIsInService() {
        api.failHealthChecks("i-3");
        server.put(SINGLE + "i-3", "");
        try (ToolRun daemon = lbmanager().start()) {
            await().until(() -> aws.calls("RegisterTargets").size() == 1
                    && aws.calls("DescribeTargetHealth").size() > 4);
            assertThat(members()).as("%s", daemon).containsExactly("i-1", "i-2", "i-3");
            assertThat(lbmanager("status").run().out()).contains("i-1").doesNotContain("before the first key");

            api.passHealthChecks("i-3");

            await().until(() -> members().equals(List.of("i-3")));
        }
    }

    @Test
    void aSwitchTimeoutOfZeroDoesNotWait() {
        api.failHealthChecks("i-3");
        server.put(SINGLE + "i-3", "");

        assertThat(afterOnce("--switch-timeout=0")).containsExactly("i-3");
    }

    @Test
    void aRoleThatCannotReadTheHealthSwitchesImmediately() {
        Balancer web = aws.classic("web").with("i-1").failHealthChecks("i-3");
        aws.deny("DescribeInstanceHealth");
        server.put("/lbManager/elb/us-east-1/web/single/i-3", "");

        afterOnce();

        assertThat(web.registered()).map(Member::id).containsExactly("i-3");
    }

    private void replaceByAnUnhealthyMember() {
        etcd.transaction().put(MULTIPLE + "i-1", "").put(MULTIPLE + "i-2", "").commit();
        afterOnce();
        api.failHealthChecks("i-3");
        etcd.transaction()
                .delete(MULTIPLE + "i-1")
                .delete(MULTIPLE + "i-2")
                .put(MULTIPLE + "i-3", "")
                .commit();
    }

    private void compact() {
        server.put("/other", "");
        server.compact();
    }

    @Test
    void replacedMembersStayAfterTheTimeoutAndARestart() {
        replaceByAnUnhealthyMember();

        for (int i = 0; i < 2; i++) {
            ToolRun run = lbmanager("--once", "--switch-timeout=1s").run();
            assertThat(run.exit()).as("%s", run).isEqualTo(75);
            assertThat(members()).containsExactly("i-1", "i-2", "i-3");
            compact();
        }

        api.passHealthChecks("i-3");
        assertThat(afterOnce()).containsExactly("i-3");
        assertThat(server.all("/rollcall/").keySet()).noneMatch(key -> key.contains("retiring"));
    }

    @Test
    void membersStayIfTheirSuccessorsWereReplacedBeforeLbmanagerSawThem() {
        replaceByAnUnhealthyMember();
        api.failHealthChecks("i-4");
        etcd.transaction().delete(MULTIPLE + "i-3").put(MULTIPLE + "i-4", "").commit();

        ToolRun run = lbmanager("--once", "--switch-timeout=1s").run();

        assertThat(run.exit()).as("%s", run).isEqualTo(75);
        assertThat(members()).containsExactly("i-1", "i-2", "i-4");
    }

    @Test
    void membersStayIfMoreKeysWereWrittenBeforeLbmanagerSawTheReplacement() {
        replaceByAnUnhealthyMember();
        api.failHealthChecks("i-4");
        server.put(MULTIPLE + "i-3", "");
        server.put(MULTIPLE + "i-4", "");

        ToolRun run = lbmanager("--once", "--switch-timeout=1s").run();

        assertThat(run.exit()).as("%s", run).isEqualTo(75);
        assertThat(members()).containsExactly("i-1", "i-2", "i-3", "i-4");
    }

    @Test
    void announcedMembersLeaveImmediately() {
        long lease = Lease.grant(etcd, Duration.ofHours(1)).id();
        api.with("i-4").failHealthChecks("i-3");
        server.put(MULTIPLE + "i-4", "");
        etcd.transaction().put(MULTIPLE + "i-1", "", lease).commit();
        try (ToolRun daemon = lbmanager().start()) {
            daemon.awaitSaid("lbmanager: ready", 1);
            etcd.transaction().put(MULTIPLE + "i-2", "", lease).commit();
            server.put(MULTIPLE + "i-3", "");
            daemon.awaitSaid("changed registered=i-3", 1);

            List.of("i-1", "i-2", "i-4").forEach(id -> delete(MULTIPLE + id));

            daemon.awaitSaid("keeping the replaced members", 1);
            await().until(() -> members().equals(List.of("i-3", "i-4")));
        }
    }

    @Test
    void replacedMembersStayAfterACompaction() {
        replaceByAnUnhealthyMember();
        compact();

        assertThat(lbmanager("--once", "--switch-timeout=1s").run().exit()).isEqualTo(75);
        assertThat(members()).containsExactly("i-1", "i-2", "i-3");
    }

    @Test
    void thePlanShowsWaitingMembersAsWaiting() {
        replaceByAnUnhealthyMember();
        String waiting = "wait i-1:8080 i-2:8080: deregistered when a new member is in service";
        assertThat(lbmanager("plan").run().out()).contains("register i-3", "deregister i-1:8080 i-2:8080");
        assertThat(lbmanager("--once", "--switch-timeout=1s").run().exit()).isEqualTo(75);
        assertThat(lbmanager("plan", "--switch-timeout=0").run().out()).contains("deregister i-1:8080 i-2:8080");

        ToolRun plan = lbmanager("plan").run();

        assertThat(plan.out()).isEqualTo("alb/us-east-1/api: " + waiting + "\n");
        assertThat(plan.exit()).isEqualTo(2);
        assertThat(lbmanager("plan", "--json").run().out().replaceAll("\\s", ""))
                .contains("\"deregister\":[],\"waiting\":[\"i-1:8080\",\"i-2:8080\"]");
        api.passHealthChecks("i-3");
        assertThat(lbmanager("plan").run().out()).isEqualTo("alb/us-east-1/api: deregister i-1:8080 i-2:8080\n");
    }

    @Test
    void thePlanShowsASwitchOverAsWaiting() {
        api.failHealthChecks("i-3");
        server.put(SINGLE + "i-3", "");
        assertThat(lbmanager("--once", "--switch-timeout=1s").run().exit()).isEqualTo(75);

        assertThat(lbmanager("plan").run().out()).startsWith("alb/us-east-1/api: wait i-1:8080 i-2:8080");
    }

    @Test
    void deletingTheLastKeyEndsTheWait() {
        replaceByAnUnhealthyMember();
        assertThat(lbmanager("--once", "--switch-timeout=1s").run().exit()).isEqualTo(75);

        delete(MULTIPLE + "i-3");

        assertThat(afterOnce()).isEmpty();
    }

    @Test
    void aDeletedKeyRemovesItsMemberBesideOneThatHasLongBeenUnhealthy() {
        server.put(MULTIPLE + "i-1", "");
        server.put(MULTIPLE + "i-2", "");
        afterOnce();
        api.failHealthChecks("i-2");

        delete(MULTIPLE + "i-1");

        assertThat(afterOnce()).containsExactly("i-2");
    }
}
