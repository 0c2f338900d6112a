package io.github.rollcall.harness.aws;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.tool.ExitCode;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.cloudformation.CloudFormationClient;
import software.amazon.awssdk.services.cloudformation.model.Stack;

/** Rehearses {@code tests/run --aws-fleet} with its stack in moto, and its fleet in {@link StandInFleet}. */
@NullMarked
@Execution(ExecutionMode.SAME_THREAD)
class AcceptanceRunTest {
    private static Moto moto;
    private static CloudFormationClient stacks;

    private final AwsProxy aws = AwsProxy.before(moto);
    private final StandInFleet standIn = new StandInFleet();
    private final StringBuilder console = new StringBuilder();
    private final StringBuilder output = new StringBuilder();
    private final Observations observations = new Observations(
            standIn.timeline, (time, line) -> {}, line -> console.append(line).append('\n'));
    private final ContractRun account =
            new ContractRun(ContractRun.variablesFor(aws.url(), aws.url()), Instant.now(), observations::progress);
    private final AcceptanceRun run = new AcceptanceRun(account, observations, output::append, "abc1234");

    @BeforeAll
    static void startMoto() {
        moto = Moto.start();
        // moto loads all its services for the first request, which can outlast the timeout of a run on a busy machine.
        stacks = moto.client(CloudFormationClient.builder());
        await().atMost(Duration.ofMinutes(5))
                .ignoreExceptions()
                .until(() -> stacks.describeStacks().stacks().isEmpty());
    }

    @AfterAll
    static void stopMoto() {
        moto.close();
    }

    @AfterEach
    void stopStandIns() {
        standIn.close();
        aws.close();
    }

    @Test
    void aConfirmedRunCreatesTheStackMeasuresItAndDeletesIt() {
        int code = run.fleet(() -> true, table -> true, stack -> {
            assertThat(moto.group(stack.group())).hasSize(MeasuredFleet.SIZE);
            assertThat(stack.targetGroupArn()).contains(account.name);
            return standIn;
        });

        assertThat(code).as("%s", console).isZero();
        assertThat(output)
                .startsWith("### Rollcall's assumptions on a stand-in")
                .contains("commit abc1234, region us-east-1");
        assertThat(output.toString().lines())
                .filteredOn(line -> line.contains("| holds |"))
                .hasSize(9);
        assertThat(aws.bodies("CreateStack"))
                .singleElement()
                .asString()
                .contains("OnFailure=DELETE", "=2026-01-01T02%3A00%3A00&");
        assertThat(stackNames()).doesNotContain(account.name);
    }

    @Test
    @Tag(Tier.LONG)
    void aRowThatIsNotMeasuredFailsTheRun() {
        standIn.aws.deny("DeregisterTargets");

        assertThat(runConfirmed()).isEqualTo(AcceptanceRun.FAILED);

        assertThat(output).contains("| not measured | User is not authorized to perform DeregisterTargets");
        assertThat(stackNames()).doesNotContain(account.name);
    }

    @Test
    void aDeclinedPlanOnlyReads() {
        assertThat(run.fleet(() -> false, table -> true, stack -> standIn)).isEqualTo(AcceptanceRun.FAILED);

        assertThat(console)
                .contains(
                        "Account:  123456789012",
                        "$0.15",
                        "delete-stack --region us-east-1 --stack-name " + account.name);
        assertThat(aws.bodies(AwsProxy.ANY)).isNotEmpty().allMatch(body -> body.matches("Action=(Describe|Get).*"));
        assertThat(output).isEmpty();
    }

    @Test
    void aMissingDefaultVpcIsExplained() {
        aws.answer("DescribeSubnets", 1, "<DescribeSubnetsResponse><subnetSet/></DescribeSubnetsResponse>");

        assertThat(runConfirmed()).isEqualTo(ExitCode.CONFIG);

        assertThat(console).contains("us-east-1 has no default VPC", "create-default-vpc");
        assertThat(aws.calls("CreateStack")).isZero();
    }

    @Test
    void aMissingRegionNamesNoOptionOfTheTools() {
        Map<String, String> variables = ContractRun.variablesFor(aws.url(), aws.url());
        variables.remove("AWS_REGION");
        variables.putAll(Map.of("AWS_CONFIG_FILE", "/dev/null", "AWS_SHARED_CREDENTIALS_FILE", "/dev/null"));
        AcceptanceRun withoutRegion = new AcceptanceRun(
                new ContractRun(variables, Instant.now(), line -> {}), observations, output::append, "abc1234");

        assertThat(withoutRegion.fleet(() -> true, table -> true, stack -> standIn))
                .isNotZero();
        assertThat(withoutRegion.contracts(table -> true)).isNotZero();

        assertThat(console.toString().lines())
                .hasSize(2)
                .allMatch(line -> line.contains("set AWS_REGION") && !line.contains("--"));
        assertThat(aws.calls(AwsProxy.ANY)).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"GetCallerIdentity", "DeleteStack", "DescribeStacks"})
    void aCallerWhoCouldNotDeleteTheStackCreatesNone(String operation) {
        aws.refuse(operation, AwsProxy.ALWAYS);

        assertThat(runConfirmed()).isNotZero();

        assertThat(console).containsPattern("error: .*not authorized");
        assertThat(aws.calls("CreateStack")).isZero();
    }

    @Test
    void aFailedCreationShowsItsCauseFirstAndNoAccountNumber() {
        String event = "<member><LogicalResourceId>%s</LogicalResourceId><ResourceStatus>CREATE_FAILED</ResourceStatus>"
                + "<ResourceStatusReason>%s</ResourceStatusReason></member>";
        Predicate<AcceptanceTable> beforeCreation = table -> {
            respondWithStatus("CREATE_IN_PROGRESS");
            respondWithStatus("DELETE_IN_PROGRESS");
            respond(
                    "DescribeStackEvents",
                    "<StackEvents>" + event.formatted("Front", "cancelled in 123456789012")
                            + event.formatted(
                                    "EndRole", "arn:aws:iam::123456789012:user/owner may not call iam:CreateRole")
                            + "</StackEvents>");
            return true;
        };

        assertThat(run.fleet(() -> true, beforeCreation, stack -> standIn)).isEqualTo(ExitCode.CONFIG);

        assertThat(output)
                .contains("EndRole: REDACTED may not call iam:CreateRole Front: cancelled in REDACTED")
                .doesNotContain("holds");
        assertThat(stackNames()).doesNotContain(account.name);
    }

    @Test
    void anInterruptionDeletesTheStackAndPrintsOneTable() {
        standIn.simulation.after(Duration.ofMinutes(8), run::end);

        assertThat(runConfirmed()).isNotZero();

        assertThat(output)
                .containsOnlyOnce("###")
                .contains("only 2 of 10 cycles")
                .doesNotContain("holds");
        assertThat(stackNames()).doesNotContain(account.name);
    }

    @Test
    void aStackThatRemainsIsTheLastMessage() {
        standIn.aws.deny("SuspendProcesses").afterEachCall(call -> respondWithStatus("DELETE_FAILED"));

        assertThat(runConfirmed()).isNotZero();

        assertThat(console).contains("the stack may still cost money").endsWith("--stack-name " + account.name + "\n");
    }

    @Test
    void onlyExpiredStacksWithTheNameAndTheTagAreRemoved() {
        Instant now = standIn.timeline.instant();
        createStack("rollcall-test-expired", FleetStack.DEADLINE_TAG, now.minusSeconds(1));
        createStack("rollcall-test-running", FleetStack.DEADLINE_TAG, now.plusSeconds(60));
        createStack("rollcall-test-foreign", "created", Instant.EPOCH);
        createStack("production", FleetStack.DEADLINE_TAG, Instant.EPOCH);

        new FleetStack(account, observations).removeExpired();

        assertThat(stackNames())
                .containsExactlyInAnyOrder("rollcall-test-running", "rollcall-test-foreign", "production");
        assertThat(console).containsOnlyOnce("kept stack").contains("--stack-name rollcall-test-running");
    }

    /** AWS's API models give these operations no result, and the library's clients would reject such a response. */
    @Test
    void responsesWithoutAResultAreAccepted() {
        List<String> operations =
                List.of("SuspendProcesses", "SetInstanceHealth", "ModifyInstanceAttribute", "DeleteStack");
        operations.forEach(
                name -> aws.answer(name, 1, "<%1$sResponse><ResponseMetadata/></%1$sResponse>".formatted(name)));

        account.setUp.scaling().suspendProcesses(r -> r.autoScalingGroupName("fleet"));
        account.setUp.scaling().setInstanceHealth(r -> r.instanceId("i-0a"));
        account.setUp.ec2().modifyInstanceAttribute(r -> r.instanceId("i-0a"));
        account.setUp.cloudFormation().deleteStack(r -> r.stackName("fleet"));

        assertThat(operations).allMatch(name -> aws.calls(name) == 1);
    }

    /** moto's server depends on cfn-lint. */
    @Test
    @Tag(Tier.LONG)
    void cfnLintAcceptsTheTemplate() {
        ToolRunner.Run lint = ToolRunner.command(
                        Servers.pythonOfMoto(), "-c", "from cfnlint.runner import main; main()")
                .args(FleetStack.TEMPLATE.toString())
                .start();

        assertThat(lint.exit(ToolRunner.LONG_PATIENCE)).as("%s", lint).isZero();
    }

    private int runConfirmed() {
        return run.fleet(() -> true, table -> true, stack -> standIn);
    }

    private void respondWithStatus(String status) {
        respond("DescribeStacks", "<Stacks><member><StackStatus>" + status + "</StackStatus></member></Stacks>");
    }

    private void respond(String operation, String result) {
        aws.answer(
                operation,
                1,
                "<%1$sResponse><%1$sResult>%2$s</%1$sResult></%1$sResponse>".formatted(operation, result));
    }

    private static void createStack(String name, String tagKey, Instant tagValue) {
        stacks.createStack(r -> r.stackName(name)
                .templateBody("{\"Resources\":{}}")
                .tags(tag -> tag.key(tagKey).value(tagValue.toString())));
    }

    private static List<String> stackNames() {
        return stacks.describeStacks().stacks().stream().map(Stack::stackName).toList();
    }
}
