package io.github.rollcall.lbmanager.api;

import static io.github.rollcall.harness.AwsProxy.ALWAYS;
import static io.github.rollcall.lbmanager.api.LoadBalancerId.Kind.ROUTE53;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.membership.internal.Route53Reads;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.route53.model.ChangeAction;
import software.amazon.awssdk.services.route53.model.RRType;
import software.amazon.awssdk.services.route53.model.ResourceRecord;
import software.amazon.awssdk.services.route53.model.ResourceRecordSet;

/** The A and AAAA records of domain names. */
class Route53ApiTest extends LoadBalancerApiScene {
    private static final String LIST = "ListResourceRecordSets";
    private static final String CHANGE = "ChangeResourceRecordSets";

    private final String zone = moto.zone("example.com");
    private final LoadBalancerId www = in(zone, "www.example.com");
    private final LoadBalancerApi dns = balancers(ROUTE53);

    private static LoadBalancerId in(String zone, String domain) {
        return name(ROUTE53, zone + "/" + domain);
    }

    private static Set<Member> addresses(String... texts) {
        return List.of(texts).stream().map(text -> new Member(text, null)).collect(Collectors.toSet());
    }

    private MemberSnapshot read(LoadBalancerId name) {
        return dns.members(Set.of(name)).get(name);
    }

    private void given(ResourceRecordSet set) {
        moto.route53.changeResourceRecordSets(r -> r.hostedZoneId(zone)
                .changeBatch(b -> b.changes(c -> c.action(ChangeAction.CREATE).resourceRecordSet(set))));
    }

    private static ResourceRecordSet.Builder set(String name, RRType type, long ttl, String... values) {
        return ResourceRecordSet.builder()
                .name(name)
                .type(type)
                .ttl(ttl)
                .resourceRecords(List.of(values).stream()
                        .map(v -> ResourceRecord.builder().value(v).build())
                        .toList());
    }

    // --- reading

    @Test
    void bothKindsOfAddressesAreMembersWhateverTheirOrderAndForm() {
        given(set("www.example.com", RRType.A, 300, "10.0.0.2", "10.0.0.1").build());
        given(set("www.example.com.", RRType.AAAA, 60, "FD00:0:0:0:0:0:0:5").build());
        given(set("www.example.com", RRType.TXT, 60, "\"hello\"").build());
        given(set("www2.example.com", RRType.A, 60, "10.0.0.3").build());

        assertThat(read(www)).isEqualTo(MemberSnapshot.of(addresses("10.0.0.1", "10.0.0.2", "fd00::5"), null));
    }

    @Test
    void anAddressThatIsOfTheOtherKindIsReplacedAsAnyOther() {
        given(set("www.example.com", RRType.AAAA, 60, "::ffff:a00:1").build());

        assertThat(read(www)).isEqualTo(MemberSnapshot.of(addresses("::ffff:a00:1"), null));
        assertThat(change(dns, www, addresses("fd00::5"), addresses("::ffff:a00:1")))
                .isEmpty();
        assertThat(moto.addresses(zone, "www.example.com")).containsExactly("fd00::5");
    }

    @Test
    void aNameWithoutRecordsIsEmptyAndAZoneThatIsMissingIsLeftOut() {
        LoadBalancerId lost = in("ZNOTTHERE", "www.example.com");

        assertThat(read(www)).isEqualTo(MemberSnapshot.of(none(), null));
        assertThat(read(lost)).isNull();
    }

    @Test
    void aZoneThatCannotBeReadIsNoEmptyOne() {
        aws.refuse(LIST, 1);

        assertThatThrownBy(() -> dns.members(Set.of(www)))
                .isInstanceOfSatisfying(
                        RollcallException.class, e -> assertThat(e.exit()).isEqualTo(ExitCode.REFUSED));
    }

    @ParameterizedTest
    @CsvSource({
        "\\052.example.com.,*.example.com",
        "a\\057b.example.com,a/b.example.com",
        "WWW.Example.COM.,www.example.com"
    })
    void namesAreReadAsRoute53EscapesThem(String written, String plain) {
        assertThat(Route53Reads.plain(written)).isEqualTo(plain);
    }

    @Test
    void aWildcardIsManaged() {
        LoadBalancerId any = in(zone, "*.example.com");
        change(dns, any, addresses("10.0.0.1"), none());
        // moto does not escape names as Route 53 does.
        aws.answer(LIST, 1, """
                <ListResourceRecordSetsResponse xmlns="https://route53.amazonaws.com/doc/2013-04-01/">
                <ResourceRecordSets><ResourceRecordSet><Name>\\052.example.com.</Name><Type>A</Type><TTL>60</TTL>
                <ResourceRecords><ResourceRecord><Value>10.0.0.1</Value></ResourceRecord></ResourceRecords>
                </ResourceRecordSet></ResourceRecordSets><IsTruncated>false</IsTruncated><MaxItems>8</MaxItems>
                </ListResourceRecordSetsResponse>
                """);

        assertThat(read(any).members()).isEqualTo(addresses("10.0.0.1"));
    }

    @Test
    void manyNamesOfAZoneAreReadByPages() {
        Set<LoadBalancerId> names = IntStream.range(0, 700)
                .mapToObj(i -> in(zone, "n" + i + ".example.com"))
                .collect(Collectors.toSet());
        moto.route53.changeResourceRecordSets(r -> r.hostedZoneId(zone)
                .changeBatch(b -> b.changes(names.stream()
                        .map(n -> software.amazon.awssdk.services.route53.model.Change.builder()
                                .action(ChangeAction.CREATE)
                                .resourceRecordSet(set(n.domain(), RRType.A, 60, "10.0.0.1")
                                        .build())
                                .build())
                        .toList())));

        assertThat(dns.members(names).values())
                .hasSize(700)
                .allSatisfy(r -> assertThat(r.members()).isEqualTo(addresses("10.0.0.1")));
        assertThat(aws.calls(LIST)).isEqualTo(3);

        // That it has three pages is known now: two names are two calls.
        assertThat(dns.members(names.stream().limit(2).collect(Collectors.toSet())))
                .hasSize(2);
        assertThat(aws.calls(LIST)).isEqualTo(5);
    }

    // --- changing

    @Test
    void registeringAndDeregisteringAreAChangeEach() {
        change(dns, www, addresses("10.0.0.1", "10.0.0.2"), none());

        assertThat(change(dns, www, addresses("10.0.0.3", "fd00::5"), addresses("10.0.0.1")))
                .isEmpty();

        assertThat(moto.addresses(zone, "www.example.com"))
                .containsExactlyInAnyOrder("10.0.0.2", "10.0.0.3", "fd00::5");
        assertThat(moto.recordSets(zone)).extracting(ResourceRecordSet::ttl).containsExactly(60L, 60L);
        assertThat(aws.calls(CHANGE)).isEqualTo(3);
    }

    @Test
    void aNameThatIsRefusedIsAskedForOnceAndNotForEachAddress() {
        aws.error(CHANGE, ALWAYS, 400, "InvalidChangeBatch", "[It is not permitted in this zone]");

        assertThatThrownBy(() -> change(dns, www, addresses("10.0.0.1", "10.0.0.2", "10.0.0.3"), none()))
                .hasMessageContaining("not permitted");

        assertThat(aws.calls(CHANGE)).isEqualTo(1);
    }

    @Test
    void theLastValueIsRemovedWithTheSetAsItWas() {
        given(set("www.example.com", RRType.A, 300, "10.0.0.2", "10.0.0.1").build());

        assertThat(change(dns, www, none(), addresses("10.0.0.1", "10.0.0.2"))).isEmpty();

        assertThat(moto.recordSets(zone)).isEmpty();
    }

    @Test
    void whatIsSoAlreadyIsNotWritten() {
        change(dns, www, addresses("10.0.0.1"), none());

        assertThat(change(dns, www, addresses("10.0.0.1"), addresses("10.0.0.9")))
                .isEmpty();

        assertThat(aws.calls(CHANGE)).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"alias", "weighted", "cname"})
    void aRecordSetOfAnotherFormIsNeverTouched(String form) {
        ResourceRecordSet foreign = switch (form) {
            case "alias" ->
                ResourceRecordSet.builder()
                        .name("www.example.com")
                        .type(RRType.A)
                        .aliasTarget(a -> a.hostedZoneId(zone)
                                .dnsName("other.example.com")
                                .evaluateTargetHealth(false))
                        .build();
            case "weighted" ->
                set("www.example.com", RRType.A, 60, "10.0.0.1")
                        .setIdentifier("blue")
                        .weight(1L)
                        .build();
            default ->
                set("www.example.com", RRType.CNAME, 60, "other.example.com").build();
        };
        given(foreign);
        String why = "an alias or a CNAME, or has a routing policy, so it is not changed";

        assertThat(read(www).problem()).hasMessageContaining(why);
        assertThatThrownBy(() -> change(dns, www, addresses("10.0.0.2"), addresses("10.0.0.1")))
                .hasMessageContaining(why);
        assertThat(moto.recordSets(zone)).hasSize(1);
        assertThat(aws.calls(CHANGE)).isZero();
    }

    /** Changes them while another name of the zone is being changed. */
    private List<CompletableFuture<?>> changeMeanwhile(String... names) {
        aws.delay(CHANGE, 1, Duration.ofMillis(1_500));
        List<CompletableFuture<?>> changes = new ArrayList<>();
        changes.add(changing("first"));
        await().until(() -> aws.calls(CHANGE) == 1);
        List.of(names).forEach(name -> changes.add(changing(name)));
        await().during(Duration.ofMillis(500)).until(() -> aws.calls(CHANGE) == 1);
        return changes;
    }

    private CompletableFuture<?> changing(String name) {
        return CompletableFuture.runAsync(
                () -> change(dns, in(zone, name + ".example.com"), addresses("10.0.1.1"), none()),
                command -> new Thread(command).start());
    }

    @Test
    void aZonesChangesAreMadeOneAtATimeAndWhatWaitsGoesTogether() {
        changeMeanwhile("a", "b", "c", "d").forEach(CompletableFuture::join);

        assertThat(moto.recordSets(zone)).hasSize(5);
        assertThat(aws.calls(CHANGE)).isEqualTo(2);
    }

    @Test
    void aNameThatIsRefusedKeepsNoOtherOut() {
        aws.error(CHANGE + " with bad", ALWAYS, 400, "InvalidChangeBatch", "[It is not permitted in this zone]");

        List<CompletableFuture<?>> changes = changeMeanwhile("a", "bad", "c");

        assertThatThrownBy(changes.remove(2)::join).hasMessageContaining("not permitted");
        changes.forEach(CompletableFuture::join);
        assertThat(moto.recordSets(zone)).hasSize(3);
    }

    @ParameterizedTest
    @CsvSource({
        "PriorRequestNotComplete,The request was rejected because Route 53 was still processing a prior request",
        "Throttling,Rate exceeded"
    })
    void whatPassesByItselfIsTriedAgain(String code, String message) {
        LoadBalancerApi patient = all(AT_ONCE, 3).of(www);
        aws.error(CHANGE, 2, 400, code, message);

        assertThat(change(patient, www, addresses("10.0.0.1"), none())).isEmpty();

        assertThat(aws.calls(CHANGE)).isEqualTo(3);
    }
}
