package io.github.rollcall.lbmanager.check;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.internal.Permission;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.lbmanager.ChangeRules;
import io.github.rollcall.lbmanager.api.DnsApi;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.keys.ManagerRemedies;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.membership.internal.AddressRecords;
import io.github.rollcall.membership.internal.Route53Permissions;
import io.github.rollcall.tool.ExitCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.services.route53.Route53Client;
import software.amazon.awssdk.services.route53.model.Change;
import software.amazon.awssdk.services.route53.model.RRType;

/**
 * Tests the permissions for Route 53 with requests that cannot have an effect.
 *
 * <p>The {@code UPSERT} is sent only after Route 53 has rejected the {@code DELETE} alone as invalid.
 *
 * <p>With {@code --policy upsert-only} and an IAM policy that denies {@code DELETE}, the permission to change Route 53 records
 * is {@code not checked}.
 */
@NullMarked
final class Route53Checks {
    private static final String CHANGE = "route53:ChangeResourceRecordSets";

    /** These addresses are reserved for documentation. */
    private static final Map<RRType, String> NOWHERE = Map.of(RRType.A, "192.0.2.1", RRType.AAAA, "2001:db8::1");

    private Route53Checks() {}

    static Permission onZone(String action, LoadBalancerId name) {
        return Route53Permissions.onZone(action, name.region(), name.zone());
    }

    private static String zoneArn(LoadBalancerId name) {
        return onZone(CHANGE, name).resource();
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
                    && (!toWrite.isEmpty() || (policy != ChangeRules.Policy.OWNED && !listed.isEmpty()));
            if (toWrite.isEmpty() && !deletes) {
                continue;
            }
            Change guard = impossibleDeletion(name, type);
            Finding deletion = probe(aws, name, List.of(guard));
            if (deletes && deletion.exit() == ExitCode.REFUSED) {
                problems.add(denied(
                        deletion,
                        scope(toWrite.isEmpty() ? "the action DELETE" : "the actions UPSERT and DELETE", name, type)));
                continue;
            }
            if (!toWrite.isEmpty()) {
                tested.add("UPSERT of " + type);
                Change upsert = invalidUpsert(name, type, listed.isEmpty() ? toWrite : listed);
                problems.add(guardedUpsert(aws, name, guard, deletion, upsert));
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

    /**
     * Tests an UPSERT in one batch with a deletion that the server has just rejected. A batch is applied completely or not at all,
     * so the UPSERT has no effect even if the server accepts its values. Without that rejection, the UPSERT is not sent.
     *
     * @param ofGuard the result of sending the deletion alone
     */
    private static Finding guardedUpsert(
            AwsClients aws, LoadBalancerId name, Change guard, Finding ofGuard, Change upsert) {
        String scope =
                scope("the action UPSERT", name, upsert.resourceRecordSet().type());
        if (ofGuard.exit() == ExitCode.REFUSED) {
            return Finding.notChecked(
                    "UPSERT can be tested safely only together with a DELETE, which was refused: " + ofGuard.detail(),
                    "confirm that the policy allows " + CHANGE + " on " + zoneArn(name) + ", for " + scope);
        }
        if (ofGuard.result() != Finding.Result.OK) {
            return ofGuard;
        }
        Finding finding = probe(aws, name, List.of(guard, upsert));
        return finding.exit() == ExitCode.REFUSED ? denied(finding, scope) : finding;
    }

    private static Finding denied(Finding denial, String scope) {
        return Finding.failed(denial.exit(), denial.detail(), denial.remedy() + ", for " + scope);
    }

    private static String scope(String actions, LoadBalancerId name, RRType type) {
        return actions + ", the name " + name.domain() + " and the type " + type;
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

    /** As a second safeguard, the record set has a value twice, which Route 53 rejects. Never send this change alone. */
    private static Change invalidUpsert(LoadBalancerId name, RRType type, List<String> addresses) {
        List<String> values = new ArrayList<>(addresses);
        values.add(addresses.get(0));
        return AddressRecords.upsert(name.domain(), type, values, DnsApi.DEFAULT_TTL);
    }

    /** Returns ok only if the batch is authorized and then rejected. The rejection also tells whether the name is in the zone. */
    private static Finding probe(AwsClients aws, LoadBalancerId name, List<Change> changes) {
        Route53Client client = aws.client(Route53Client.builder(), name.region());
        Finding finding = onZone(CHANGE, name)
                .probeRejection(
                        () -> client.changeResourceRecordSets(r -> r.hostedZoneId(name.zone())
                                .changeBatch(batch ->
                                        batch.comment("rollcall-check-probe").changes(changes))),
                        error -> AwsErrors.code(error).equals("InvalidChangeBatch")
                                && obstacle(name, error.problem()).isEmpty());
        return finding.isFailed() ? obstacle(name, finding.detail()).orElse(finding) : finding;
    }

    /** Recognizes the rejections that would also apply to a valid change. Route 53 gives them the same code as any other. */
    private static Optional<Finding> obstacle(LoadBalancerId name, String message) {
        if (message.contains("is protected and cannot be changed")) {
            return Optional.of(
                    Finding.failed(
                            ExitCode.CONFIG,
                            name.domain() + " has a record set protection, so Route 53 rejects every change: "
                                    + message,
                            "check that the keys name the right domain, and ask the owner of the protection whether lbmanager may change it"));
        }
        if (message.contains("not permitted in zone")) {
            return Optional.of(Finding.failed(
                    ExitCode.CONFIG,
                    name.domain() + " does not belong in the hosted zone " + name.zone(),
                    "the zone ID or the domain name in the keys is wrong; " + ManagerRemedies.KEYS));
        }
        return Optional.empty();
    }
}
