package io.github.rollcall.containers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.NotifySocket;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.aws.ScalingGroup;
import io.github.rollcall.harness.aws.ScalingInstance;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.tool.Durations;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code --linger} and the lifecycle hooks of etcd-presence, with a real dockerd, etcd and lbmanager. */
class EtcdPresenceDrainTest extends EtcdPresenceScene {
    private final String path = "/lb-" + own;
    private final MetadataServer metadata = closed(MetadataServer.of("i-1", "10.0.1.7"));
    private final StrictAws aws = closed(StrictAws.inRealTime().withoutLimits());
    private final ScalingGroup group = aws.group("web").terminationHook("drain", Duration.ofHours(1));
    private final ScalingInstance scaling = group.instance("i-1").on(metadata);

    @BeforeEach
    void createTargetGroup() {
        aws.targetGroup("api").healthyAfter(Duration.ZERO).deregistrationDelay(Duration.ofSeconds(1));
    }

    private InProcess tool(String... more) {
        return etcdPresence("--all", "--label", own, "--announce", "--config-path", path)
                .on(metadata)
                .aws(aws.url())
                .args(more);
    }

    private void labelled(String name) {
        container(name, "-p", "80", "--label", own, "--label", "rollcall.announce=alb/us-east-1/api/multiple");
    }

    /** Applies the keys once, so that the test decides when the target group changes. */
    private void reconcile() {
        Run run = InProcess.script("LbManager")
                .env("ETCDCTL_ENDPOINTS", etcd().url().toString())
                .args("--endpoint-url", aws.url().toString(), "--config-path", path, "--once")
                .run();
        assertThat(run.exit()).as("%s", run).isZero();
    }

    @Test
    void aStopDeletesTheKeysAndThenLingers() throws Exception {
        labelled(web);
        Path classes = folder.resolve("classes");
        ToolRunner.Run run = closed(process(
                        "--container",
                        web,
                        "--announce",
                        "--config-path",
                        path,
                        "--instance-id",
                        "i-1",
                        "--linger",
                        "1h")
                .env("JAVA_TOOL_OPTIONS", "-Xlog:class+load:file=" + classes)
                .start());
        run.says("ready");

        run.signal("TERM");
        run.says("lingering");

        assertThat(etcd().all(path + "/")).isEmpty();
        assertThat(run.isAlive()).isTrue();
        assertThat(Files.readAllLines(classes))
                .anyMatch(line -> line.contains(".HostTraffic "))
                .noneMatch(line -> line.contains(" software.amazon."));
    }

    @Test
    void aStopDoesNotLingerIfNothingWasPublished() {
        Run run = closed(tool("--linger", "1h").start()).says("ready");

        assertThat(run.signal("TERM").exit()).isZero();
    }

    @Test
    void theHooksWaitForEveryContainer() {
        group.launchHook("join", Duration.ofHours(1));
        scaling.launch();
        labelled(web);
        labelled(db);
        Run run = closed(tool("--launch-hook", "join", "--termination-hook", "drain", "--linger", "1s")
                        .start())
                .says("state=absent", 2);
        assertThat(scaling.completions()).isEmpty();
        reconcile();
        await().until(() -> scaling.completions().size() == 1);

        scaling.terminate();
        run.says("state=\"in service\"", 4);
        // A stop does not shorten the drain.
        run.signal("TERM");
        assertThat(etcd().all(path + "/")).isEmpty();
        assertThat(scaling.completions()).hasSize(1);

        reconcile();
        assertThat(run.exit()).isZero();
        assertThat(scaling.completions()).hasSize(2);
        assertThat(run.err())
                .containsSubsequence("drained members=2", "lingering")
                .containsOnlyOnce("lingering");
    }

    @Test
    void aRestartResumesTheDrainAndTheTimeoutEndsIt() {
        scaling.launch();
        labelled(web);
        Run first = closed(tool("--termination-hook", "drain").start()).says("ready");
        reconcile();
        assertThat(first.signal("TERM").exit()).isZero();
        scaling.terminate();
        assertThat(scaling.completions()).isEmpty();

        Run second = closed(
                tool("--termination-hook", "drain", "--drain-timeout", "5s").start());

        await().until(() -> scaling.completions().size() == 1);
        assertThat(second.err()).contains("not drained after --drain-timeout");
        assertThat(etcd().all(path + "/")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"--drain-timeout", "--aws-timeout"})
    void anOptionForHooksNeedsAHook(String option) {
        Run run = tool(option, "1m").run();

        assertThat(run.exit()).isEqualTo(64);
        assertThat(run.err()).contains(option + " requires", "--termination-hook");
    }

    @Test
    void theEndOfANoticeCancelsTheLinger() {
        labelled(web);
        // Only a process can be ended during its linger.
        ToolRunner.Run run = closed(
                process("--container", web, "--announce", "--config-path", path, "--leave-on", "spot", "--linger", "1h")
                        .env("AWS_EC2_METADATA_SERVICE_ENDPOINT", metadata.url().toString())
                        .start());
        run.says("ready");

        metadata.spotNotice("hibernate", Instant.now().plusSeconds(120));
        run.says("lingering").says("the drain cannot finish before the deadline");
        assertThat(etcd().all(path + "/")).isEmpty();

        metadata.without(MetadataServer.SPOT);
        run.says(web + ": published", 2);
        metadata.spotNotice("hibernate", Instant.now().plusSeconds(120));
        run.says("lingering", 2);
    }

    /** The shipped unit hands no keys over while the status begins with "absent". */
    @Test
    void theStatusInSystemdFollowsANotice() {
        labelled(web);
        try (NotifySocket systemd = new NotifySocket(folder)) {
            closed(tool().env("NOTIFY_SOCKET", systemd.path().toString()).start());
            awaitStatus(systemd, "published: ");

            metadata.spotNotice("hibernate", Instant.now().plusSeconds(120));
            awaitStatus(systemd, "absent ");

            metadata.without(MetadataServer.SPOT);
            awaitStatus(systemd, "published: ");
        }
    }

    @Test
    void aDaemonThatAnnouncesThisInstanceFollowsNoticesWithoutAnOption() {
        labelled(web);
        Run run = closed(tool().start()).says("ready");

        metadata.spotNotice("terminate", Instant.now().plusSeconds(120));

        run.says("out of service");
        assertThat(etcd().all(path + "/")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"--interval 1m", "--announce --instance-id i-1", "--dns a.test --host-ip 10.0.1.7"})
    void aDaemonThatNeedsNoMetadataServiceReadsNoNotice(String options) {
        closed(etcdPresence("--all", "--label", own)
                        .args(options.split(" "))
                        .on(metadata)
                        .start())
                .says("ready");

        assertThat(metadata.requests(MetadataServer.SPOT)).isZero();
    }

    /** The shipped unit reads the linger from the status. Only a process can be ended during its linger. */
    @Test
    void inTheShippedUnitTheLingerFollowsTheTargets() {
        aws.targetGroup("api").protocol("TCP");
        try (NotifySocket systemd = new NotifySocket(folder)) {
            ToolRunner.Run run = closed(process(
                            "--all", "--label", own, "--announce", "--config-path", path, "--termination-hook", "drain")
                    .on(metadata)
                    .aws(aws.url())
                    .env("ROLLCALL_HANDOVER_FILE", folder.resolve("handover").toString())
                    .env("NOTIFY_SOCKET", systemd.path().toString())
                    .start());
            awaitLinger(systemd, 0);

            container(
                    web + "-dns",
                    "-p",
                    "80",
                    "--label",
                    own,
                    "--label",
                    "rollcall.announce=route53/us-east-1/Z1/a.test/multiple");
            awaitLinger(systemd, 120);

            labelled(web);
            awaitLinger(systemd, 150);

            run.signal("TERM").says("lingering for=" + Durations.format(Duration.ofSeconds(150)));
        }
    }

    private static void awaitLinger(NotifySocket systemd, int seconds) {
        await().untilAsserted(() ->
                assertThat(systemd.said()).last().asString().endsWith("; ttl=60s linger=" + seconds + "s"));
    }

    private static void awaitStatus(NotifySocket systemd, String start) {
        await().untilAsserted(() -> assertThat(systemd.said()).last().asString().startsWith("STATUS=" + start));
    }
}
