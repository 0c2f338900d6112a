package io.github.rollcall.membership.internal;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.internal.SingleAttempt;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.tool.IpAddress;
import io.github.rollcall.tool.RollcallException;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.services.route53.Route53Client;
import software.amazon.awssdk.services.route53.model.ChangeInfo;
import software.amazon.awssdk.services.route53.model.ChangeStatus;
import software.amazon.awssdk.services.route53.model.RRType;
import software.amazon.awssdk.services.route53.model.ResourceRecord;

/** The requests to Route 53 that change nothing. They throw a {@link RollcallException} if they fail. */
@NullMarked
public final class Route53Reads {
    /** This many simple record sets of a name include its A, AAAA and CNAME sets. */
    public static final String SETS_OF_ONE_NAME = "8";

    private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3})");

    private Route53Reads() {}

    /** Removes the final dot from a name that Route 53 returned, and decodes octal escapes such as {@code \052}. */
    public static String plain(String name) {
        return ESCAPE.matcher(name.endsWith(".") ? name.substring(0, name.length() - 1) : name)
                .replaceAll(m -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(m.group(1), 8))))
                .toLowerCase(Locale.ROOT);
    }

    /** Returns true if a change has reached all name servers. */
    public static boolean isInSync(Route53Client client, String changeId) {
        try {
            ChangeInfo change = AwsErrors.translate(() ->
                            client.getChange(r -> SingleAttempt.ifRequested(r).id(changeId)))
                    .changeInfo();
            return change != null && change.status() == ChangeStatus.INSYNC;
        } catch (RollcallException e) {
            // Route 53 forgets old changes.
            if (AwsErrors.code(e).equals("NoSuchChange")) {
                return true;
            }
            throw e;
        }
    }

    static Set<Member> addresses(Route53Client client, String zone, String domain) {
        return AwsErrors.translate(() -> client.listResourceRecordSets(r -> SingleAttempt.ifRequested(r)
                        .hostedZoneId(zone)
                        .startRecordName(domain)
                        .maxItems(SETS_OF_ONE_NAME)))
                .resourceRecordSets()
                .stream()
                .filter(set ->
                        plain(set.name()).equals(domain) && (set.type() == RRType.A || set.type() == RRType.AAAA))
                .flatMap(set -> set.resourceRecords().stream())
                .map(ResourceRecord::value)
                .map(value -> new Member(Objects.requireNonNullElse(IpAddress.canonical(value), value), null))
                .collect(Collectors.toSet());
    }
}
