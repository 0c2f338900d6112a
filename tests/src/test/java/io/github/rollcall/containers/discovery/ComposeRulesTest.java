package io.github.rollcall.containers.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.containers.SampleContainer;
import io.github.rollcall.containers.publish.Conflict;
import io.github.rollcall.containers.publish.NameClashes;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules for Compose projects, for addresses that other hosts cannot reach, and for labels that have no effect. */
class ComposeRulesTest {
    private static final String API = "alb/us-east-1/api/multiple";
    private static final String[] BOTH = {"--announce", "--dns", "x"};

    private static SampleContainer boundTo(String address) {
        return new SampleContainer("a").port(80, address, 8080);
    }

    private static List<String> members(Publication publication) {
        return publication.announcements().stream()
                .map(one -> one.member().member().toString())
                .toList();
    }

    @Test
    void aOneOffContainerKeepsOnlyItsOwnKeys() {
        SampleContainer container =
                boundTo("").compose("shop", "api").label("rollcall.announce", API + ",elb/us-east-1/web/single");
        assertThat(container
                        .label("com.docker.compose.oneoff", "False")
                        .with(BOTH)
                        .announcements())
                .hasSize(2);

        Publication oneOff =
                container.label("com.docker.compose.oneoff", "True").with(BOTH);

        assertThat(oneOff.announcements()).isEmpty();
        assertThat(oneOff.dns().keys()).isEmpty();
        assertThat(oneOff.ports()).hasToString("{80=172.17.0.1:8080}");
        assertThat(oneOff.problems()).isEmpty();
        assertThat(oneOff.notes()).singleElement().asString().contains("docker compose run");
    }

    @ParameterizedTest
    @ValueSource(strings = {"172.17.0.1", "172.18.0.1", "169.254.1.1", "127.0.0.2"})
    void anAddressInsideTheHostIsGivenToNoLoadBalancer(String address) {
        String targets = API + " " + API + "/ip elb/us-east-1/web/multiple route53/us-east-1/Z1/a.example.com/multiple";
        Publication publication =
                boundTo(address).label("rollcall.80.announce", targets).with(BOTH);

        assertThat(publication.announcements()).isEmpty();
        assertThat(publication.problems()).hasSize(4).allMatch(problem -> problem.contains("only on " + address));
        assertThat(publication.ports()).hasToString("{80=" + address + ":8080}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"172.17.0.1", "172.18.0.1", "169.254.1.1"})
    void anAddressThatLocalContainersReachKeepsItsRecord(String address) {
        Publication publication =
                boundTo(address).label("rollcall.service", "db").with(BOTH);

        assertThat(publication.dns().names()).containsExactly("db.x");
        assertThat(publication.dns().keys().values()).containsExactly(dnsRecord(address, 8080));
        assertThat(publication.problems()).isEmpty();
        assertThat(publication.warnings()).singleElement().asString().contains(address, "other hosts cannot reach");
    }

    @Test
    void aLoopbackAddressGetsNoRecord() {
        Publication publication = boundTo("127.0.0.2").with(BOTH);

        assertThat(publication.dns().keys()).isEmpty();
        assertThat(publication.problems()).isEmpty();
        assertThat(publication.warnings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"172.17.0.1, 172.17.0.1, 8080", "10.0.1.9, 10.0.1.9, 8080", "::, 192.168.0.7, 9090"})
    void aRecordKeepsTheListedBindingUnlessItHasTheWrongIpVersion(String listed, String address, int port) {
        Host host = new Host(Optional.of("i-1"), Optional.of("192.168.0.7"), Set.of("192.168.0.7"));
        Publication publication = boundTo(listed).port(80, "192.168.0.7", 9090).on(host, BOTH);

        assertThat(publication.dns().keys().values()).containsExactly(dnsRecord(address, port));
    }

    private static String dnsRecord(String address, int port) {
        return "{\"host\":\"" + address + "\",\"port\":" + port + ",\"ttl\":10}";
    }

    @Test
    void anInstanceIsAnnouncedOnlyForItsPrimaryAddress() {
        String targets = API + " alb/us-east-1/byip/multiple/ip";
        assertThat(members(
                        boundTo("10.0.1.7").label("rollcall.announce", targets).with(BOTH)))
                .containsExactly("i-1:8080", "10.0.1.7:8080");

        SampleContainer secondary = boundTo("10.0.1.9").label("rollcall.announce", targets);
        assertThat(members(secondary.with(BOTH))).containsExactly("10.0.1.9:8080");
        assertThat(secondary.with(BOTH).problems()).singleElement().asString().contains("connects to 10.0.1.7");

        Publication unknown = secondary.on(new Host(Optional.of("i-1"), Optional.empty(), Set.of()), "--announce");
        assertThat(members(unknown)).contains("i-1:8080");
        assertThat(unknown.warnings()).singleElement().asString().contains("--private-ip");
    }

    @Test
    void aReachableBindingIsPreferredForLoadBalancers() {
        Host host = new Host(Optional.of("i-1"), Optional.of("192.168.0.7"), Set.of("192.168.0.7"));
        Publication publication = boundTo("172.17.0.1")
                .port(80, "192.168.0.7", 9090)
                .label("rollcall.announce", API)
                .on(host, BOTH);

        assertThat(members(publication)).containsExactly("i-1:9090");
        assertThat(publication.ports()).hasToString("{80=172.17.0.1:8080}");
        assertThat(publication.problems()).isEmpty();
    }

    @Test
    void aBridgeAddressGetsNoWarningIfItIsTheHostsAddress() {
        Host host = new Host(Optional.empty(), Optional.of("172.17.0.1"), Set.of());

        Publication publication = boundTo("172.17.0.1").on(host, "--dns", "x");

        assertThat(publication.dns().keys()).hasSize(1);
        assertThat(publication.warnings()).isEmpty();
    }

    @Test
    void anAddressThatMayBeReachableIsAnnouncedWithAWarning() {
        Publication onBridge = new SampleContainer("a")
                .port(80, "", 0)
                .network("shop_default", "172.18.0.2", "")
                .label("rollcall.announce", API)
                .with("--announce", "--network", "shop_default");
        Publication onIpv6 = boundTo("::").label("rollcall.announce", API).with(BOTH);

        assertThat(members(onBridge)).containsExactly("172.18.0.2:80");
        assertThat(onBridge.warnings()).singleElement().asString().contains("bridge network shop_default");
        assertThat(onIpv6.warnings()).singleElement().asString().contains("only for IPv6");
        assertThat(boundTo("::").port(80, "0.0.0.0", 8080).with(BOTH).warnings())
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            rollcall.80.announce:alb/us-east-1/x/multiple | ``  | write NAME=VALUE
            rollcall.service: db                          | ``  | write NAME=VALUE
            rollcall.8080.service                         | db  | 8080 is the port on the host; use the container's port, 80
            rollcall.8080.announce | alb/us-east-1/x/multiple   | 8080 is the port on the host
            rollcall.81.service                           | db  | port 81 is not published
            rollcall.80/tcp.service                       | db  | write the port as 80
            rollcall.web.service                          | db  | 'web' is not a port
            rollcall.announce                             | `,` | names no target
            rollcall.servce                               | ``  | the label is unknown
            Rollcall.announce                             | x   | the label is unknown
            rolcall.announce                              | x   | the label is unknown
            rollcall_announce                             | x   | the label is unknown
            "rollcall.announce                            | x   | the label is unknown
            com.example.rollcall.80.announce              | x   | the label is unknown
            """)
    void aLabelWithoutEffectIsReported(String name, String value, String explanation) {
        assertThat(boundTo("").label(name, value).with(BOTH).problems())
                .singleElement()
                .asString()
                .contains(name, explanation);
    }

    @Test
    void otherLabelsAreNotReported() {
        Publication publication = boundTo("")
                .label("rollcall.announce", "")
                .label("rollcall.enable", "true")
                .label("io.github.rollcall.version", "1")
                .label("rollback", "x")
                .with(BOTH);

        assertThat(publication.problems()).isEmpty();
        assertThat(publication.warnings()).isEmpty();
    }

    @Test
    void aRegistratorSettingWithTheHostsPortIsAWarning() {
        assertThat(boundTo("").variable("SERVICE_8080_NAME", "db").with(BOTH).warnings())
                .singleElement()
                .asString()
                .contains("SERVICE_8080_NAME is ignored: 8080 is the port on the host");
    }

    @ParameterizedTest
    @CsvSource({
        "container:0123456789abcdef, set the label on that container",
        "host, #containers-without-published-ports",
        "none, has no network"
    })
    void theRemedyFitsTheNetworkMode(String mode, String remedy) {
        Publication publication = new SampleContainer("a")
                .networkMode(mode)
                .label("rollcall.announce", API)
                .label("rollcall.service", "db")
                .with(BOTH);

        assertThat(publication.problems())
                .hasSize(2)
                .allMatch(problem -> problem.contains(remedy) && !problem.contains("with -p"));
    }

    @Test
    void aProjectsNameIsNotBelowTheNameOfAService() {
        Publication db = boundTo("").compose("Shop", "db").with(BOTH);

        assertThat(db.dns().names()).containsExactly("db.shop.compose.x", "db.x");
        assertThat(db.dns().keys().keySet()).hasSize(2).noneMatch(key -> key.startsWith("/skydns/x/shop/"));
    }

    @Test
    void aProjectsNameIsOmittedIfItIsTooLongForDns() {
        String domain = "d".repeat(60) + "." + "e".repeat(60);
        Publication publication =
                boundTo("").compose("p".repeat(60), "s".repeat(60)).with("--dns", domain);

        assertThat(publication.dns().keys()).hasSize(1);
        assertThat(publication.warnings()).singleElement().asString().contains("too long");
    }

    @Test
    void onlyADefaultNameThatAnotherProjectHasIsAClash() {
        Publication shop = boundTo("").compose("shop", "db").with(BOTH);
        Publication replica =
                new SampleContainer("b").port(80, "", 1).compose("shop", "db").with(BOTH);
        Publication blog =
                new SampleContainer("c").port(80, "", 2).compose("blog", "db").with(BOTH);
        Publication chosen = boundTo("")
                .compose("shop", "db")
                .label("rollcall.service", "db")
                .with(BOTH);
        // Version 0.3.0 writes no record below the project.
        Publication old = new SampleContainer("d")
                .port(80, "", 3)
                .label("com.docker.compose.service", "db")
                .with(BOTH);

        assertThat(clashes(shop, replica, old)).isEmpty();
        assertThat(clashes(chosen, blog)).isEmpty();
        assertThat(clashes(shop, replica, blog))
                .singleElement()
                .asString()
                .contains("db.x also resolves to project 'blog'; the name db.shop.compose.x");
    }

    private static List<String> clashes(Publication local, Publication... remote) {
        List<String> keys = Stream.concat(Stream.of(local), Stream.of(remote))
                .flatMap(one -> one.dns().keys().keySet().stream())
                .toList();
        return NameClashes.find(
                        SampleContainer.discovery(BOTH).dns().orElseThrow(),
                        prefix -> keys.stream()
                                .filter(key -> key.startsWith(prefix))
                                .toList(),
                        List.of(local))
                .stream()
                .map(Conflict::sentence)
                .toList();
    }
}
