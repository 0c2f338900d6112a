package io.github.rollcall.aws.internal;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.Ec2Query;
import io.github.rollcall.check.internal.Checklist;
import io.github.rollcall.check.internal.Fact;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.tool.RollcallException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Tests a permission of EC2 with the {@code DryRun} parameter. Elastic Load Balancing lists such permissions as prerequisites.
 */
@NullMarked
public final class Ec2DryRun {
    private static final Checklist.Summary SUMMARY = new Checklist.Summary("EC2 prerequisites", Ec2DryRun::summarize);

    private Ec2DryRun() {}

    /** Adds the test of an action to the one row for all of them. */
    public static void add(Checklist list, Fact<AwsClients> aws, Optional<String> region, String operation) {
        String name = "ec2:" + operation + region.map(where -> " in " + where).orElse("");
        list.addPart(
                SUMMARY,
                name,
                aws,
                clients -> list.optionally(() -> probe(clients, region.orElseGet(clients::region), operation)));
    }

    /** AWS's own managed policies register targets without these actions, so a denial is only a warning. */
    private static Finding summarize(Map<String, Finding> actions) {
        List<String> denied = actions.entrySet().stream()
                .filter(action -> action.getValue().result() == Finding.Result.WARNING)
                .map(Map.Entry::getKey)
                .toList();
        if (!denied.isEmpty()) {
            return Finding.warning(
                    "denied: " + String.join(", ", denied)
                            + "; AWS lists them as prerequisites, but load balancers usually work without them",
                    "allow these actions only if a load balancer refuses a request");
        }
        return actions.values().stream()
                .filter(finding -> finding.result() != Finding.Result.OK)
                .findFirst()
                .orElseGet(() -> Finding.ok("allowed: " + String.join(", ", actions.keySet())));
    }

    /**
     * Tests one action. If EC2 is unreachable, the result is "not checked", because load balancers work without it.
     *
     * @param operation an operation without required parameters, such as {@code DescribeVpcs}
     */
    public static Finding probe(AwsClients aws, String region, String operation) {
        Permission permission = Permission.of("ec2:" + operation);
        try {
            var _ = SingleAttempt.of(() -> Ec2Query.of(aws, region).call(operation, Map.of("DryRun", "true")));
            // An emulator may ignore DryRun and return the result, which shows the permission too.
            return permission.allowed();
        } catch (RollcallException e) {
            String code = AwsErrors.code(e);
            return switch (code) {
                case "DryRunOperation" -> permission.allowed();
                case "UnauthorizedOperation", "AccessDenied" ->
                    Finding.warning(
                            permission.action() + " is denied on *", "allow it if a load balancer refuses a request");
                case "" -> Finding.notChecked("the dry run of " + permission.action() + " failed: " + e.problem());
                default -> Finding.notChecked("the dry run of " + permission.action() + " returned " + code);
            };
        }
    }
}
