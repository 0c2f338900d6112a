package io.github.rollcall.loadbalancer.internal.cordon;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.internal.Permission;
import io.github.rollcall.check.internal.Checklist;
import io.github.rollcall.check.internal.Fact;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.tool.RollcallException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Adds the row {@code cordons} to {@code --check}. A tool works without the read, so a failure is a warning. Several calls give one row,
 * and the row {@code EC2 prerequisites} then omits the same action.
 */
@NullMarked
public final class CordonCheck {
    private static final String ROW = "cordons";
    private static final Permission READ = Permission.of("ec2:DescribeInstances");
    private static final Checklist.Summary SUMMARY = new Checklist.Summary(ROW, CordonCheck::firstProblem);

    private CordonCheck() {}

    /**
     * Reads the cordons of a region.
     *
     * @param region empty for the configured region
     */
    public static void ofRegion(Checklist list, Fact<AwsClients> aws, Optional<String> region) {
        add(list, ROW + region.map(name -> " in " + name).orElse(""), aws.map(clients -> () -> {
            var _ = new CordonReader(clients, region.orElseGet(clients::region)).ofRegion();
            return Finding.ok("can be read");
        }));
    }

    /** Reads the cordons of one instance, and names those that are in force. */
    public static void ofInstance(Checklist list, Fact<AwsClients> aws, Fact<InstanceIdentity> instance) {
        add(
                list,
                ROW,
                aws.and(
                        instance,
                        (clients, own) -> () -> describe(
                                own.id(), CordonReader.near(clients, own).ofInstance(own.id()))));
    }

    private static void add(Checklist list, String name, Fact<Supplier<Finding>> read) {
        list.omitParts(READ.action());
        list.addPart(SUMMARY, name, read, request -> {
            try {
                return list.attempt(() -> READ.call(request));
            } catch (RollcallException e) {
                return AwsErrors.isDenied(e)
                        ? Finding.failed(e).orWarning("cordons are ignored")
                        : Finding.warning(
                                READ.action() + " failed: " + e.problem() + "; new cordons are ignored",
                                "check that this host can reach EC2's API");
            }
        });
    }

    private static Finding describe(String id, Optional<InstanceCordons> instance) {
        if (instance.isEmpty()) {
            return Finding.notChecked("EC2 has no instance " + id + " in this account and region");
        }
        List<Cordon> inForce = instance.get().cordons().stream()
                .filter(cordon -> cordon.state() != Cordon.State.RETURNING)
                .toList();
        return inForce.isEmpty()
                ? Finding.ok("can be read; " + id + " is not cordoned")
                : Finding.warning(
                        id + " is " + inForce.stream().map(Cordon::describe).collect(Collectors.joining("; ")),
                        "if its owner has finished, run: rollcall put-back " + id);
    }

    private static Finding firstProblem(Map<String, Finding> reads) {
        return reads.values().stream()
                .filter(finding -> finding.result() != Finding.Result.OK)
                .findFirst()
                .orElseGet(() -> reads.values().iterator().next());
    }
}
