package io.github.rollcall.lbmanager.internal.check;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.internal.check.Permission;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.lbmanager.ChangeRules;
import io.github.rollcall.lbmanager.api.DnsApi;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.membership.internal.observe.AddressRecords;
import io.github.rollcall.tool.ExitCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.services.route53.Route53Client;
import software.amazon.awssdk.services.route53.model.Change;
import software.amazon.awssdk.services.route53.model.ChangeAction;
import software.amazon.awssdk.services.route53.model.RRType;

/** Tests the permissions for Route 53 with requests that cannot have an effect. */
@NullMarked
final class Route53Checks {
    private static final String CHANGE = "route53:ChangeResourceRecordSets";

    /** These addresses are reserved for documentation. */
    private static final Map<RRType, String> NOWHERE = Map.of(RRType.A, "192.0.2.1", RRType.AAAA, "2001:db8::1");

    private Route53Checks() {}

    static String zoneArn(LoadBalancerId name) {
        return arn(name, "hostedzone/" + name.zone());
    }

    private static String arn(LoadBalancerId name, String resource) {
        String partition = Permission.arn("route53", name.region(), resource).split(":", -1)[1];
        return "arn:" + partition + ":route53:::" + resource;
    }

    /**
     * Tests each kind of change that lbmanager can make to a name. A policy can have conditions on the name, the type and the
     * action, so each probe has those of the real change.
     *
     * @param wanted the addresses in the keys
     * @param actual the addresses in Route 53
     */
    static Finding change(
            AwsClients aws, LoadBalancerId name, Set<Member> wanted, Set<Member> actual, ChangeRules.Policy policy) {
        List<String> tested = new ArrayList<>();
        List<Finding> problems = new ArrayList<>();
        for (RRType type : List.of(RRType.A, RRType.AAAA)) {
            List<String> toWrite = addresses(wanted, type);
            List<String> listed = addresses(actual, type);
            boolean deletes = policy != ChangeRules.Policy.UPSERT_ONLY
                    && (!toWrite.isEmpty() || (policy == ChangeRules.Policy.SYNC && !listed.isEmpty()));
            if (toWrite.isEmpty() && !deletes) {
                continue;
            }
            Finding deletion = probe(aws, name, impossibleDeletion(name, type));
            if (!toWrite.isEmpty()) {
                tested.add("UPSERT of " + type);
                // An emulator that does not reject the deletion as Route 53 does might apply the invalid UPSERT.
                boolean validates = deletion.result() == Finding.Result.OK || deletion.exit() == ExitCode.REFUSED;
                problems.add(
                        validates
                                ? probe(aws, name, invalidUpsert(name, type, listed.isEmpty() ? toWrite : listed))
                                : deletion);
            }
            if (deletes) {
                tested.add("DELETE of " + type);
                problems.add(deletion);
            }
        }
        problems.removeIf(finding -> finding.result() == Finding.Result.OK);
        return problems.stream()
                .filter(Finding::isFailed)
                .findFirst()
                .or(() -> problems.stream().findFirst())
                .orElseGet(() -> tested.isEmpty()
                        ? Finding.notChecked("lbmanager has nothing to change")
                        : Finding.ok(CHANGE + " is allowed on " + zoneArn(name) + " for " + String.join(", ", tested)));
    }

    private static List<String> addresses(Set<Member> members, RRType type) {
        return members.stream()
                .map(Member::id)
                .filter(address -> AddressRecords.typeOf(address) == type)
                .sorted()
                .toList();
    }

    /** No record set has this identifier. */
    private static Change impossibleDeletion(LoadBalancerId name, RRType type) {
        Change example = AddressRecords.upsert(
                name.domain(), type, List.of(Objects.requireNonNull(NOWHERE.get(type))), DnsApi.DEFAULT_TTL);
        return AddressRecords.delete(example.resourceRecordSet().toBuilder()
                .setIdentifier("rollcall-check-" + UUID.randomUUID())
                .weight(0L)
                .build());
    }

    /** Route 53 rejects a record set that has a value twice. The values are real ones, so they could do no harm either. */
    private static Change invalidUpsert(LoadBalancerId name, RRType type, List<String> addresses) {
        List<String> values = new ArrayList<>(addresses);
        values.add(addresses.get(0));
        return AddressRecords.upsert(name.domain(), type, values, DnsApi.DEFAULT_TTL);
    }

    /** Route 53's rejection also tells whether the name belongs in the zone. */
    private static Finding probe(AwsClients aws, LoadBalancerId name, Change change) {
        Route53Client client = aws.client(Route53Client.builder(), name.region());
        Finding finding = new Permission(CHANGE, zoneArn(name))
                .probe(
                        () -> client.changeResourceRecordSets(r -> r.hostedZoneId(name.zone())
                                .changeBatch(batch ->
                                        batch.comment("rollcall-check-probe").changes(change))),
                        error -> AwsErrors.code(error).equals("InvalidChangeBatch") && !isOutsideZone(error.problem()));
        if (finding.isFailed() && isOutsideZone(finding.detail())) {
            return Finding.failed(
                    ExitCode.CONFIG,
                    name.domain() + " does not belong in the hosted zone " + name.zone(),
                    "correct the zone ID or the domain name in the keys");
        }
        if (finding.exit() != ExitCode.REFUSED) {
            return finding;
        }
        String request = "the action " + change.action() + ", the name " + name.domain() + " and the type "
                + change.resourceRecordSet().type();
        String alternative = change.action() == ChangeAction.DELETE ? "; alternatively, use --policy upsert-only" : "";
        return Finding.failed(finding.exit(), finding.detail(), finding.remedy() + ", for " + request + alternative);
    }

    private static boolean isOutsideZone(String message) {
        return message.contains("not permitted in zone");
    }

    /** Requests the status of a change that does not exist. */
    static Finding changeStatus(AwsClients aws, LoadBalancerId name) {
        Route53Client client = aws.client(Route53Client.builder(), name.region());
        return new Permission("route53:GetChange", arn(name, "change/*"))
                .probe(() -> client.getChange(r -> r.id("C0000000000000")), "NoSuchChange");
    }
}
