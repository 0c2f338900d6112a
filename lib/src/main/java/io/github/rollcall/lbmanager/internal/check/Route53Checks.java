package io.github.rollcall.lbmanager.internal.check;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.internal.check.Permission;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.tool.ExitCode;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.services.route53.Route53Client;
import software.amazon.awssdk.services.route53.model.Change;
import software.amazon.awssdk.services.route53.model.ChangeAction;
import software.amazon.awssdk.services.route53.model.RRType;
import software.amazon.awssdk.services.route53.model.ResourceRecord;
import software.amazon.awssdk.services.route53.model.ResourceRecordSet;

/** Tests the permissions for Route 53 with requests that cannot have an effect. */
@NullMarked
final class Route53Checks {
    /** This address is reserved for documentation. */
    private static final String NOWHERE = "192.0.2.1";

    private Route53Checks() {}

    static String zoneArn(LoadBalancerId name) {
        return arn(name, "hostedzone/" + name.zone());
    }

    private static String arn(LoadBalancerId name, String resource) {
        String partition = Permission.arn("route53", name.region(), resource).split(":", -1)[1];
        return "arn:" + partition + ":route53:::" + resource;
    }

    /** Deletes a record set that does not exist. Route 53's rejection also tells whether the name belongs in the zone. */
    static Finding change(AwsClients aws, LoadBalancerId name) {
        String unique = "rollcall-check-" + UUID.randomUUID().toString().substring(0, 8);
        Finding below = delete(
                aws,
                name,
                recordSet(unique + "." + name.domain().replace("*.", "")).build());
        // A policy may allow only the name itself. No record set of that name has this identifier.
        return below.exit() == ExitCode.REFUSED
                ? delete(
                        aws,
                        name,
                        recordSet(name.domain())
                                .setIdentifier(unique)
                                .weight(0L)
                                .build())
                : below;
    }

    private static ResourceRecordSet.Builder recordSet(String domain) {
        return ResourceRecordSet.builder()
                .name(domain)
                .type(RRType.A)
                .ttl(60L)
                .resourceRecords(ResourceRecord.builder().value(NOWHERE).build());
    }

    private static Finding delete(AwsClients aws, LoadBalancerId name, ResourceRecordSet set) {
        Route53Client client = aws.client(Route53Client.builder(), name.region());
        Change deletion = Change.builder()
                .action(ChangeAction.DELETE)
                .resourceRecordSet(set)
                .build();
        Finding finding = new Permission("route53:ChangeResourceRecordSets", zoneArn(name))
                .probe(
                        () -> client.changeResourceRecordSets(
                                r -> r.hostedZoneId(name.zone()).changeBatch(batch -> batch.changes(deletion))),
                        error -> AwsErrors.code(error).equals("InvalidChangeBatch") && !isOutsideZone(error.problem()));
        return finding.isFailed() && isOutsideZone(finding.detail())
                ? Finding.failed(
                        ExitCode.CONFIG,
                        name.domain() + " does not belong in the hosted zone " + name.zone(),
                        "correct the zone ID or the domain name in the keys")
                : finding;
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
