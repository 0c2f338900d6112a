package io.github.rollcall.loadbalancer.internal;

import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.ec2.InstanceMetadataClient;
import io.github.rollcall.ec2.InstanceVpc;
import io.github.rollcall.tool.ExitCode;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/** Checks that a load balancer can send traffic to this instance. */
@NullMarked
final class PlacementChecks {
    private PlacementChecks() {}

    static Finding listener(ProbedTarget target) {
        return target.hasListener()
                ? Finding.ok("a listener forwards to it")
                : Finding.failed(
                        ExitCode.CONFIG,
                        "no listener forwards to it, so its members get no traffic and never become healthy",
                        "check the name, and the listeners and rules of the load balancer");
    }

    static Finding vpc(ProbedTarget target, InstanceMetadataClient metadata) {
        Optional<String> theirs = target.vpc();
        Optional<String> own = InstanceVpc.read(metadata);
        if (own.isEmpty() || theirs.isEmpty()) {
            return Finding.notChecked((own.isEmpty() ? "the metadata service" : "AWS") + " reports no VPC");
        }
        if (own.equals(theirs)) {
            return Finding.ok("this instance is in " + own.get() + " too");
        }
        String detail = "it is in " + theirs.get() + ", and this instance is in " + own.get();
        return target.hasAddresses()
                ? Finding.warning(detail, "make sure that the VPCs are connected")
                : Finding.failed(ExitCode.CONFIG, detail, "use a load balancer or target group in " + own.get());
    }

    static Finding zone(ProbedTarget target, InstanceMetadataClient metadata) {
        Optional<String> region = metadata.readWithRetries("placement/region");
        if (!target.hasAddresses() && region.isPresent() && !region.get().equals(target.region())) {
            return Finding.failed(
                    ExitCode.CONFIG,
                    "it is in " + target.region() + ", and this instance is in " + region.get(),
                    "use a load balancer or target group in " + region.get());
        }
        Set<String> enabled = target.zones();
        Optional<String> own = metadata.readWithRetries("placement/availability-zone");
        if (own.isEmpty() || enabled.isEmpty()) {
            return Finding.notChecked(
                    (own.isEmpty() ? "the metadata service" : "AWS") + " reports no Availability Zone");
        }
        if (enabled.contains(own.get())) {
            return Finding.ok(own.get() + " is enabled");
        }
        if (target.hasAddresses()
                && InstanceVpc.read(metadata)
                        .filter(vpc -> !target.vpc().equals(Optional.of(vpc)))
                        .isPresent()) {
            return Finding.notChecked("an address outside the VPC receives traffic from all zones");
        }
        return Finding.failed(
                ExitCode.CONFIG,
                "this instance is in " + own.get() + ", but the load balancer has only "
                        + String.join(", ", new TreeSet<>(enabled)),
                "compare the subnets of the instance and of the load balancer");
    }
}
