package io.github.rollcall.command.status;

import static io.github.rollcall.command.status.StatusSection.count;

import com.google.gson.JsonObject;
import io.github.rollcall.command.status.EtcdContacts.Contact;
import io.github.rollcall.command.status.StatusSection.Remark;
import io.github.rollcall.etcd.EtcdMaintenance;
import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.etcd.internal.Runbooks;
import io.github.rollcall.etcdcluster.health.MemberCondition;
import io.github.rollcall.etcdcluster.health.MemberProbe;
import io.github.rollcall.etcdcluster.health.QuorumOutlook;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Diagnosis;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Reports the members and alarms of etcd by the rules of etcd-watch. Its timeouts add up to less than 15 seconds. */
@NullMarked
final class EtcdSection {
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(4);

    private EtcdSection() {}

    static StatusSection read(EtcdOptions etcd, EtcdContacts endpoints, Executor threads) {
        List<Contact> contacts = endpoints.all();
        List<URI> urls = contacts.stream().map(Contact::url).toList();
        List<EtcdMember> members = contacts.getFirst().members().stream()
                .map(member -> withEndpoints(member, contacts))
                .sorted(Comparator.comparing(EtcdMember::label))
                .toList();
        List<RollcallException> failures = new ArrayList<>();
        CompletableFuture<Set<String>> alarms = CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return endpoints.anyOf(urls, url -> alarms(etcd, url)).getFirst();
                    } catch (RollcallException e) {
                        failures.add(Diagnosis.prefixed("cannot read the alarms", e));
                        return Set.of();
                    }
                },
                threads);
        try (MemberProbe probe = new MemberProbe(etcd, PROBE_TIMEOUT)) {
            StatusSection section = of(probe.probe(members), alarms.join());
            section.fail(failures);
            return section;
        }
    }

    private static Set<String> alarms(EtcdOptions etcd, URI url) {
        try (EtcdMaintenance member = new EtcdMaintenance(etcd, url, PROBE_TIMEOUT)) {
            return member.alarms();
        }
    }

    /** A laptop may reach a member only through a tunnel, and not at the URL that the member advertises. */
    private static EtcdMember withEndpoints(EtcdMember member, List<Contact> contacts) {
        List<String> urls = contacts.stream()
                .filter(contact -> contact.memberId() == member.id())
                .map(contact -> contact.url().toString())
                .toList();
        return new EtcdMember(
                member.id(),
                member.name(),
                member.peerUrls(),
                Stream.concat(urls.stream(), member.clientUrls().stream())
                        .distinct()
                        .toList(),
                member.learner());
    }

    static StatusSection of(List<MemberCondition> members, Set<String> alarms) {
        StatusSection section = new StatusSection(StatusSubject.ETCD);
        long serving = members.stream().filter(MemberCondition::isServing).count();
        // A member that confirms a read proves the quorum, even if this computer cannot reach the other members.
        if (serving == 0
                && new QuorumOutlook(members, Map.of()).failuresTolerated().orElse(0) < 0) {
            section.problems.add(
                    new Remark("etcd", Optional.empty(), "the cluster has no quorum; see " + Runbooks.RECOVERY));
        }
        alarms.stream()
                .sorted()
                .forEach(alarm -> section.problems.add(
                        new Remark("etcd", Optional.empty(), "the alarm " + alarm + " is active")));
        for (MemberCondition condition : members) {
            EtcdMember member = condition.member();
            String text = condition.state() + (condition.reason().isEmpty() ? "" : ": " + condition.reason());
            Remark remark = new Remark("etcd", Optional.of(member.label()), text);
            section.members.add(remark);
            switch (condition.state()) {
                case LEADER, FOLLOWER -> {}
                case LEARNER -> section.notes.add(remark);
                // A voting member that has not started already counts against the quorum.
                case NOT_STARTED -> (member.learner() ? section.notes : section.problems).add(remark);
                case NO_QUORUM, UNREACHABLE -> section.problems.add(remark);
                case UNKNOWN ->
                    section.fail(List.of(
                            new RollcallException(ExitCode.REFUSED, member.label() + ": " + condition.reason())));
            }
            JsonObject row = new JsonObject();
            row.addProperty("member", member.name());
            row.addProperty("id", member.hexId());
            row.addProperty("health", condition.state().toString());
            row.addProperty("description", condition.reason());
            section.rows.add(row);
        }
        section.summarize(serving + " of " + count(members.size(), "member") + " serving");
        return section;
    }
}
