package io.github.rollcall.harness.aws;

import io.github.rollcall.harness.aws.AcceptanceTable.Result;
import io.github.rollcall.loadbalancer.internal.cordon.CordonTags;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.Filter;
import software.amazon.awssdk.services.ec2.model.Tag;

/** Measures row 9. Each cycle creates a tag and deletes it, and reads it by instance ID and by key, as the tools read a cordon. */
@NullMarked
final class TagLagTrial {
    private static final Tag TAG =
            Tag.builder().key(CordonTags.PREFIX + "lag-test").value("1").build();
    private static final int CYCLES = 3;
    private static final Duration WINDOW = Duration.ofSeconds(30);
    private static final Duration READ_INTERVAL = Duration.ofMillis(500);

    private final MeasuredFleet fleet;
    private final Ec2Client ec2;
    private final List<Duration> lastStaleReads = new ArrayList<>();
    private boolean hasGap;

    TagLagTrial(MeasuredFleet fleet) {
        this.fleet = fleet;
        ec2 = fleet.access.ec2();
    }

    Result measure(String id) {
        Filter byId = Filter.builder().name("instance-id").values(id).build();
        Filter byKey =
                Filter.builder().name("tag-key").values(CordonTags.PREFIX + "*").build();
        for (int cycle = 0; cycle < CYCLES; cycle++) {
            ec2.createTags(r -> r.resources(id).tags(TAG));
            fleet.observations.note("tagged " + id);
            observe(() -> showsTag(id, byId) && showsTag(id, byKey));
            ec2.deleteTags(r -> r.resources(id).tags(TAG));
            fleet.observations.note("deleted the tag of " + id);
            observe(() -> !showsTag(id, byId) && !showsTag(id, byKey));
        }
        return DeregistrationCycles.atMost(MeasuredFleet.LAG, "last stale read", lastStaleReads)
                .provided(!hasGap, "the reads had a gap that could hide a stale one");
    }

    /** Reads for the whole window, because a stale read can follow a current one. */
    private void observe(BooleanSupplier isCurrent) {
        long start = fleet.timeline.nanoTime();
        Duration lastStale = Duration.ZERO;
        while (!fleet.hasPassed(WINDOW, start)) {
            Duration sent = fleet.timeline.since(start);
            if (!isCurrent.getAsBoolean()) {
                lastStale = sent;
            }
            fleet.sleep(READ_INTERVAL);
            hasGap |= fleet.timeline.since(start).minus(sent).compareTo(DeregistrationCycles.LONGEST_GAP) > 0;
        }
        lastStaleReads.add(lastStale);
    }

    private boolean showsTag(String id, Filter filter) {
        boolean isShown = ec2.describeInstances(r -> r.filters(filter)).reservations().stream()
                .flatMap(reservation -> reservation.instances().stream())
                .anyMatch(instance ->
                        instance.instanceId().equals(id) && instance.tags().contains(TAG));
        fleet.observations.note("the tag is " + (isShown ? "shown" : "not shown") + " by " + filter.name());
        return isShown;
    }
}
