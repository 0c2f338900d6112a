package io.github.rollcall.harness.aws;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Timeline;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.services.cloudformation.CloudFormationClient;
import software.amazon.awssdk.services.cloudformation.model.Capability;
import software.amazon.awssdk.services.cloudformation.model.CloudFormationException;
import software.amazon.awssdk.services.cloudformation.model.OnFailure;
import software.amazon.awssdk.services.cloudformation.model.Output;
import software.amazon.awssdk.services.cloudformation.model.Parameter;
import software.amazon.awssdk.services.cloudformation.model.Stack;
import software.amazon.awssdk.services.cloudformation.model.StackStatus;
import software.amazon.awssdk.services.ec2.model.Subnet;

/** Creates and deletes the CloudFormation stack of {@code tests/run --aws-fleet}. */
@NullMarked
final class FleetStack {
    static final Path TEMPLATE = ToolRunner.root().resolve("tests/aws-fleet.yaml");

    /** After this time, the stack's own schedules end all charges. */
    static final Duration LIFETIME = Duration.ofHours(2);

    /** The resources inherit this tag. With {@link ContractRun#TAG}, another run would remove them after an hour. */
    static final String DEADLINE_TAG = "rollcall-fleet-deadline";

    private static final Duration PATIENCE = Duration.ofMinutes(25);
    private static final Duration POLL = Duration.ofSeconds(10);

    /** The resources of a stack that has been created. */
    record Outputs(URI url, String group, String targetGroupArn, String closedSecurityGroup, Instant deadline) {}

    private final ContractRun run;
    private final Observations observations;
    private final Timeline timeline;
    private final CloudFormationClient stacks;

    FleetStack(ContractRun run, Observations observations) {
        this.run = run;
        this.observations = observations;
        timeline = observations.timeline();
        stacks = run.setUp.cloudFormation();
    }

    String deleteCommand() {
        return deleteCommand(run.name);
    }

    private String deleteCommand(String name) {
        return "aws cloudformation delete-stack --region " + run.clients().region() + " --stack-name " + name;
    }

    /** Returns two default subnets. */
    List<Subnet> findSubnets() {
        String region = run.clients().region();
        List<Subnet> subnets = DefaultSubnets.find(run).stream().limit(2).toList();
        if (subnets.size() < 2) {
            throw new RollcallException(
                    ExitCode.CONFIG,
                    region + " has no default VPC with subnets in two zones that offer " + DefaultSubnets.INSTANCE_TYPE
                            + "; set AWS_REGION to another region, or run: aws ec2 create-default-vpc --region "
                            + region);
        }
        return subnets;
    }

    /** Fails if the caller could not delete the stack. The stack does not exist yet, so the requests have no effect. */
    void checkDeletion() {
        try {
            delete(run.name);
        } catch (CloudFormationException e) {
            if (!isMissing(e)) {
                throw e;
            }
        }
    }

    /** Deletes the stacks of killed runs whose deadline has passed. A failure is only reported. */
    void removeExpired() {
        try {
            stacks.describeStacksPaginator().stacks().stream()
                    .filter(stack -> stack.stackName().startsWith(ContractRun.PREFIX))
                    .toList()
                    .forEach(stack -> stack.tags().stream()
                            .filter(tag -> tag.key().equals(DEADLINE_TAG))
                            .forEach(tag -> removeIfExpired(stack.stackName(), tag.value())));
        } catch (RuntimeException e) {
            observations.progress("cannot list the stacks of earlier runs: " + e.getMessage());
        }
    }

    private void removeIfExpired(String name, String deadline) {
        if (ContractCleaner.isBefore(deadline, timeline.instant())) {
            run.cleaner.remove(resource(name));
        } else {
            observations.progress("kept stack " + name + " of another run, which costs money until " + deadline
                    + "; if that run was killed, delete the stack with: " + deleteCommand(name));
        }
    }

    /** Creates the stack and waits for it. Closing the run deletes it. */
    Outputs create(List<Subnet> subnets) {
        Instant deadline = timeline.instant().plus(LIFETIME).truncatedTo(ChronoUnit.SECONDS);
        String token = UUID.randomUUID().toString();
        String template = template();
        observations.progress(
                "creating stack " + run.name + ", which takes about 5 minutes; its deadline is " + deadline);
        String id = run.createNamed(
                resource(run.name),
                () -> stacks.createStack(r -> r.stackName(run.name)
                                .clientRequestToken(run.name)
                                .templateBody(template)
                                .capabilities(Capability.CAPABILITY_IAM)
                                .onFailure(OnFailure.DELETE)
                                .timeoutInMinutes(15)
                                .tags(tag -> tag.key(DEADLINE_TAG).value(deadline.toString()))
                                .parameters(
                                        parameter("Vpc", subnets.get(0).vpcId()),
                                        parameter(
                                                "Subnets",
                                                subnets.stream()
                                                        .map(Subnet::subnetId)
                                                        .collect(Collectors.joining(","))),
                                        parameter("InstanceType", DefaultSubnets.INSTANCE_TYPE),
                                        parameter(
                                                "Deadline", deadline.toString().replace("Z", "")),
                                        parameter("Token", token)))
                        .stackId());
        // After a failure, the stack is deleted, and only its ID finds it.
        Stack stack = awaitUntil(id, status -> status != StackStatus.CREATE_IN_PROGRESS)
                .filter(found -> found.stackStatus() == StackStatus.CREATE_COMPLETE)
                .orElseThrow(
                        () -> new RollcallException(ExitCode.CONFIG, "cannot create the stack: " + failedEvents(id)));
        Map<String, String> outputs =
                stack.outputs().stream().collect(Collectors.toMap(Output::outputKey, Output::outputValue));
        URI url = URI.create("http://" + outputs.get("Host") + "/" + token);
        return new Outputs(url, outputs.get("Group"), outputs.get("Targets"), outputs.get("Closed"), deadline);
    }

    private ContractCleaner.Resource resource(String name) {
        return new ContractCleaner.Resource("stack " + name, () -> {
            observations.progress("deleting stack " + name + ", which can take 10 minutes");
            delete(name);
        });
    }

    private void delete(String name) {
        stacks.deleteStack(r -> r.stackName(name));
        Optional<Stack> left =
                awaitUntil(name, Set.of(StackStatus.DELETE_COMPLETE, StackStatus.DELETE_FAILED)::contains);
        if (left.isPresent() && left.get().stackStatus() == StackStatus.DELETE_FAILED) {
            throw new IllegalStateException(failedEvents(name));
        }
    }

    /** Returns the stack when it has a matching status, or nothing when it no longer exists. */
    private Optional<Stack> awaitUntil(String nameOrId, Predicate<StackStatus> isDone) {
        long start = timeline.nanoTime();
        while (true) {
            Optional<Stack> stack = find(nameOrId);
            if (stack.isEmpty() || isDone.test(stack.get().stackStatus())) {
                return stack;
            }
            if (timeline.since(start).compareTo(PATIENCE) > 0) {
                throw new RollcallException(
                        ExitCode.TEMPORARY,
                        "the stack is still " + stack.get().stackStatusAsString() + " after "
                                + Durations.format(PATIENCE));
            }
            timeline.await(POLL);
        }
    }

    private Optional<Stack> find(String nameOrId) {
        try {
            return stacks.describeStacks(r -> r.stackName(nameOrId)).stacks().stream()
                    .findFirst();
        } catch (CloudFormationException e) {
            if (isMissing(e)) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private static boolean isMissing(CloudFormationException e) {
        return AwsErrors.code(e).equals("ValidationError")
                && Observations.message(e).contains("does not exist");
    }

    /** Returns the reasons in the order of their events, so that the cause comes first. */
    private String failedEvents(String nameOrId) {
        return stacks.describeStackEventsPaginator(r -> r.stackName(nameOrId)).stackEvents().stream()
                .filter(event -> event.resourceStatusReason() != null)
                .filter(event -> String.valueOf(event.resourceStatusAsString()).matches(".*_FAILED|DELETE_IN_PROGRESS"))
                .map(event -> event.logicalResourceId() + ": " + event.resourceStatusReason())
                .reduce((later, earlier) -> earlier + "\n" + later)
                .orElse("CloudFormation reports no reason");
    }

    private static Parameter parameter(String key, String value) {
        return Parameter.builder().parameterKey(key).parameterValue(value).build();
    }

    private static String template() {
        try {
            return Files.readString(TEMPLATE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
