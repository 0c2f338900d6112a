package io.github.rollcall.harness.aws;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.internal.credentials.AwsConfiguration;
import io.github.rollcall.aws.internal.credentials.AwsEnvironment;
import io.github.rollcall.aws.internal.credentials.BotoFiles;
import io.github.rollcall.harness.aws.AcceptanceTable.Result;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.services.ec2.model.Subnet;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.model.GetCallerIdentityResponse;

/** One run of {@code tests/run --aws} or {@code --aws-fleet}, from the confirmation to the table. */
@NullMarked
final class AcceptanceRun {
    /** This is the exit code if a row does not hold, or if the caller declines. */
    static final int FAILED = 1;

    private final ContractRun run;
    private final Observations observations;
    private final Consumer<String> output;
    private final String commit;
    private final AcceptanceTable table = new AcceptanceTable();

    /** The value is present from the first change in the account until the table has been printed. */
    private volatile Optional<String> pendingHeading = Optional.empty();

    private volatile boolean isEnding;

    AcceptanceRun(ContractRun run, Observations observations, Consumer<String> output, String commit) {
        this.run = run;
        this.observations = observations;
        this.output = output;
        this.commit = commit;
    }

    /** Runs only the contract tests, and returns the exit code. A skipped test does not fail this run. */
    int contracts(Predicate<AcceptanceTable> contractTests) {
        return exitCodeOf(() -> {
            pendingHeading = Optional.of(heading());
            observations.progress(
                    "the contract tests will create and delete tagged resources in the AWS account of your credentials");
            return contractTests.test(table);
        });
    }

    /** Runs the contract tests and the measurements if the caller confirms the plan, and returns the exit code. */
    int fleet(
            BooleanSupplier isConfirmed,
            Predicate<AcceptanceTable> contractTests,
            Function<FleetStack.Outputs, FleetAccess> access) {
        return exitCodeOf(() -> {
            GetCallerIdentityResponse caller = AwsErrors.translate(
                    () -> run.clients().client(StsClient.builder()).getCallerIdentity());
            FleetStack stack = new FleetStack(run, observations);
            List<Subnet> subnets = stack.findSubnets();
            printPlan(caller, stack);
            if (!isConfirmed.getAsBoolean()) {
                observations.progress("cancelled; nothing was created");
                return false;
            }
            stack.checkDeletion();
            Stream.of(FleetRow.values()).forEach(row -> table.put(row.text, Result.NOT_REACHED));
            pendingHeading = Optional.of(heading());
            stack.removeExpired();
            boolean havePassed = contractTests.test(table);
            MeasuredFleet fleet = new MeasuredFleet(access.apply(stack.create(subnets)), observations, () -> isEnding);
            new FleetMeasurements(fleet, table).run();
            return havePassed && table.holds();
        });
    }

    private void printPlan(GetCallerIdentityResponse caller, FleetStack stack) {
        observations.console().accept(plan(caller, stack));
        if (caller.arn().contains(":assumed-role/") && System.getProperty("rollcall.aws.role") == null) {
            observations
                    .console()
                    .accept(
                            "Warning: these credentials are temporary, so the rows of PermissionContractTest will not be"
                                    + " measured. To include them, name a role that you can assume with -Drollcall.aws.role=ARN.");
        }
    }

    /** The library's error for a missing region recommends options that only the tools have. */
    private void requireRegion() {
        try {
            observations.note("region " + run.clients().region());
        } catch (RollcallException e) {
            if (configuration().region().isPresent()) {
                throw e;
            }
            throw new RollcallException(ExitCode.CONFIG, "no region is configured; set AWS_REGION", e);
        }
    }

    private AwsConfiguration configuration() {
        return new AwsConfiguration(new AwsEnvironment(run.environment), BotoFiles.NONE);
    }

    private String heading() {
        boolean isAws = configuration().customEndpoints().isEmpty();
        return "Rollcall's assumptions on %s (commit %s, region %s, %s)"
                .formatted(
                        isAws ? "AWS" : "a stand-in or another custom endpoint",
                        commit,
                        run.clients().region(),
                        run.tagValue);
    }

    private int exitCodeOf(BooleanSupplier work) {
        int code;
        try {
            requireRegion();
            code = work.getAsBoolean() ? ExitCode.OK : FAILED;
        } catch (RuntimeException e) {
            observations.note(e);
            observations.progress("error: " + Observations.message(e));
            table.put("The run finishes.", Result.notMeasured(Observations.message(e)));
            code = e instanceof RollcallException known ? known.exit() : FAILED;
        }
        return end() ? code : FAILED;
    }

    /** Deletes the stack and prints the table, unless that has been done. Any thread may call it. Returns false if the stack remains. */
    synchronized boolean end() {
        // After Ctrl-C, a measurement can still be running. What it sees of the removal must not reach the table.
        Optional<String> markdown = pendingHeading.map(table::markdown);
        pendingHeading = Optional.empty();
        isEnding = true;
        markdown.ifPresent(text -> observations.note("results\n" + text));
        try {
            run.close();
            markdown.ifPresent(output);
            return true;
        } catch (IllegalStateException e) {
            markdown.ifPresent(output);
            observations.progress("error: the stack may still cost money; delete it with: "
                    + new FleetStack(run, observations).deleteCommand());
            return false;
        }
    }

    /**
     * The estimate uses the hourly prices of us-east-1. Four instances at $0.0104 and 32 GB of gp3 at $0.08 per month run for 75 minutes.
     * The load balancer at $0.0225, at most one capacity unit at $0.008 and two addresses at $0.005 count for 2 hours. The sum is $0.14.
     */
    private String plan(GetCallerIdentityResponse caller, FleetStack stack) {
        return """
                Account:  %s (%s)
                Region:   %s
                Creates:  the stack %s in the default VPC: a public Application Load Balancer,
                          4 t3.micro instances (8 vCPUs) with an Auto Scaling group and a launch template,
                          a target group, 3 security groups, an IAM role and 2 schedules;
                          for the contract tests: 2 target groups, a private hosted zone, a launch template,
                          an empty Auto Scaling group and a bucket
                Time:     about 75 minutes; this machine must stay awake, and the credentials must stay valid
                Cost:     about $0.15 at the prices of us-east-1
                Removal:  at the end, also after Ctrl-C; expired resources of earlier runs are removed first
                          If this process is killed, the stack's charges end after 2 hours. To delete it, run:
                          %s
                """.formatted(caller.account(), caller.arn(), run.clients().region(), run.name, stack.deleteCommand());
    }
}
