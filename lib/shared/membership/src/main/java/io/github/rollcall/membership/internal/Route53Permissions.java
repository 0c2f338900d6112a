package io.github.rollcall.membership.internal;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.Permission;
import io.github.rollcall.check.internal.Finding;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.services.route53.Route53Client;

/** The permissions for Route 53 that the checks of several tools test. */
@NullMarked
public final class Route53Permissions {
    private Route53Permissions() {}

    /** Returns the permission for an action on a hosted zone. */
    public static Permission onZone(String action, String region, String zone) {
        return new Permission(action, arn(region, "hostedzone/" + zone));
    }

    /** Requests the status of a change that does not exist. Route 53 authorizes the request before it reports that. */
    public static Finding probeChangeStatus(AwsClients aws, String region) {
        Route53Client client = aws.client(Route53Client.builder(), DnsChangeLog.homeRegion(region));
        return new Permission("route53:GetChange", arn(region, "change/*"))
                .probe(() -> client.getChange(request -> request.id("C0000000000000")), "NoSuchChange");
    }

    /** The ARNs of Route 53 have no region and no account. */
    private static String arn(String region, String resource) {
        String partition = Permission.arn("route53", region, resource).split(":", 3)[1];
        return "arn:" + partition + ":route53:::" + resource;
    }
}
