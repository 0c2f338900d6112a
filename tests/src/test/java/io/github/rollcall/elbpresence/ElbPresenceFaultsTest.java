package io.github.rollcall.elbpresence;

import static io.github.rollcall.harness.AwsProxy.ALWAYS;
import static io.github.rollcall.harness.AwsProxy.ANY;
import static io.github.rollcall.harness.AwsProxy.targetHealth;
import static io.github.rollcall.harness.MetadataServer.Mood.BROKEN;
import static io.github.rollcall.harness.MetadataServer.Mood.GARBAGE;
import static io.github.rollcall.harness.MetadataServer.Mood.SILENT_ON_DATA;
import static io.github.rollcall.harness.MetadataServer.Mood.SILENT_ON_TOKENS;
import static io.github.rollcall.harness.MetadataServer.Mood.UNAUTHORIZED;
import static io.github.rollcall.harness.MetadataServer.Mood.WELL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.ec2.InstanceMetadataClient;
import io.github.rollcall.elbpresence.targets.TimingOptions;
import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.ToolRun;
import io.github.rollcall.lifecycle.Lifecycle;
import io.github.rollcall.process.Monitoring;
import io.github.rollcall.tool.Shutdown;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;

/** What is promised of elb-presence, where AWS, the metadata service, or the tool itself, breaks. */
@Order(2)
class ElbPresenceFaultsTest extends ElbPresenceScene {
    /** What can be wrong with an AWS call for a while. */
    enum Fault {
        THROTTLED,
        DEPENDENCY_THROTTLED,
        UNAVAILABLE,
        CUT,
        GARBLED,
        ANSWER_LOST;

        void on(AwsProxy aws, String operation, int times) {
            switch (this) {
                case THROTTLED -> aws.throttle(operation, times);
                case DEPENDENCY_THROTTLED -> aws.error(operation, times, 400, "DependencyThrottle", "Slow down");
                case UNAVAILABLE -> aws.unavailable(operation, times);
                case CUT -> aws.cut(operation, times);
                case GARBLED -> aws.garble(operation, times);
                case ANSWER_LOST -> aws.delay(operation, times, Duration.ofMinutes(2));
            }
        }

        /** Only a lost response needs a short timeout. On a busy machine it would add failures of other calls. */
        String timeout() {
            return this == ANSWER_LOST ? "--aws-timeout=4s" : "--aws-timeout=60s";
        }
    }

    // --- AWS answers badly for a while: it is said once, and everything is done in the end

    @ParameterizedTest
    @EnumSource(Fault.class)
    void aClassicRegistrationComesThroughAndIsSaidOnce(Fault fault) {
        String web = moto.classic();
        fault.on(aws, "RegisterInstancesWithLoadBalancer", 2);

        comesThrough("--elb", web, fault);

        assertThat(moto.members(web)).containsExactly(id);
    }

    @Test
    void aTargetGroupsRegistrationComesThroughAndIsSaidOnce() {
        String api = moto.targetGroup(TargetTypeEnum.INSTANCE);
        Fault.THROTTLED.on(aws, "RegisterTargets", 2);

        comesThrough("--target-group", api, Fault.THROTTLED);

        assertThat(moto.targets(api)).containsExactly(id + ":8080");
    }

    @ParameterizedTest
    @CsvSource({"DescribeInstanceHealth,elb", "DescribeTargetGroups,tg", "DescribeTargetHealth,tg"})
    void aReadThatFailsIsRepeated(String operation, String kind) {
        String name = kind.equals("elb") ? moto.classic() : moto.targetGroup(TargetTypeEnum.INSTANCE);
        Fault.THROTTLED.on(aws, operation, 1);
        Fault.CUT.on(aws, operation, 1);

        comesThrough(kind.equals("elb") ? "--elb" : "--target-group", name, Fault.CUT);
    }

    private void comesThrough(String option, String name, Fault fault) {
        Run run = started(option, name, "--aws-retries", "0", fault.timeout()).says("ready");
        assertThat(run.count("retrying")).as("%s", run).isEqualTo(1);
        assertThat(run.count("recovered")).as("%s", run).isEqualTo(1);
    }

    /** {@code RetryLimitsTest} has the faults that need no real connection. */
    @ParameterizedTest
    @EnumSource(names = {"CUT", "GARBLED"})
    void aDeregistrationThatFailsIsTriedAgain(Fault fault) {
        String web = moto.classic();
        String api = moto.targetGroup(TargetTypeEnum.INSTANCE);
        Run run = started("--elb", web, "--target-group", api, "--aws-retries", "0", fault.timeout())
                .says("ready");
        fault.on(aws, "DeregisterInstancesFromLoadBalancer", 2);

        assertThat(run.signal("TERM").exit()).as("%s", run).isZero();

        assertThat(moto.members(web)).isEmpty();
        assertThat(moto.targets(api)).isEmpty();
    }

    @Test
    void aDeregistrationThatIsNeverAnsweredEndsWithTheStopTimeout() {
        String web = moto.classic();
        Run run = started("--elb", web, "--stop-timeout", "1s", "--aws-timeout", "1h")
                .says("ready");
        aws.delay("DeregisterInstancesFromLoadBalancer", ALWAYS, Duration.ofMinutes(2));

        assertThat(run.signal("TERM").exit()).isEqualTo(75);

        assertThat(run.err())
                .contains("elb/" + web + ": error: timed out waiting for AWS; the instance may still be registered");
    }

    // --- AWS or the metadata service is away at the start

    @Test
    void waitsForAwsAtTheStartAndLogsItOnce() {
        String web = moto.classic();
        aws.cut(ANY, ALWAYS);
        Run run = started("--elb", web, "-v", "--aws-retries", "0").says("still failing");
        assertThat(run.count("AWS cannot be reached")).as("%s", run).isGreaterThan(1);
        assertThat(run.count("retrying")).isOne();
        assertThat(run.isAlive()).isTrue();

        aws.heal();

        run.says("recovered").says("ready");
        assertThat(moto.members(web)).containsExactly(id);
    }

    @ParameterizedTest
    @EnumSource(names = {"SILENT_ON_TOKENS", "SILENT_ON_DATA", "BROKEN", "GARBAGE"})
    void startedWhileTheMetadataServiceIsAwayItWaitsSayingSoOnce(MetadataServer.Mood mood) {
        String web = moto.classic();
        metadata.is(mood);
        // The reader of the notices reports the outage separately.
        Run run = closedAfterwards(withDefaultMetadataTimeout("--elb", web, "-v", "--leave-on", "none")
                        .start())
                .says("still failing");
        assertThat(run.count("warning: ")).isOne();

        metadata.is(WELL);

        run.says("recovered").says("ready");
        assertThat(moto.members(web)).containsExactly(id);
    }

    @Test
    void aTokenThatTimesOutNamesTheHopLimitAndTheWayOut() {
        metadata.is(SILENT_ON_TOKENS);

        Run run = withDefaultMetadataTimeout("--register-only", "--elb", "web").run();

        assertThat(run.exit()).isEqualTo(69);
        assertThat(run.err())
                .contains("hop limit")
                .contains("docs/operating-reference.md#this-instance")
                .contains("--instance-id");
    }

    @Test
    void aMetadataServiceOfTokensAloneIs69AndNoHopLimit() {
        metadata.is(SILENT_ON_DATA);

        Run run = withDefaultMetadataTimeout("--register-only", "--elb", "web").run();

        assertThat(run.exit()).isEqualTo(69);
        assertThat(run.err()).contains("did not respond within 1s").doesNotContain("hop limit");
    }

    @ParameterizedTest
    @CsvSource({"UNAUTHORIZED,HTTP 401", "TURNED_OFF,HTTP 403"})
    void aMetadataServiceThatRefusesIs77AtOnce(MetadataServer.Mood mood, String words) {
        metadata.is(mood);

        Run run = elbPresence("--elb", "web", "--startup-patience", "0s").run();

        assertThat(run.exit()).isEqualTo(77);
        assertThat(run.err()).contains(words, "; check whether it is turned off");
    }

    @Test
    void aMetadataServiceThatAnswersGarbageIs69() {
        metadata.is(GARBAGE);

        Run run = elbPresence("--register-only", "--elb", "web").run();

        assertThat(run.exit()).isEqualTo(69);
        assertThat(run.err()).contains("returned no instance id");
    }

    @Test
    void onlyImdsV2IsAskedForCredentialsAndTheRegion() {
        String web = moto.classic();
        metadata.withRole("AKIAFROMTHEROLE", "secret-of-the-role", "token-of-the-role");

        ToolRun run = process("--register-only", "--elb", web, "-vv")
                .env("AWS_REGION", null)
                .env("AWS_ACCESS_KEY_ID", null)
                .env("AWS_SECRET_ACCESS_KEY", null)
                .run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(aws.accessKeys()).containsExactly("AKIAFROMTHEROLE");
        assertThat(metadata.requestsWithoutToken()).isZero();
        assertThat(run.err()).doesNotContain("secret-of-the-role").doesNotContain("token-of-the-role");

        metadata.is(UNAUTHORIZED);
        ToolRun refused = process("--register-only", "--elb", web, "--instance-id", id)
                .env("AWS_ACCESS_KEY_ID", null)
                .env("AWS_SECRET_ACCESS_KEY", null)
                .run();
        assertThat(refused.exit()).isIn(69, 77);
        assertThat(refused.err()).contains("no AWS credentials");
        assertThat(metadata.requestsWithoutToken()).as("no fall-back to IMDSv1").isZero();
    }

    // --- something is missing or refused

    @Test
    void aMissingLoadBalancerIs78AtOnce() {
        Run run = elbPresence("--elb", "nope", "--target-group", "nope", "--startup-patience", "0s")
                .run();

        assertThat(run.exit()).isEqualTo(78);
        assertThat(run.err())
                .contains("elb/nope: error: not found: There is no ACTIVE Load Balancer named 'nope'")
                .contains("tg/nope: error: not found: One or more target groups not found");
    }

    @Test
    void refusedByIamIs77AtOnceUnlessAnotherTargetWorks() {
        String web = moto.classic();
        String api = moto.targetGroup(TargetTypeEnum.INSTANCE);
        aws.refuse("RegisterInstancesWithLoadBalancer", ALWAYS).refuse("DeregisterInstancesFromLoadBalancer", ALWAYS);

        Run alone = elbPresence("--elb", web, "--startup-patience", "0s").run();
        assertThat(alone.exit()).isEqualTo(77);
        assertThat(alone.err())
                .contains("elb/" + web + ": error: refused by AWS")
                .contains("AccessDenied");

        Run beside = started("--elb", web, "--target-group", api).says("ready");
        assertThat(moto.targets(api)).hasSize(1);
        assertThat(beside.signal("TERM").exit()).isZero();
        assertThat(moto.targets(api)).isEmpty();
    }

    @Test
    void exitsWithTheWorstCodeAndRegistersTheOthers() {
        String web = moto.classic();
        String api = moto.targetGroup(TargetTypeEnum.INSTANCE);
        aws.throttle("RegisterTargets", ALWAYS);
        // Where moto answers 500.
        aws.error("RegisterInstancesWithLoadBalancer with .*nope", ALWAYS, 400, "LoadBalancerNotFound", "Not found");

        Run run = elbPresence("--register-only", "--aws-retries", "0")
                .args("--elb", web, "--elb", "nope", "--target-group", api)
                .run();

        assertThat(run.exit()).isEqualTo(78);
        assertThat(moto.members(web)).containsExactly(id);
        assertThat(elbPresence("--register-only", "--aws-retries", "0", "--elb", web, "--target-group", api)
                        .run()
                        .exit())
                .isEqualTo(75);
    }

    @Test
    void aLoadBalancerThatIsDeletedMeanwhileIsNothingToLeave() {
        String web = moto.classic();
        Run run = started("--elb", web).says("ready");
        // To a call for one that was deleted moto answers 500.
        aws.error("DeregisterInstancesFromLoadBalancer", 1, 400, "LoadBalancerNotFound", "There is no ACTIVE one");

        assertThat(run.signal("TERM").exit()).as("%s", run).isZero();
    }

    @Test
    void aRejectedDeregistrationIsNotTakenForDone() {
        String web = moto.classic();
        Run run = started("--elb", web, "--stop-timeout", "5s").says("ready");
        aws.error("DeregisterInstancesFromLoadBalancer", ALWAYS, 400, "InvalidConfigurationRequest", "Not like this");

        assertThat(run.signal("TERM").exit()).isEqualTo(75);

        assertThat(run.err()).contains("may still be registered").contains("Not like this");
    }

    @Test
    void anInstanceThatIsNotRunningYetIsRegisteredWhenItIs() {
        String api = moto.targetGroup(TargetTypeEnum.INSTANCE);
        moto.ec2.stopInstances(r -> r.instanceIds(id));
        Run run = started("--target-group", api, "--aws-retries", "0").says("InvalidTarget");

        moto.ec2.startInstances(r -> r.instanceIds(id));

        run.says("ready");
    }

    @Test
    void anotherKindOfFailureIsSaidToo() {
        aws.cut("DescribeInstanceHealth", 1);

        Run run = elbPresence("--elb", "nope", "--aws-retries", "0", "--startup-patience", "0s")
                .run();

        assertThat(run.exit()).isEqualTo(78);
        assertThat(run.err())
                .containsSubsequence(
                        "elb/nope: warning: AWS cannot be reached", "; retrying", "elb/nope: error: not found");
    }

    @Test
    void oneTargetIsNotKeptWaitingByAnother() {
        String web = moto.classic();
        String api = moto.targetGroup(TargetTypeEnum.INSTANCE);
        aws.delay("RegisterInstancesWithLoadBalancer", ALWAYS, Duration.ofMinutes(2));

        Run run = started("--register-only", "--aws-timeout", "1h", "--elb", web, "--target-group", api);

        run.says("tg/" + api + ": registered");
        assertThat(run.isAlive()).isTrue();
    }

    // --- a signal at the worst moment

    @Test
    void aSignalInTheMiddleOfRegisteringEndsDeregistered() {
        String web = moto.classic();
        aws.delay("RegisterInstancesWithLoadBalancer", 1, Duration.ofSeconds(2));
        Run run = started("--elb", web);
        await().atMost(Duration.ofSeconds(30)).until(() -> moto.members(web).contains(id));

        assertThat(run.signal("TERM").exit()).as("%s", run).isZero();

        assertThat(moto.members(web)).isEmpty();
    }

    @Test
    void aSignalInTheMiddleOfARetryEndsDeregisteredFromEverything() {
        String web = moto.classic();
        String api = moto.targetGroup(TargetTypeEnum.INSTANCE);
        aws.throttle("RegisterTargets", ALWAYS);
        Run run = started("--elb", web, "--target-group", api).says("registered");
        await().until(() -> aws.calls("RegisterTargets") > 1);

        assertThat(run.signal("TERM").exit()).as("%s", run).isZero();

        assertThat(moto.members(web)).isEmpty();
        assertThat(moto.targets(api)).isEmpty();
    }

    @Test
    void aSignalBeforeAnythingIsKnownTriesAndIs75() {
        metadata.is(BROKEN);
        Run run = started("--elb", "web", "--stop-timeout", "1s").says("retrying");

        assertThat(run.signal("TERM").exit()).isEqualTo(75);

        assertThat(run.err()).contains("may still be registered");
    }
    // --- what has only just started

    @Test
    void refusedAtTheStartIsRetriedAndLoggedOnce() {
        String web = moto.classic();
        aws.refuse(ANY, 4);

        Run run = started("--elb", web, "-v", "--aws-timeout", "30s").says("ready");

        assertThat(run.count("refused by AWS")).isEqualTo(2);
        assertThat(run.count("error: refused by AWS")).isOne();
        assertThat(run.err()).contains("; retrying for 2m after the start (--startup-patience)", "recovered");
        assertThat(moto.members(web)).containsExactly(id);
    }

    @Test
    void oneShotCommandsAnswerARefusalAtOnce() {
        aws.refuse(ANY, ALWAYS);

        assertThat(elbPresence("--register-only", "--elb", "web").run().exit()).isEqualTo(77);

        assertThat(aws.calls("DescribeInstances")).isOne();
        assertThat(aws.calls(ANY)).isEqualTo(2);
    }

    @Test
    void credentialsThatHaveExpiredAreLookedForOnceMore() {
        String web = moto.classic();
        aws.error("DescribeInstanceHealth", 1, 403, "ExpiredToken", "The security token is expired");

        started("--elb", web, "--startup-patience", "0s").says("ready");
    }

    private ElbPresenceService service(Supplier<InstanceIdentity> identity, Shutdown shutdown) {
        AwsClients clients = new AwsClients(
                new AwsClients.Settings(Moto.REGION, aws.url(), Duration.ofSeconds(5), 2),
                new InstanceMetadataClient(Map.of("AWS_EC2_METADATA_DISABLED", "true")),
                Map.of("AWS_ACCESS_KEY_ID", "AKIAROLLCALLTEST", "AWS_SECRET_ACCESS_KEY", "test"));
        ElbPresenceService service =
                new ElbPresenceService(clients, identity, new TimingOptions(), shutdown, Lifecycle.none());
        service.add(List.of("web"), List.of());
        return service;
    }

    @Test
    void memoryThatRunsOutEndsIn70() {
        ElbPresenceService service = service(
                () -> {
                    throw new OutOfMemoryError("as a test has it");
                },
                Shutdown.byCode());

        assertThat(service.run(List.of(), Monitoring.none())).isEqualTo(70);
    }

    // --- the original's policy: to register and to deregister, and nothing else

    @Test
    void whatMayNotSeeItsHealthIsRegisteredButNeverReady() {
        String web = moto.classic();
        aws.refuse("DescribeInstanceHealth", ALWAYS);

        Run run = started("--elb", web).says("error: refused by AWS");
        assertThat(moto.members(web)).containsExactly(id);

        assertThat(run.signal("TERM").exit()).as("%s", run).isZero();
        assertThat(moto.members(web)).isEmpty();
        assertThat(run.err()).doesNotContain("ready");
    }

    @Test
    void whatMayNotSeeItsHealthDoesEitherHalf() {
        String web = moto.classic();
        aws.refuse("DescribeInstanceHealth", ALWAYS);

        Run register = elbPresence("--register-only", "--elb", web).run();
        assertThat(register.exit()).as("%s", register).isZero();
        assertThat(moto.members(web)).containsExactly(id);

        Run wait = elbPresence("--register-only", "--wait", "1s", "--elb", web).run();
        assertThat(wait.exit()).as("%s", wait).isEqualTo(77);

        Run deregister = elbPresence("--deregister-only", "--elb", web).run();
        assertThat(deregister.exit()).as("%s", deregister).isZero();
        assertThat(moto.members(web)).isEmpty();
    }

    // --- regions

    @Test
    void groupsOfAnotherRegionAreAskedForThere() {
        String here = "arn:aws:elasticloadbalancing:us-east-1:123456789012:targetgroup/same/0123456789abcdef";
        String there = here.replace("us-east-1", "eu-west-1");

        Run run = elbPresence("--status", "--target-group", here + "," + there).run();

        assertThat(aws.calls("DescribeTargetGroups@us-east-1")).isOne();
        assertThat(aws.calls("DescribeTargetGroups@eu-west-1")).isOne();
        assertThat(run.out()).contains("tg/same@us-east-1 ", "tg/same@eu-west-1 ");
    }

    // --- what AWS does not say

    @Test
    void acceptedIsDoneAlsoWhereAwsThrottlesAfterwards() {
        String web = moto.classic();
        aws.throttle("DescribeInstanceHealth", ALWAYS)
                .delay("RegisterInstancesWithLoadBalancer", 1, Duration.ZERO)
                .throttle("RegisterInstancesWithLoadBalancer", ALWAYS);

        Run run = elbPresence("--register-only", "--aws-retries", "0", "--elb", web)
                .run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(moto.members(web)).containsExactly(id);
    }

    @Test
    void aStateThatIsNotKnownIsNeitherHealthyNorGone() {
        String api = moto.targetGroup(TargetTypeEnum.INSTANCE);
        elbPresence("--register-only", "--target-group", api).run();
        aws.answer("DescribeTargetHealth", ALWAYS, targetHealth(id, 8080, "hovering", "", ""));

        Run waits = elbPresence("--register-only", "--wait", "1s", "--target-group", api)
                .run();
        Run leaves = elbPresence("--deregister-only", "--drain-timeout", "1s", "--target-group", api)
                .run();

        assertThat(waits.exit()).as("%s", waits).isEqualTo(75);
        assertThat(leaves.exit()).as("%s", leaves).isEqualTo(75);
        assertThat(leaves.err()).contains("deregistered", "not drained in 1s");
        assertThat(moto.targets(api)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"400, LoadBalancerNotFound, 78", "403, AccessDenied, 77"})
    void whatIsRefusedUntilTheWaitIsOverIsNoTimeout(int status, String error, int code) {
        aws.error(ANY, ALWAYS, status, error, "Not this");

        Run run = elbPresence("--register-only", "--wait", "1s", "--elb", "web").run();

        assertThat(run.exit()).as("%s", run).isEqualTo(code);
    }

    @Test
    void aPageOfAProxysIsNoRegistration() {
        String web = moto.classic();
        aws.answer("RegisterInstancesWithLoadBalancer", ALWAYS, "<html><body>Sign in</body></html>");

        Run run = elbPresence("--register-only", "--elb", web, "--aws-retries", "0")
                .run();

        assertThat(run.exit()).as("%s", run).isIn(69, 75);
        assertThat(run.err()).doesNotContain(": registered");
    }

    @Test
    void anUnhealthyTargetThatDrainsIsStillDeregistered() {
        String api = moto.targetGroup(TargetTypeEnum.INSTANCE);
        elbPresence("--register-only", "--target-group", api).run();
        aws.answer("DescribeTargetHealth", ALWAYS, targetHealth(id, 8080, "unhealthy.draining", "", ""));

        Run run = elbPresence("--deregister-only", "--target-group", api).run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(moto.targets(api)).isEmpty();
    }

    private InProcess withDefaultMetadataTimeout(String... args) {
        return elbPresence(args).env(InProcess.METADATA_TIMEOUT, null);
    }
}
