package io.github.rollcall.loadbalancer.internal;

import io.github.rollcall.check.internal.Checklist;
import io.github.rollcall.check.internal.Fact;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.ec2.InstanceMetadataClient;
import io.github.rollcall.loadbalancer.LoadBalancer;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.tool.ExitCode;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** Adds the rows for one load balancer or target group. Each tool calls the methods for what it needs. */
@NullMarked
public final class TargetCheck {
    /** The operations of EC2 that Elastic Load Balancing requires from a caller who reads health, lists, or registers. */
    record Ec2Needs(List<String> health, List<String> listing, List<String> registration) {}

    private record Pair<T>(ProbedTarget target, T other) {}

    private final Checklist list;
    private final String label;
    private final Fact<ProbedTarget> target;
    private final Ec2Needs needs;
    private final Consumer<List<String>> requireEc2;

    TargetCheck(
            Checklist list,
            String label,
            Fact<ProbedTarget> target,
            Ec2Needs needs,
            Consumer<List<String>> requireEc2) {
        this.list = list;
        this.label = label;
        this.target = target;
        this.needs = needs;
        this.requireEc2 = requireEc2;
    }

    /** Returns the client, for the tool's own checks. */
    public Fact<LoadBalancer> client() {
        return target.map(ProbedTarget::client);
    }

    /** Reads the health of all members, and returns it. */
    public Fact<List<MemberHealth>> members() {
        Fact<List<MemberHealth>> members = list.find(
                label + " health",
                target,
                found -> found.health().call(() -> found.client().health()),
                TargetCheck::countInService);
        requireEc2.accept(needs.health());
        return members;
    }

    /** Returns the finding that says how many of the members are in service. */
    public static Finding countInService(List<MemberHealth> members) {
        long inService = members.stream()
                .filter(member -> member.state() == MemberHealth.State.IN_SERVICE)
                .count();
        return Finding.ok("members in service: " + inService + " of " + members.size());
    }

    /** Reads the health of one instance, which need not be registered. */
    public TargetCheck health(Fact<InstanceIdentity> instance) {
        list.add(label + " health", target.and(instance, Pair::new), pair -> {
            LoadBalancer client = pair.target().client();
            Member member = client.member(pair.other());
            MemberHealth health = pair.target().health().call(() -> client.health(member));
            return Finding.ok(
                    "can be read; " + member.id() + " is " + health.state().words());
        });
        requireEc2.accept(needs.health());
        return this;
    }

    /**
     * Checks that a new member can be registered, and that a listener forwards to it. The listener's row is "not checked" if the
     * policy does not allow describing the load balancer.
     */
    public TargetCheck listener() {
        protocol();
        addOptional("listener", PlacementChecks::listener);
        return this;
    }

    /** Does the same as {@link #listener} for a tool that must describe the load balancer. A missing listener is only a warning. */
    public TargetCheck description() {
        protocol();
        list.add(
                label + " listener",
                target,
                found -> PlacementChecks.listener(found).orWarning("they can still be registered"));
        requireEc2.accept(needs.listing());
        return this;
    }

    /**
     * Checks that it is in this instance's VPC and has this instance's zone.
     *
     * @param metadata empty if the member is not this host
     */
    public TargetCheck placement(Optional<InstanceMetadataClient> metadata) {
        Finding elsewhere = Finding.notChecked("the member is named explicitly, so it may not be this host");
        addOptional(
                "VPC",
                found -> metadata.map(own -> PlacementChecks.vpc(found, own)).orElse(elsewhere));
        addOptional(
                "zone",
                found -> metadata.map(own -> PlacementChecks.zone(found, own)).orElse(elsewhere));
        return this;
    }

    /** Tests the permissions to register and to deregister. */
    public TargetCheck writes() {
        // A denial must not make the registration's row "not checked", so the finding itself is the fact.
        Fact<Optional<Finding>> deregistration = list.find(
                        label + " deregister", target, WriteProbes::deregister, finding -> finding)
                .optional();
        list.add(
                label + " register",
                target.and(deregistration, Pair::new),
                pair -> WriteProbes.register(
                        pair.target(), pair.other().orElseGet(() -> Finding.notChecked("it failed"))));
        requireEc2.accept(needs.registration());
        return this;
    }

    /** Tests only the permission to register. */
    public TargetCheck registration() {
        list.add(label + " register", target, found -> WriteProbes.register(found, WriteProbes.deregister(found)));
        requireEc2.accept(needs.registration());
        return this;
    }

    /** Tests only the permission to deregister. */
    public TargetCheck deregistration() {
        list.add(label + " deregister", target, WriteProbes::deregister);
        return this;
    }

    /** Checks that the deregistration delay fits. The row is "not checked" if the policy does not allow reading the delay. */
    public TargetCheck drain(DrainLimits limits) {
        addOptional(
                "drain",
                found -> found.attributes()
                        .call(found.client()::drainTime)
                        .map(limits::compare)
                        .map(finding -> found.drainsInFull()
                                ? finding
                                : finding.orWarning("a stop fails if connections stay open"))
                        .orElseGet(() -> Finding.notChecked("AWS reports no deregistration delay")));
        return this;
    }

    /** Adds the row about the attachment to an Auto Scaling group. The row is "not checked" if Auto Scaling cannot be read. */
    public TargetCheck attachment(Fact<AttachmentCheck> check) {
        list.addOptional(
                label + " attachment",
                target.and(check, Pair::new),
                pair -> pair.other().of(pair.target().identifier()));
        return this;
    }

    /** Adds a row only if no member can be registered. A tool that only reads or deregisters works with every protocol. */
    private void protocol() {
        String name = label + " protocol";
        list.group(
                name,
                client().optional(),
                (rows, found) -> found.flatMap(QuicGroups::problem)
                        .ifPresent(problem ->
                                rows.report(name, Finding.failed(ExitCode.CONFIG, problem, QuicGroups.REMEDY))));
    }

    /** The tool works without the requests of such a check, so their failure does not fail the check. */
    private void addOptional(String aspect, Function<ProbedTarget, Finding> check) {
        list.addOptional(label + " " + aspect, target, check);
    }
}
