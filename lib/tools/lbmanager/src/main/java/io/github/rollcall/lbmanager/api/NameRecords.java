package io.github.rollcall.lbmanager.api;

import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.membership.internal.AddressRecords;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.IpAddress;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.services.route53.model.Change;
import software.amazon.awssdk.services.route53.model.RRType;
import software.amazon.awssdk.services.route53.model.ResourceRecord;
import software.amazon.awssdk.services.route53.model.ResourceRecordSet;

/** The A, AAAA and CNAME record sets of one domain name, as they were read. It makes no requests. */
@NullMarked
final class NameRecords {
    /** What is to change in the records of a name. */
    sealed interface Edit {
        record Addresses(Set<Member> add, Set<Member> remove) implements Edit {}

        record Ttl() implements Edit {}
    }

    private static final Set<RRType> RELEVANT = Set.of(RRType.A, RRType.AAAA, RRType.CNAME);

    private final String domain;
    private final Map<RRType, ResourceRecordSet> sets = new EnumMap<>(RRType.class);

    NameRecords(String domain) {
        this.domain = domain;
    }

    /** Adds a record set of this name. Other types than A, AAAA and CNAME are ignored. */
    void add(ResourceRecordSet set) {
        if (RELEVANT.contains(set.type())) {
            sets.putIfAbsent(set.type(), set);
        }
    }

    MemberSnapshot snapshot() {
        return problem().map(MemberSnapshot::failed).orElseGet(() -> MemberSnapshot.of(members(), null));
    }

    private Set<Member> members() {
        return sets.values().stream()
                .flatMap(NameRecords::addresses)
                .map(address -> new Member(address, null))
                .collect(Collectors.toSet());
    }

    Set<Duration> ttls() {
        return sets.values().stream()
                .map(ResourceRecordSet::ttl)
                .filter(Objects::nonNull)
                .map(Duration::ofSeconds)
                .collect(Collectors.toUnmodifiableSet());
    }

    /**
     * Returns the changes that perform an edit. There are none if the records are already correct.
     *
     * @throws RollcallException if lbmanager does not manage records of this form
     */
    List<Change> changes(Edit edit, Duration ttl) {
        Optional<RollcallException> problem = problem();
        if (problem.isPresent()) {
            throw problem.get();
        }
        List<Change> changes = new ArrayList<>();
        for (RRType type : List.of(RRType.A, RRType.AAAA)) {
            ResourceRecordSet old = sets.get(type);
            Set<String> before = old == null ? Set.of() : addresses(old).collect(Collectors.toSet());
            switch (edit) {
                case Edit.Addresses addresses -> {
                    Set<String> after = edited(before, type, addresses);
                    if (after.isEmpty() && old != null) {
                        changes.add(AddressRecords.delete(old));
                    } else if (!after.equals(before)) {
                        changes.add(AddressRecords.upsert(domain, type, after, ttl));
                    }
                }
                case Edit.Ttl _ -> {
                    if (old != null && !Objects.equals(old.ttl(), ttl.toSeconds())) {
                        changes.add(AddressRecords.upsert(domain, type, before, ttl));
                    }
                }
            }
        }
        return changes;
    }

    private static Set<String> edited(Set<String> before, RRType type, Edit.Addresses edit) {
        Set<String> after = new LinkedHashSet<>(before);
        edit.add().stream()
                .map(Member::id)
                .filter(address -> AddressRecords.typeOf(address) == type)
                .forEach(after::add);
        edit.remove().stream().map(Member::id).forEach(after::remove);
        return after;
    }

    private Optional<RollcallException> problem() {
        return sets.values().stream()
                .filter(set -> set.setIdentifier() != null || set.aliasTarget() != null || set.type() == RRType.CNAME)
                .findFirst()
                .map(set -> new RollcallException(
                        ExitCode.CONFIG,
                        "the " + set.typeAsString() + " record set is an alias or a CNAME, or has a routing policy,"
                                + " so it is not changed; deleting the record set stops the name's traffic,"
                                + " so follow docs/lbmanager-runbook.md#a-record-set-is-not-changed"));
    }

    /** Returns the values of a record set, in canonical form if they have one. */
    private static Stream<String> addresses(ResourceRecordSet set) {
        return set.resourceRecords().stream()
                .map(ResourceRecord::value)
                .map(value -> Objects.requireNonNullElse(IpAddress.canonical(value), value));
    }
}
