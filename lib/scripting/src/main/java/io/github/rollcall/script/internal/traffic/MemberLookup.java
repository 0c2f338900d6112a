package io.github.rollcall.script.internal.traffic;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.script.Registration;
import io.github.rollcall.script.internal.traffic.ChangedMember.Origin;
import io.github.rollcall.script.internal.traffic.Deregistration.Intent;
import io.github.rollcall.script.internal.traffic.Deregistration.Owner;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Turns the list that a script passes into the members of a change, and decides by the records who took each of them out. */
@NullMarked
record MemberLookup(Balancers balancers, DeregistrationRecords records) {
    enum Call {
        TAKE_OUT,
        PUT_BACK,
        WHILE_OUT,
        /** {@code takeOut(instance)}. */
        HOLD;

        Intent intent() {
            return switch (this) {
                case TAKE_OUT -> Intent.INDEFINITE;
                case PUT_BACK, WHILE_OUT -> Intent.TEMPORARY;
                case HOLD -> Intent.HELD;
            };
        }

        /** A roll must not take over a member that {@code takeOut(instance)} holds, because it would put that member back. */
        boolean mayTakeOver(Deregistration record) {
            return !record.isHeld() || this == HOLD || this == PUT_BACK;
        }
    }

    /** Looks up the load balancers. A lookup that fails is left to {@code traffic}, and its members are omitted. */
    List<ChangedMember> targets(List<Registration> members, List<Deregistration> leftOut, Call call, Traffic traffic) {
        Set<String> given = members.stream().map(Registration::balancer).collect(Collectors.toSet());
        List<String> names = Stream.concat(
                        members.stream().map(Registration::balancer),
                        leftOut.stream().map(Deregistration::balancer))
                .distinct()
                .toList();
        Map<String, Place> places = new HashMap<>();
        traffic.forEach(names, name -> name + " cannot be looked up", name -> {
            try {
                places.put(name, balancers.named(name));
            } catch (RollcallException e) {
                if (given.contains(name) || !AwsErrors.isNotFound(e)) {
                    throw e;
                }
                Log.of(name).warn("no longer exists, so the member that was left out of it is ignored");
            }
        });
        Map<String, ChangedMember> targets = new LinkedHashMap<>();
        Optional<SearchResult> search = members instanceof SearchResult found ? Optional.of(found) : Optional.empty();
        for (Registration member : members) {
            Place place = places.get(member.balancer());
            if (place != null) {
                ChangedMember target = target(place, member, search, call);
                targets.putIfAbsent(target.deregistration().key(), target);
            }
        }
        for (Deregistration record : leftOut) {
            Place place = places.get(record.balancer());
            // A target group with another ARN has been replaced, or belongs to another account.
            if (place != null && place.key().equals(record.place())) {
                targets.putIfAbsent(record.key(), leftOut(place, record, call));
            }
        }
        return List.copyOf(targets.values());
    }

    /** The record may have been deleted since the search, or replaced by that of a {@code takeOut}. */
    private ChangedMember leftOut(Place place, Deregistration found, Call call) {
        Optional<Deregistration> current = records.find(found.key())
                .filter(call::mayTakeOver)
                .filter(record -> call != Call.WHILE_OUT || records.isUnfinished(record));
        if (call == Call.PUT_BACK && current.isPresent() && !isOfThisAccount(current.get())) {
            // AWS rejects the instance of another account, and the record then stays unchanged.
            return new ChangedMember(place, current.get().with(call.intent()), Origin.NAMED);
        }
        return new ChangedMember(
                place,
                current.orElse(found).with(call.intent()),
                current.isPresent() ? Origin.LEFT_OUT : Origin.LEAVING);
    }

    private ChangedMember target(Place place, Registration given, Optional<SearchResult> search, Call call) {
        Member member = place.member(given.id(), given.port());
        String key = Deregistration.key(place.key(), member);
        Optional<Deregistration> recorded =
                records.find(key).filter(call::mayTakeOver).filter(record -> mayContinue(record, given, call));
        Deregistration record = new Deregistration(
                place.name(),
                place.key(),
                member,
                search.map(SearchResult::owner)
                        .or(() -> recorded.map(Deregistration::owner))
                        .orElseGet(() -> new Owner(member.id(), "")),
                call.intent(),
                given.isHealthy() || recorded.filter(Deregistration::wasHealthy).isPresent(),
                recorded.filter(Deregistration::isDrained).isPresent(),
                recorded.filter(Deregistration::isReturning).isPresent(),
                recorded.map(Deregistration::since).orElse(Instant.EPOCH),
                "",
                recorded.map(Deregistration::job).orElse(""),
                "");
        return new ChangedMember(place, record, origin(given, key, recorded, search, call));
    }

    /** A roll must not undo the {@code takeOut} of another script, such as drain-node. */
    private boolean mayContinue(Deregistration record, Registration given, Call call) {
        return switch (call) {
            case PUT_BACK -> !isNamed(given) || isOfThisAccount(record);
            case TAKE_OUT -> records.isUnfinished(record) || ChangedMember.isOut(given.state()) || isNamed(given);
            case WHILE_OUT, HOLD ->
                record.isTemporary() || (records.isUnfinished(record) && given.state() != State.DRAINING);
        };
    }

    /** The record was found by its key, which contains the account only for a target group. */
    private boolean isOfThisAccount(Deregistration record) {
        return !AccountCheck.isClassic(record) || records.accountOf(record) == AccountRule.Verdict.OURS;
    }

    private Origin origin(
            Registration given,
            String key,
            Optional<Deregistration> recorded,
            Optional<SearchResult> search,
            Call call) {
        boolean isOut = ChangedMember.isOut(given.state());
        if (call == Call.PUT_BACK
                && records.wasNotTakenOut(key)
                && !isNamed(given)
                && search.filter(found -> isWantedBack(given, recorded, found)).isEmpty()) {
            return Origin.LEAVING;
        }
        if (recorded.isPresent()) {
            return isOut ? Origin.LEFT_OUT : Origin.RECORDED;
        }
        if (isNamed(given)) {
            return Origin.NAMED;
        }
        boolean isLeaving = call == Call.PUT_BACK ? given.state() == State.DRAINING : isOut;
        return isLeaving ? Origin.LEAVING : Origin.UNRECORDED;
    }

    /**
     * Returns true if {@code putBack} registers a member of a search that somebody else has deregistered. That is usually the
     * instance's own stop script. If another script has recorded the member, that script decides when it returns.
     */
    private static boolean isWantedBack(Registration given, Optional<Deregistration> recorded, SearchResult search) {
        return given.isHealthy()
                && recorded.stream().allMatch(record -> DeregistrationRecords.isSuperseded(record, search.time()));
    }

    /** Returns true for a result of {@code Registration.of}. A member that AWS has listed always has a reason. */
    private static boolean isNamed(Registration given) {
        return given.isHealthy() && given.reason().isEmpty();
    }
}
