package io.github.rollcall.containers.deploy;

import io.github.rollcall.aws.internal.credentials.AwsEnvironment;
import io.github.rollcall.containers.discovery.Announcement;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.membership.internal.MemberReading;
import io.github.rollcall.membership.internal.MemberSource;
import io.github.rollcall.tool.RollcallException;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The states that AWS has reported for some members. The members of an unverified target are left out.
 *
 * @param cordons has the members that a cordon keeps out of a target in which none of these members is registered
 */
@NullMarked
record MemberStates(Map<Announcement, MemberReading> readings, Map<Announcement, Cordon> cordons) {
    /** Reads each load balancer once. A deployment on a host that serves reads no cordon. */
    static MemberStates read(MemberSource aws, Stream<Announcement> members) {
        Map<Announcement, MemberReading> readings = new HashMap<>();
        Map<Announcement, Cordon> cordons = new HashMap<>();
        members.distinct()
                .collect(Collectors.groupingBy(one -> one.member().balancer(), LinkedHashMap::new, Collectors.toList()))
                .forEach((balancer, group) -> {
                    List<Member> wanted =
                            group.stream().map(one -> one.member().member()).toList();
                    Iterator<MemberReading> results =
                            MemberReading.of(aws, balancer, wanted).iterator();
                    group.forEach(one -> readings.put(one, results.next()));
                    if (group.stream().map(readings::get).allMatch(MemberStates::isOut)) {
                        group.forEach(one -> aws.cordon(one.member()).ifPresent(cordon -> cordons.put(one, cordon)));
                    }
                });
        return new MemberStates(readings, cordons);
    }

    private static boolean isOut(@Nullable MemberReading reading) {
        return reading instanceof MemberReading.Known known
                && List.of(State.ABSENT, State.DRAINING).contains(known.health().state());
    }

    boolean isCordoned(Announcement member) {
        return cordons.containsKey(member);
    }

    boolean covers(Announcement member) {
        return readings.containsKey(member);
    }

    /** Returns true if the member has one of these states. After a failed request, its state is unknown. */
    boolean is(Announcement member, State... states) {
        State state = readings.get(member) instanceof MemberReading.Known known
                ? known.health().state()
                : State.UNKNOWN;
        return covers(member) && List.of(states).contains(state);
    }

    Optional<RollcallException> failure(Announcement member) {
        return readings.get(member) instanceof MemberReading.Unknown unknown
                ? Optional.of(unknown.failure())
                : Optional.empty();
    }

    boolean wasRead(Announcement member) {
        return readings.get(member) instanceof MemberReading.Known;
    }

    boolean isMissing(Announcement member) {
        return readings.get(member) instanceof MemberReading.Unknown unknown && unknown.isMissing();
    }

    /** Returns the target and AWS's response in one phrase. */
    String describe(Announcement member) {
        return member.balancerName() + ": "
                + (readings.get(member) instanceof MemberReading.Known known
                        ? member.member().member() + " is " + known.health().word()
                                + (known.health().description().isEmpty()
                                        ? ""
                                        : " (" + known.health().description() + ")")
                        : explain(failure(member).orElseThrow()));
    }

    /** Compose also has an option {@code --profile}, with another meaning. */
    private static String explain(RollcallException failure) {
        boolean isAboutProfile = failure.problem().contains(AwsEnvironment.PROFILE_OPTION + " is ");
        return failure.getMessage()
                + (isAboutProfile
                        ? "; --profile selects an AWS profile, so set COMPOSE_PROFILES for a profile of Compose"
                        : "");
    }
}
