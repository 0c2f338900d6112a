package io.github.rollcall.command.change;

import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.script.Registration;
import io.github.rollcall.script.internal.members.MemberLists.Entry;
import io.github.rollcall.script.internal.members.MemberLists.Standing;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The members of a rolled fleet at one moment. Those that a failed run has left out come first. It only decides. */
@NullMarked
record RollListing(List<Entry> entries) {
    private static boolean isKeptOut(Entry entry) {
        return entry.standing() == Standing.CORDONED || entry.standing() == Standing.LEFT_OUT;
    }

    private static boolean getsATurn(Entry entry) {
        return entry.standing() == Standing.RESUMABLE
                || (!isKeptOut(entry) && entry.member().state() != State.DRAINING);
    }

    private static Set<String> ids(Stream<Entry> entries) {
        return entries.map(entry -> entry.member().id()).collect(Collectors.toCollection(LinkedHashSet::new));
    }

    Set<String> ids() {
        return ids(entries.stream());
    }

    /** Returns the hosts that are registered or were left out, without those that somebody keeps out. */
    Set<String> ready() {
        return ids(entries.stream().filter(RollListing::getsATurn));
    }

    /** Returns the members of a host that leave during its turn. */
    Stream<Registration> ports(String id) {
        return entries.stream()
                .filter(entry -> !isKeptOut(entry))
                .map(Entry::member)
                .filter(member -> member.id().equals(id));
    }

    Optional<String> next(Set<String> pending) {
        return pending.stream().filter(ready()::contains).findFirst();
    }

    boolean isOnlyHostInService(String id) {
        return ids(entries.stream().filter(entry -> entry.member().isHealthy() && !isKeptOut(entry)))
                .equals(Set.of(id));
    }

    /** Returns true if waiting for another host would last as long as a cordon. */
    boolean areAllOthersKeptOut(String id) {
        return !keptOut().isEmpty()
                && entries.stream()
                        .allMatch(
                                entry -> isKeptOut(entry) || entry.member().id().equals(id));
    }

    /** Describes the members that somebody keeps out, each with a leading semicolon. */
    String keptOut() {
        return entries.stream()
                .filter(RollListing::isKeptOut)
                .limit(5)
                .map(entry -> "; " + entry.member())
                .collect(Collectors.joining());
    }

    /** Returns why a host gets no turn. */
    String whySkipped(String id) {
        return entries.stream()
                .filter(entry -> entry.member().id().equals(id) && isKeptOut(entry))
                .map(entry -> "skipped, because it is out (" + entry.member().reason() + ")")
                .findFirst()
                .orElse("skipped, because it was deregistered during the roll");
    }

    /** Returns why a roll must not start. */
    Optional<RollcallException> refusal(String fleet) {
        if (entries.isEmpty()) {
            return Optional.of(new RollcallException(ExitCode.CONFIG, fleet + " has no members"));
        }
        return entries.stream()
                .filter(entry -> entry.standing() != Standing.RESUMABLE && !isKeptOut(entry))
                .map(Entry::member)
                .filter(member -> !member.isHealthy())
                .findFirst()
                .map(member -> new RollcallException(
                        ExitCode.TEMPORARY,
                        member + ": nothing was done; try again when "
                                + (member.state() == State.DRAINING
                                        ? "its drain has ended"
                                        : "it is in service or has been taken out")));
    }
}
