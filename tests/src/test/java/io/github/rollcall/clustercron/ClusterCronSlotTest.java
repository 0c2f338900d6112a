package io.github.rollcall.clustercron;

import static io.github.rollcall.harness.AwsProxy.ALWAYS;
import static io.github.rollcall.harness.AwsProxy.ANY;
import static io.github.rollcall.harness.AwsProxy.instanceHealth;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.harness.EtcdProxy;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What is promised of clustercron: {@code --slot}, {@code --job} and {@code --grace}. */
@Order(3)
class ClusterCronSlotTest extends ClusterCronScene {
    private static final Duration LONG = Duration.ofSeconds(60);
    /** No test crosses the boundary of a slot this long, but for one time a day. */
    private static final String DAY = "24h";

    private final EtcdServer etcd = EtcdServer.start();
    private final EtcdProxy proxy = EtcdProxy.before(etcd);
    private final String web = classic();

    @AfterEach
    void end() {
        proxy.close();
        etcd.close();
    }

    private InProcess tool(String id, String... options) {
        return on(id).env("ETCDCTL_ENDPOINTS", proxy.url().toString()).args(line(options));
    }

    private ToolRunner installed(String id, String... options) {
        return installedOn(id).env("ETCDCTL_ENDPOINTS", proxy.url().toString()).args(line(options));
    }

    private String[] line(String... options) {
        List<String> line = new ArrayList<>(List.of("-v", "--job", "backup"));
        if (!List.of(options).contains("--slot")) {
            line.add("--slot=" + DAY);
        }
        if (!List.of(options).contains("--grace")) {
            line.add("--grace=none");
        }
        line.addAll(List.of(options));
        line.addAll(List.of("elb", web, "sh", "-c", "echo ran >>" + ran()));
        return line.toArray(String[]::new);
    }

    private Path ran() {
        return folder.resolve("ran");
    }

    private int timesRun() throws IOException {
        return Files.exists(ran()) ? Files.readAllLines(ran()).size() : 0;
    }

    private Map<String, String> slots() {
        Map<String, String> keys = new TreeMap<>(etcd.all("/clustercron/"));
        keys.keySet().removeIf(key -> key.startsWith("/clustercron/."));
        return keys;
    }

    private String kept() {
        var all = etcd.all("/clustercron/backup/");
        assertThat(all).as("the keys of the job").hasSizeLessThan(2);
        return all.values().stream().findFirst().orElse("");
    }

    // --- once

    @Test
    void runsOnceInASlotAndSaysWhoRanItWhenAndHowItEnded() throws IOException {
        assertThat(tool(first).run().exit()).isZero();
        Run again = tool(first).run();

        assertThat(again.exit()).isEqualTo(1);
        assertThat(again.err()).contains("slot is taken job=backup").contains(" by=" + first + " started=2");
        assertThat(timesRun()).isOne();
        assertThat(kept())
                .contains("\"instance\":\"" + first + "\"")
                .contains("\"started\":\"20")
                .contains("\"exit\":0");
        assertThat(slots().keySet()).singleElement().asString().matches("/clustercron/backup/20..-..-..T00:00:00Z");
    }

    @Test
    void withoutAGraceOnlyTheMasterContactsEtcd() throws IOException {
        etcd.kill();
        assertThat(tool(second).run().exit()).isEqualTo(1);
        assertThat(timesRun()).isZero();
    }

    @Test
    void howeverManyBelieveTheyAreMasterOneRuns() throws IOException {
        aws.unavailable(ANY, ALWAYS);
        List<Run> runs = new ArrayList<>();
        for (String id : List.of(first, second, third, first, second)) {
            runs.add(closedAfterwards(tool(id, "--on-error", "run").start()));
        }

        assertThat(runs.stream().map(Run::exit)).containsExactlyInAnyOrder(0, 1, 1, 1, 1);
        assertThat(timesRun()).isOne();
    }

    @Test
    void withoutACommandTheSlotItselfIsTheAnswer() {
        InProcess tool =
                on(first).env("ETCDCTL_ENDPOINTS", etcd.url().toString()).args("--slot", DAY, "--job", "j", "elb", web);

        assertThat(tool.run().exit()).isZero();
        assertThat(tool.run().exit()).isEqualTo(1);
    }

    @Test
    void theNextSlotIsTheNextRun() throws IOException {
        InProcess tool = on(first)
                .env("ETCDCTL_ENDPOINTS", etcd.url().toString())
                .args("--slot", "5s", "--job", "j", "elb", web);
        assertThat(tool.run().exit()).isZero();

        await().atMost(LONG).until(() -> tool.run().exit() == 0);

        List<Instant> slots = etcd.all("/clustercron/j/").keySet().stream()
                .map(key -> Instant.parse(key.substring("/clustercron/j/".length())))
                .toList();
        assertThat(slots).hasSize(2);
        assertThat(Duration.between(slots.get(0), slots.get(1)).toSeconds() % 5).isZero();
    }

    @Test
    void aCommandThatCannotBeStartedLeavesTheSlotFree() {
        Run run = on(first, "--slot", DAY, "--job", "backup")
                .env("ETCDCTL_ENDPOINTS", etcd.url().toString())
                .args("elb", web, "no-such-command")
                .run();

        assertThat(run.exit()).as("%s", run).isEqualTo(127);
        assertThat(kept()).isEmpty();
    }

    // --- nodes that die

    @Test
    void oneWhoseCommandHadStartedIsNotTakenOverEver() throws Exception {
        ToolRunner tool = installedOn(first)
                .env("ETCDCTL_ENDPOINTS", etcd.url().toString())
                .args("--slot", DAY, "--job", "backup", "--grace", "1s");
        ToolRunner.Run dies = closedAfterwards(tool.args("elb", web, "sh", "-c", "echo $$ >>" + ran() + "; sleep 300")
                .start());
        await().atMost(LONG).until(() -> timesRun() == 1);
        dies.handle().destroyForcibly();

        assertThat(tool(first).run().exit()).isEqualTo(1);
        assertThat(tool(second, "--grace", "1s").run().exit()).isEqualTo(1);
        assertThat(timesRun()).isOne();
        ProcessHandle.of(Long.parseLong(Files.readAllLines(ran()).get(0))).ifPresent(ProcessHandle::destroyForcibly);
    }

    // --- grace

    @Test
    void whereNobodyHasTakenTheSlotAHealthyNodeThatIsNotMasterDoes() throws IOException {
        Run second = closedAfterwards(tool(this.second, "--grace", "2s").start());
        Run third = closedAfterwards(tool(this.third, "--grace", "2s").start());

        assertThat(List.of(second.exit(), third.exit())).containsExactlyInAnyOrder(0, 1);
        assertThat(timesRun()).isOne();
    }

    @Test
    void aNodeThatStandsByGoesWhenTheMasterHasRun() throws IOException {
        Run standby = closedAfterwards(tool(second, "--grace", "1h").start()).says("not master");

        assertThat(tool(first, "--grace", "1h").run().exit()).isZero();

        assertThat(standby.exit()).isEqualTo(1);
        assertThat(standby.err()).contains("slot is taken job=backup");
        assertThat(timesRun()).isOne();
    }

    private void goesOutOfServiceOnceAsked(String id) {
        aws.delay("DescribeInstanceHealth", 1, Duration.ZERO);
        aws.answer("DescribeInstanceHealth", ALWAYS, instanceHealth(id, "OutOfService", "Instance", "It is stopped."));
    }

    @Test
    void aNodeThatIsNotHealthyTakesNothing() throws IOException {
        moto.ec2.stopInstances(r -> r.instanceIds(second));
        assertThat(tool(second, "--grace", "1h").run().exit())
                .as("it does not stand by")
                .isEqualTo(1);

        goesOutOfServiceOnceAsked(this.third);
        Run third = tool(this.third, "--grace", "1s").run();
        assertThat(third.exit()).as("it was healthy at first").isEqualTo(1);
        assertThat(third.err()).contains("this node is not in service");
        assertThat(timesRun()).isZero();
    }

    @Test
    void aHealthyNodeThatStandsByDoesNotWaitWhereAwsThrottles() throws IOException {
        aws.delay("DescribeInstanceHealth", 1, Duration.ZERO);
        aws.throttle("DescribeInstanceHealth", ALWAYS);

        Run run = tool(second, "--slot", "20s", "--grace", "1s").run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.err()).contains("assuming last known state: in service");
        assertThat(timesRun()).isOne();
    }

    /** As in a deployment, when cron fires while no node is in service, or registered. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNodeThatIsInServiceOnlyAfterTheGraceTakesTheSlot(boolean isRegistered) throws IOException {
        String isNew = instanceHealth(first, "OutOfService", "ELB", "It is new.");
        String answer = isRegistered ? isNew : isNew.replaceAll("(?s)<member>.*</member>", "");
        aws.answer("DescribeInstanceHealth", 2, answer);
        assertThat(tool(first).run().exit()).as("without a grace period").isEqualTo(1);

        assertThat(tool(first, "--grace", "1s").run().exit()).isZero();
        assertThat(timesRun()).isOne();
    }

    @Test
    void whereTheMasterCannotAskAwsAnotherRuns() throws IOException {
        aws.unavailable(ANY, Integer.MAX_VALUE);
        assertThat(tool(first, "--grace", "1s").run().exit()).isEqualTo(69);
        aws.heal();
        assertThat(tool(second, "--grace", "1s").run().exit()).isZero();
        assertThat(timesRun()).isOne();
    }

    // --- etcd

    @Test
    void whereEtcdIsAwayOnErrorDecidesAndTheDefaultDoesNotRun() throws IOException {
        etcd.kill();

        Run fail = tool(first).env("ETCDCTL_ENDPOINTS", etcd.url().toString()).run();
        assertThat(fail.exit()).isEqualTo(69);
        assertThat(fail.err()).contains("clustercron: error: etcd at " + etcd.url() + " cannot be reached");
        assertThat(tool(first, "--on-error", "skip").run().exit()).isEqualTo(1);
        Run standby = tool(second, "--grace", "1s", "--on-error", "run").run();
        assertThat(standby.exit()).as("that is for the master to do").isEqualTo(1);
        assertThat(standby.err()).contains("not run: this node is not master");
        assertThat(timesRun()).isZero();

        assertThat(tool(first, "--on-error", "run").run().exit()).isZero();
        assertThat(timesRun()).isOne();
    }

    @Test
    void aMistakeInEtcdsOptionsRunsNoJobWhateverOnErrorSays() throws IOException {
        Run run = tool(first, "--endpoints=etcd.example.com:port", "--on-error", "run")
                .run();

        assertThat(run.exit()).as("%s", run).isEqualTo(64);
        assertThat(timesRun()).isZero();
    }

    @Test
    void aMissingFileOfEtcdsIsAnErrorLikeAnyOther() throws IOException {
        String url = "--endpoints=https://127.0.0.1:1";
        String file = "--cacert=" + folder.resolve("ca.pem");

        assertThat(tool(first, url, file).run().exit()).isEqualTo(78);
        assertThat(tool(first, url, file, "--on-error", "skip").run().exit()).isEqualTo(1);
        assertThat(tool(second, url, file, "--on-error", "skip", "--grace", "1s")
                        .run()
                        .exit())
                .isEqualTo(1);
        assertThat(timesRun()).isZero();
        assertThat(tool(first, url, file, "--on-error", "run").run().exit()).isZero();
        assertThat(timesRun()).isOne();
    }

    @Test
    void aRunThatIsHeldUpForTooLongDoesNotRunWhateverOnErrorSays() throws Exception {
        proxy.holdAllAnswers("lease/grant");
        ToolRunner.Run run = closedAfterwards(
                installed(first, "--slot", "5s", "--on-error", "run").start());
        await().atMost(LONG).until(() -> proxy.done("lease/grant") >= 1);

        // As a suspended machine does.
        run.signal("STOP");
        Thread.sleep(12_000);
        proxy.heal();
        run.signal("CONT");

        assertThat(run.exit()).as("%s", run).isEqualTo(75);
        assertThat(run.err()).contains("delayed for too long");
        assertThat(timesRun()).isZero();
    }

    @Test
    void whereTheStartIsNotAcknowledgedItDoesNotRun() throws IOException {
        proxy.holdAllAnswers("kv/txn");

        Run run = tool(first, "--slot", "20s").run();

        assertThat(run.exit()).as("%s", run).isEqualTo(69);
        assertThat(timesRun()).isZero();
        assertThat(kept()).as("and another node may").isEmpty();
    }

    @Test
    void theEndIsToldAsABestEffort() throws IOException {
        // The claim; and then the end.
        proxy.pass("kv/txn");
        for (int i = 0; i < 50; i++) {
            proxy.loseRequest("kv/txn");
        }

        Run run = tool(first).run();

        assertThat(run.exit()).as("the command's own code").isZero();
        assertThat(run.err()).contains("clustercron: warning: could not record the end of the run");
        assertThat(kept()).contains("started").doesNotContain("exit");
    }

    // --- signals

    @Test
    void aSignalWhileItStandsByEndsItAndLeavesTheSlotFree() {
        Run standby = closedAfterwards(tool(second, "--grace", "1h").start()).says("not master");

        assertThat(standby.signal("TERM").exit()).isEqualTo(143);

        assertThat(kept()).isEmpty();
    }

    @Test
    void aSignalWhileTheSlotIsClaimedLeavesItFree() {
        CompletableFuture<Run> run = new CompletableFuture<>();
        proxy.meanwhile("kv/txn", () -> run.join().signal("TERM"));
        run.complete(closedAfterwards(tool(first).start()));

        assertThat(run.join().exit()).isEqualTo(143);

        assertThat(kept()).isEmpty();
    }

    @Test
    void aSignalWhileEtcdIsAwayAtTheStartLeavesTheSlotFree() {
        proxy.loseAnswer("kv/txn");
        for (int i = 0; i < 500; i++) {
            proxy.loseRequest("kv/txn");
        }
        Run run = closedAfterwards(tool(first).start()).says("retrying");

        run.signal("TERM");
        proxy.heal();

        assertThat(run.exit()).isEqualTo(143);
        assertThat(kept()).isEmpty();
    }

    @Test
    void aSignalReachesTheCommandAndItsEndIsRecorded() throws IOException {
        Run run = closedAfterwards(on(first)
                .env("ETCDCTL_ENDPOINTS", etcd.url().toString())
                .args("--slot", DAY, "--job", "backup", "--timeout", "5m", "elb", web)
                .args("sh", "-c", "echo ready >>" + ran() + "; sleep 300")
                .start());
        await().atMost(LONG).until(() -> timesRun() == 1);

        assertThat(run.signal("TERM").exit()).isEqualTo(143);

        assertThat(kept()).contains("\"exit\":143");
    }
}
