package io.github.rollcall.maintenance.roll;

import io.github.rollcall.aws.internal.AutoScalingReader;
import io.github.rollcall.maintenance.turn.RegionSnapshot;
import io.github.rollcall.maintenance.turn.Setback;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import org.jspecify.annotations.NullMarked;

/**
 * Everything that one round of a roll has read.
 *
 * @param instances the ID of the instance or stand-in of each host that the roll has ever seen, by the ID or address of the host
 * @param memberships the last known state of the instances in their Auto Scaling groups
 * @param jobs the runs of clustercron by instance
 * @param isComplete false until the region has been searched, or if a host is in a load balancer that this round has not read
 * @param setback the worst failure of this round
 */
@NullMarked
record FleetView(
        RegionSnapshot region,
        SortedMap<String, String> instances,
        Map<String, AutoScalingReader.Membership> memberships,
        Map<String, List<RollWork.JobRun>> jobs,
        boolean isComplete,
        Optional<Setback> setback) {}
