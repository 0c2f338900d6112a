package io.github.rollcall.containers.discovery;

import static io.github.rollcall.containers.SampleContainer.discovery;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.containers.SampleContainer;
import io.github.rollcall.containers.publish.Claims;
import io.github.rollcall.tool.RollcallException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What is published for a container, as a function of Docker's responses and the options. */
class PublicationRulesTest {
    private static final String API = "alb/us-east-1/api/multiple";
    private static final String SINGLE = "alb/us-east-1/api/single";

    private static SampleContainer web() {
        return new SampleContainer("a").port(80, "0.0.0.0", 32768);
    }

    private static List<String> keys(Publication publication) {
        return publication.announcements().stream().map(Announcement::key).toList();
    }

    @Test
    void labelsHaveNoEffectWithoutTheOptions() {
        Publication plain =
                web().label("rollcall.announce", API).label("rollcall.x", "y").with();

        assertThat(plain.ports()).hasToString("{80=172.17.0.1:32768}");
        assertThat(plain.announcements()).isEmpty();
        assertThat(plain.dns().keys()).isEmpty();
        assertThat(plain.problems()).isEmpty();
        assertThat(plain.warnings()).hasSize(2).anyMatch(warning -> warning.endsWith("runs without --announce"));
    }

    @Test
    void aLabelListsTargetsOfEveryType() {
        String targets = API
                + ", /lb/alb/us-east-1/byip/multiple/ip\telb/us-east-1/web/single,route53/us-east-1/Z1/A.example.com./multiple\r";

        assertThat(keys(web().label("rollcall.announce", targets).with("--announce", "--config-path", "/lb/")))
                .containsExactly(
                        "/lb/" + API + "/i-1:32768",
                        "/lb/alb/us-east-1/byip/multiple/10.0.1.7:32768",
                        "/lb/elb/us-east-1/web/single/i-1",
                        "/lb/route53/us-east-1/Z1/a.example.com/multiple/10.0.1.7");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            rollcall.announce     | alb/us-east-1/x/multiple         | several ports (443, 80, 9000); use the label rollcall.PORT.announce
            rollcall.81.announce  | alb/us-east-1/x/multiple         | port 81 is not published
            rollcall.81.announce  | elb/us-east-1/x/multiple         | port 81 is not published
            rollcall.9000.announce| alb/us-east-1/x/multiple         | published only on 127.0.0.1
            rollcall.web.announce | alb/us-east-1/x/multiple         | 'web' is not a port
            rollcall..announce    | alb/us-east-1/x/multiple         | '' is not a port
            rollcall.anounce      | alb/us-east-1/x/multiple         | the label is unknown
            rollcall.443.announce | alb/us-east-1/x/multiple/i-2:80  | a target ends with its class
            rollcall.443.announce | alb/us-east-1a/x/multiple        | is not a region
            rollcall.443.announce | x                                | is not a type
            rollcall.80/tcp.announce | alb/us-east-1/api/single      | can have only one key
            """)
    void aBadLabelIsExplainedAndTheOthersWork(String label, String value, String explanation) {
        Publication publication = web().port(443, "", 32769)
                .port(9000, "127.0.0.1", 9000)
                .label("rollcall.80.announce", API)
                .label(label, value)
                .with("--announce");

        assertThat(publication.problems()).singleElement().asString().contains(explanation);
        assertThat(keys(publication)).containsExactly("/lbManager/" + API + "/i-1:32768");
        assertThat(publication.isActive()).isTrue();
    }

    @Test
    void aHugeLabelGivesOneShortMessage() {
        for (String value : List.of("x,".repeat(500_000), "alb/us" + "-a".repeat(500_000))) {
            assertThat(web().label("rollcall.announce", value)
                            .with("--announce")
                            .problems())
                    .singleElement()
                    .asString()
                    .hasSizeLessThan(400);
        }
    }

    @Test
    void theServiceNameFollowsItsPrecedence() {
        SampleContainer web = web();
        assertThat(name(web)).isEqualTo("shop-web-1");
        assertThat(name(web.label("com.docker.compose.service", "compose"))).isEqualTo("compose");
        assertThat(name(web.variable("SERVICE_NAME", "variable"))).isEqualTo("variable");
        assertThat(name(web.label("SERVICE_NAME", "label"))).isEqualTo("label");
        assertThat(name(web.variable("SERVICE_81_NAME", "other"))).isEqualTo("label");
        assertThat(name(web.variable("SERVICE_80_NAME", "port"))).isEqualTo("port");
        assertThat(name(web.label("rollcall.service", "own"))).isEqualTo("own");
        assertThat(name(web.label("rollcall.80.service", "own80"))).isEqualTo("own80");
    }

    private static String name(SampleContainer container) {
        return container
                .with("--dns", "Example.com.", "--announce")
                .dns()
                .names()
                .first()
                .replace(".example.com", "");
    }

    @Test
    void serviceIgnoreAffectsOnlyDns() {
        SampleContainer web = web().port(443, "", 32769).variable("SERVICE_443_IGNORE", "true");
        assertThat(web.with("--dns", "example.com", "--dns-ttl", "1m").dns().keys())
                .hasSize(1)
                .allSatisfy((key, value) -> {
                    assertThat(key).matches("/skydns/com/example/shop-web-1/80/a{12}-[0-9a-f]{8}");
                    assertThat(value).isEqualTo("{\"host\":\"10.0.1.7\",\"port\":32768,\"ttl\":60}");
                });

        Publication ignored = web.label("SERVICE_IGNORE", "1").with("--dns", "example.com");
        assertThat(ignored.dns().keys()).isEmpty();
        assertThat(ignored.ports()).hasSize(2);
    }

    @Test
    void clonedContainersOnTwoHostsHaveDifferentRecords() {
        Host other = new Host(Optional.empty(), Optional.of("10.0.1.8"), Set.of());

        assertThat(web().with("--dns", "x").dns().keys().keySet())
                .doesNotContainAnyElementsOf(
                        web().on(other, "--dns", "x").dns().keys().keySet());
    }

    @Test
    void everyNameBecomesAValidLabelOrAProblem() {
        Random random = new Random(33);
        String alphabet = "aZ09-_./*\" \u00e9\u0130\n";
        for (int i = 0; i < 2_000; i++) {
            StringBuilder name = new StringBuilder();
            random.ints(random.nextInt(100), 0, alphabet.length()).forEach(at -> name.append(alphabet.charAt(at)));
            assertThat(DnsRecords.label(name.toString())).matches("|[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?");
        }
        assertThat(DnsRecords.label("a".repeat(70) + "1")).isNotEqualTo(DnsRecords.label("a".repeat(70) + "2"));
        assertThat(web().label("rollcall.service", "__").with("--dns", "x").problems())
                .singleElement()
                .asString()
                .contains("'__'");
    }

    @Test
    void aSelectedNetworkGivesTheContainersOwnAddresses() {
        SampleContainer db = new SampleContainer("b")
                .port(5432, "", 0)
                .network("app", "10.8.0.2", "fd00:0::2")
                .label("rollcall.announce", API);
        Publication publication = db.with("--network", "other,app", "--dns", "x", "--announce");

        assertThat(publication.ports()).hasToString("{5432=10.8.0.2:5432}");
        assertThat(publication.dns().keys().values())
                .containsExactlyInAnyOrder(
                        "{\"host\":\"10.8.0.2\",\"port\":5432,\"ttl\":10}",
                        "{\"host\":\"fd00::2\",\"port\":5432,\"ttl\":10}");
        assertThat(keys(publication)).containsExactly("/lbManager/" + API + "/10.8.0.2:5432");
        assertThat(db.with("--network", "other").obstacle()).contains("without a published port");
        assertThat(web().with("--network", "app").ports()).hasToString("{80=172.17.0.1:32768}");
    }

    @Test
    void aContainerWithoutPortsGetsAnAddressRecord() {
        Publication publication =
                new SampleContainer("b").network("app", "10.8.0.2", "").with("--network", "app", "--dns", "x");

        assertThat(publication.isActive()).isTrue();
        assertThat(publication.dns().keys().values()).containsExactly("{\"host\":\"10.8.0.2\",\"ttl\":10}");
    }

    @ParameterizedTest
    @CsvSource({
        "--dns a..b",
        "--dns a_b.c",
        "--dns 10.0.0.2",
        "--dns 10.0.0.2.",
        "--dns fd00::2",
        "--dns=",
        "--dns-ttl 0s --dns x",
        "--dns-path skydns --dns x",
        "--dns-ttl 5s",
        "--config-path /x",
        "--config-path x --announce",
        "--network="
    })
    void anInvalidOptionIsNamed(String line) {
        assertThatThrownBy(() -> discovery(line.split(" ", -1)))
                .isInstanceOf(RollcallException.class)
                .hasMessageContaining(line.split("[ =]", -1)[0]);
    }

    @Test
    void ofRivalsThatAppearTogetherTheLastStartedWins() {
        Publication restarted = new SampleContainer("a")
                .port(80, "", 1)
                .label("rollcall.announce", SINGLE)
                .startedAt(20)
                .with("--announce");
        Publication older = new SampleContainer("b")
                .port(80, "", 2)
                .label("rollcall.announce", SINGLE)
                .startedAt(10)
                .with("--announce");
        Claims claims = new Claims();

        claims.update(List.of(restarted, older));

        assertThat(claims.ownKeys(restarted)).containsOnlyKeys("/lbManager/" + SINGLE + "/i-1:1");
        assertThat(claims.ownKeys(older)).isEmpty();
    }

    @Test
    void aRivalThatCannotBeInspectedCountsFromItsCreation() {
        SampleContainer created = new SampleContainer("a").port(80, "", 1).label("rollcall.announce", SINGLE);
        Publication newer = created.createdAt(20).uninspected().with("--announce");
        Publication older = new SampleContainer("b")
                .port(80, "", 2)
                .label("rollcall.announce", SINGLE)
                .startedAt(10)
                .with("--announce");
        Claims claims = new Claims();

        claims.update(List.of(newer, older));

        assertThat(claims.ownKeys(newer)).containsOnlyKeys("/lbManager/" + SINGLE + "/i-1:1");
        assertThat(claims.ownKeys(older)).isEmpty();
    }

    @Test
    void aDeletionDoesNotSupersedeALaterClaim() {
        String key = "/lbManager/elb/us-east-1/web/single/i-1";
        Publication blue = new SampleContainer("a")
                .label("rollcall.announce", "elb/us-east-1/web/single")
                .with("--announce");
        Publication green = new SampleContainer("b")
                .label("rollcall.announce", "elb/us-east-1/web/single")
                .with("--announce");
        Claims claims = new Claims();
        claims.update(List.of(blue));
        Map<String, String> written = claims.sharedKeys(List.of(blue));
        claims.update(List.of(blue, green));

        claims.supersedeDeleted(key, written.get(key));

        assertThat(claims.sharedKeys(List.of(blue))).isEmpty();
        assertThat(claims.sharedKeys(List.of(blue, green))).containsOnlyKeys(key);
    }

    @Test
    void aContainerThatRecoversDoesNotUndoASwitch() {
        Publication blue = new SampleContainer("a")
                .port(80, "", 1)
                .label("rollcall.announce", SINGLE)
                .with("--announce");
        Publication green = new SampleContainer("b")
                .port(80, "", 2)
                .label("rollcall.announce", SINGLE)
                .with("--announce");
        Claims claims = new Claims();
        claims.update(List.of(blue));
        claims.update(List.of(blue.withheld("unhealthy"), green));

        claims.update(List.of(blue, green));

        assertThat(claims.ownKeys(blue)).isEmpty();
        assertThat(claims.ownKeys(green)).hasSize(1);
    }

    @Test
    void aKeyWithoutAPortIsSharedAndAnyOtherIsTheContainersOwn() {
        String classic = "elb/us-east-1/web/multiple";
        Publication web = web().label("rollcall.announce", API + "," + classic).with("--announce");
        Claims claims = new Claims();

        claims.update(List.of(web));

        assertThat(claims.ownKeys(web)).containsOnlyKeys("/lbManager/" + API + "/i-1:32768");
        assertThat(claims.sharedKeys(List.of(web))).containsOnlyKeys("/lbManager/" + classic + "/i-1");
        assertThat(web.announcements())
                .allSatisfy(one -> assertThat(claims.announcementOf(one.key())).contains(one));
    }

    private static Publication single(String id, int port) {
        return new SampleContainer(id)
                .port(80, "", port)
                .label("rollcall.announce", SINGLE)
                .startedAt(port)
                .with("--announce");
    }

    @Test
    void aContainerSupersedesNoRivalBeforeItIsHealthy() {
        Publication blue = single("a", 1);
        Claims claims = new Claims();

        claims.update(List.of(blue, single("b", 2).withheld("starting")));

        assertThat(claims.ownKeys(blue)).hasSize(1);
    }

    @Test
    void aServingRivalKeepsItsKeyUntilLbmanagerDeletesIt() {
        Publication blue = single("a", 1);
        Claims claims = new Claims();
        claims.update(List.of(blue));

        claims.update(List.of(blue, single("b", 2)));

        assertThat(claims.ownKeys(blue)).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"16, 32, 0", "17, 16, 1"})
    void theLimitOfTargetsAppliesToAllLabelsTogether(int second, int announced, int problems) {
        IntFunction<String> target = i -> ",alb/us-east-1/api" + i + "/multiple";
        Publication publication = web().label(
                        "rollcall.80.announce",
                        IntStream.range(0, 16).mapToObj(target).collect(Collectors.joining()))
                .label(
                        "rollcall.announce",
                        IntStream.range(16, 16 + second).mapToObj(target).collect(Collectors.joining()))
                .with("--announce");

        assertThat(publication.announcements()).hasSize(announced);
        assertThat(publication.problems()).hasSize(problems);
    }

    @ParameterizedTest
    @CsvSource({"multiple, multiple, 2", "single, multiple, 1", "multiple, single, 1"})
    void twoPortsShareALoadBalancerOnlyInClassMultiple(String first, String second, int announced) {
        Publication publication = web().port(81, "", 32769)
                .label("rollcall.80.announce", "alb/us-east-1/api/" + first)
                .label("rollcall.81.announce", "alb/us-east-1/api/" + second)
                .with("--announce");

        assertThat(publication.announcements()).hasSize(announced);
    }

    @Test
    void aClassicLoadBalancerNeedsItsPortOnThePrimaryAddress() {
        Publication publication = new SampleContainer("a")
                .port(80, "10.0.1.99", 80)
                .label("rollcall.80.announce", "elb/us-east-1/web/multiple")
                .with("--announce");

        assertThat(publication.announcements()).isEmpty();
        assertThat(publication.problems()).singleElement().asString().contains("10.0.1.99");
    }

    @ParameterizedTest
    @CsvSource({"10.0.1.7, 1", "10.0.1.99, 0"})
    void aDomainNameNeedsNoPortIfAllPortsHaveOneAddress(String second, int announced) {
        Publication publication = web().port(443, second, 443)
                .label("rollcall.announce", "route53/us-east-1/Z1/a.example.com/multiple")
                .with("--announce");

        assertThat(publication.announcements()).hasSize(announced);
    }

    @ParameterizedTest
    @CsvSource({"rollcall.announce, single, true", "rollcall.announce, multiple, false", "other, single, false"})
    void onlyARivalInClassSingleIsInspectedForItsStartTime(String label, String memberClass, boolean isInspected) {
        Publication publication =
                web().label(label, "alb/us-east-1/api/" + memberClass).with("--announce");

        assertThat(discovery("--announce").needsDetails(publication.container().listed()))
                .isEqualTo(isInspected);
    }

    @Test
    void aContainerOnTheHostsNetworkIsReachedAtItsOwnPort() {
        SampleContainer onHost = new SampleContainer("a")
                .port(8080, "", 0)
                .networkMode("host")
                .network("host", "", "")
                .label("rollcall.announce", API);

        assertThat(keys(onHost.with("--network", "host", "--announce")))
                .containsExactly("/lbManager/" + API + "/i-1:8080");
        assertThat(onHost.uninspected().with("--network", "host").problems())
                .anyMatch(problem -> problem.contains("details"));
    }

    @Test
    void missingDetailsAreAProblemOnlyIfTheyAreNeeded() {
        assertThat(web().uninspected().with().problems()).isEmpty();
        assertThat(web().uninspected().with("--dns", "x").problems()).hasSize(1);
    }

    @Test
    void aHostWithoutAnAddressGetsNoRecordAndAProblem() {
        Publication publication = web().on(new Host(Optional.empty(), Optional.empty(), Set.of()), "--dns", "x");

        assertThat(publication.dns().keys()).isEmpty();
        assertThat(publication.problems()).singleElement().asString().contains("--host-ip");
    }

    @ParameterizedTest
    @CsvSource({"10.0.1.7, 1", "fd00::7, 0"})
    void aPortOnlyForIpv6IsAWarningOnAHostWithIpv4(String address, int warnings) {
        Host host = new Host(Optional.of("i-1"), Optional.of(address), Set.of(address));
        SampleContainer web = new SampleContainer("a").port(80, "::", 1);

        assertThat(web.on(host, "--dns", "x").warnings()).hasSize(warnings);
        assertThat(web.label("rollcall.announce", API).on(host, "--announce").warnings())
                .hasSize(warnings);
    }

    @Test
    void aDeniedKeyOfAProjectIsReportedByItsName() {
        DnsRecords records = discovery("--dns", "example.com").dns().orElseThrow();
        DnsRecords.Result result =
                web().compose("shop", "web").with("--dns", "example.com").dns();
        String key = result.projectNames().keySet().iterator().next();

        assertThat(records.prefix()).isEqualTo("/skydns/com/example/");
        assertThat(key).startsWith("/skydns/com/example/compose/shop/web/");
        assertThat(result.projectNamesOf(Set.of(key))).isEqualTo(Map.of("web.shop.compose.example.com", key));
        assertThat(result.projectNamesOf(Set.of())).isEmpty();
    }

    @Test
    void aNameOfTheMaximumLengthIsNotShortened() {
        assertThat(DnsRecords.label("a".repeat(63))).isEqualTo("a".repeat(63));
    }
}
