package io.github.rollcall.aws.internal;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.check.internal.Checklist;
import io.github.rollcall.check.internal.Fact;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.http.SdkHttpResponse;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.model.GetCallerIdentityResponse;

/** Checks the region, the credentials, the identity and the clock. */
@NullMarked
public final class AwsChecks {
    private static final String IDENTITY = "AWS identity";

    private AwsChecks() {}

    /** Adds the rows that every tool with AWS calls has, and returns the clients once they have a region and credentials. */
    public static Fact<AwsClients> account(Checklist list, AwsClients aws) {
        return accountOf(list, aws, Fact.of(Optional.empty()), ClockCheck.DEFAULT);
    }

    /** Adds the same rows for a tool that acts for an instance, and compares the region with that instance's region. */
    public static Fact<AwsClients> accountFor(Checklist list, AwsClients aws, Fact<InstanceIdentity> instance) {
        return accountFor(list, aws, instance, ClockCheck.DEFAULT);
    }

    /** Adds those rows with the given check of the clock. */
    public static Fact<AwsClients> accountFor(
            Checklist list, AwsClients aws, Fact<InstanceIdentity> instance, ClockCheck clock) {
        return accountOf(list, aws, instance.optional(), clock);
    }

    private static Fact<AwsClients> accountOf(
            Checklist list, AwsClients aws, Fact<Optional<InstanceIdentity>> instance, ClockCheck clock) {
        record Regions(String used, Optional<String> ofInstance) {}
        Fact<Regions> regions = list.find(
                "AWS region",
                instance,
                known -> new Regions(
                        aws.region(), known.map(InstanceIdentity::region).filter(name -> !name.isBlank())),
                found -> region(found.used(), aws.regionOrigin(), found.ofInstance()));
        return account(list, aws, regions.map(Regions::used), clock);
    }

    private static Finding region(String used, String origin, Optional<String> ofInstance) {
        String detail = used + ", from " + origin;
        return ofInstance
                .filter(own -> !own.equals(used))
                .map(own -> Finding.warning(
                        detail + ", but this instance is in " + own,
                        "if that is not intended, change " + origin + " to " + own))
                .orElseGet(() -> Finding.ok(detail));
    }

    /** Adds the same rows without the region, for a tool that takes its regions from elsewhere, such as keys or ARNs. */
    public static Fact<AwsClients> account(Checklist list, AwsClients aws, Fact<String> region) {
        return account(list, aws, region, ClockCheck.DEFAULT);
    }

    /** Adds those rows with the given check of the clock. */
    public static Fact<AwsClients> account(Checklist list, AwsClients aws, Fact<String> region, ClockCheck clock) {
        // The call to STS comes first, because it can make the clients replace a revoked key from a boto file.
        Fact<Caller> caller = list.find(
                "AWS credentials",
                region,
                name -> {
                    var _ = aws.credentials(name);
                    return caller(list, aws, name, clock);
                },
                found -> credentials(aws));
        Fact<Caller> accepted = list.find(IDENTITY, caller, found -> found, Caller::identity);
        list.add("clock", caller, Caller::clock);
        return Fact.of(aws).after(accepted);
    }

    private static Finding credentials(AwsClients aws) {
        String detail = "obtained from " + aws.credentialsOrigin();
        List<String> warnings = aws.configurationWarnings();
        return warnings.isEmpty()
                ? Finding.ok(detail)
                : Finding.warning(detail + ", which may not be intended", String.join("; ", warnings));
    }

    private record Caller(Finding identity, Finding clock) {}

    /** {@code GetCallerIdentity} needs no permission. */
    private static Caller caller(Checklist list, AwsClients aws, String region, ClockCheck clock) {
        StsClient sts;
        try {
            sts = aws.client(StsClient.builder(), region);
        } catch (RollcallException e) {
            // The credentials were obtained, so the run does not use this setting of STS.
            Finding unknown = Finding.failed(e).orNotChecked();
            return new Caller(unknown, unknown);
        }
        Instant sent = Instant.now();
        try {
            GetCallerIdentityResponse response = list.attempt(() -> AwsErrors.translate(sts::getCallerIdentity));
            return new Caller(
                    response.arn() == null
                            ? Finding.notChecked("the response of STS names no identity")
                            : Finding.ok(response.arn()),
                    compare(clock, Optional.of(response.sdkHttpResponse()), sent));
        } catch (RollcallException e) {
            Optional<SdkHttpResponse> response = e.getCause() instanceof AwsServiceException refusal
                            && !AwsErrors.code(e).isEmpty()
                    ? Optional.ofNullable(refusal.awsErrorDetails().sdkHttpResponse())
                    : Optional.empty();
            // The tool itself needs STS only to assume a role, and a private subnet may have no route to it.
            boolean isRejected = e.exit() == ExitCode.REFUSED
                    && !AwsErrors.isDenied(e)
                    && !AwsErrors.code(e).isEmpty();
            Finding identity = isRejected || (AwsErrors.code(e).isEmpty() && !e.isTransient())
                    ? Finding.failed(e)
                    : Finding.notChecked(
                            "sts:GetCallerIdentity failed: " + e.problem(), "allow this host to reach STS");
            return new Caller(identity, compare(clock, response, sent));
        }
    }

    private static Finding compare(ClockCheck clock, Optional<SdkHttpResponse> response, Instant sent) {
        return clock.compare(response.flatMap(http -> http.firstMatchingHeader("Date")), sent, Instant.now());
    }
}
