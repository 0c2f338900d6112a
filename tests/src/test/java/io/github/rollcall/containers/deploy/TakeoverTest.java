package io.github.rollcall.containers.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.github.rollcall.containers.SampleContainer;
import io.github.rollcall.containers.discovery.Announcement;
import io.github.rollcall.containers.docker.ListedContainer;
import io.github.rollcall.containers.replica.InspectedReplica;
import io.github.rollcall.containers.replica.Reference;
import io.github.rollcall.containers.replica.ServiceDefinition;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.membership.internal.AwsMemberSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Applies the table to Docker's descriptions. The last cell has the result and a part of the expected sentence. */
class TakeoverTest {
    private static final Map<String, String> TARGETS = Map.of(
            "alb", "alb/us-east-1/api/multiple",
            "elb", "elb/us-east-1/web/multiple",
            "route53", "route53/us-east-1/Z1/api.example.com/multiple");

    private static void assertVerdict(
            InspectedReplica old, InspectedReplica next, List<Reference> references, String expected) {
        assertVerdict(
                new Takeover(List.of(old.read()), List.of(next.created().read()), List.of(), references), expected);
    }

    private static void assertVerdict(Takeover takeover, String expected) {
        assertVerdict(takeover.objections(), expected);
    }

    static void assertVerdict(List<Objection> objections, String expected) {
        if (expected == null) {
            assertThat(objections).isEmpty();
            return;
        }
        String[] parts = expected.split(": ", 2);
        assertThat(objections).singleElement().satisfies(objection -> {
            assertThat(objection.isRefusal() ? "refusal" : "warning").isEqualTo(parts[0]);
            assertThat(objection.sentence()).contains(parts[1]);
        });
    }

    private static InspectedReplica announcing(String target, String ports) {
        return new InspectedReplica()
                .label("rollcall.announce", TARGETS.get(target))
                .published(ports);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            elb     | 21100       | 21100       | refusal: share the host port 21100, and elb/us-east-1/web has the whole host
            elb     | 21100       | 21200-21299 | refusal: 21100 closes with the old replicas, and elb/us-east-1/web has the whole host
            elb     | 21100       | 21101       | refusal: #if-a-deployment-is-refused
            elb     | 21100       |             | refusal: 21100 closes
            elb     | 21200-21299 | 21300-21399 |
            elb     |             |             |
            route53 | 21100       | 21100       | refusal: has the whole host
            route53 | 21100       | 21200-21299 | refusal: has the whole host
            route53 | 21200-21299 | 21200-21299 |
            route53 | 21100       |             | warning: 21100 closes
            route53 |             |             |
            alb     | 21100       | 21100       | refusal: share the host port 21100; see
            alb     | 21100       | 21200-21299 | warning: 21100 closes
            """)
    void ports(String target, String old, String next, String expected) {
        assertVerdict(announcing(target, old), announcing(target, next), List.of(), expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'HostConfig': {'NetworkMode': 'container:ID'}                         | false | refusal: would stay in the network namespace
            'HostConfig': {'PidMode': 'container:ID'}                             | false | refusal: would be killed
            'HostConfig': {'PidMode': 'container:0123456789ab'}                   | false | refusal: would be killed
            'HostConfig': {'PidMode': 'container:other', 'IpcMode': 'host'}       | false |
            'HostConfig': {'IpcMode': 'container:ID'}                             | false | warning: IPC namespace
            'HostConfig': {'VolumesFrom': ['ID:ro']}                              | false | warning: keeps the volumes
            'HostConfig': {'Links': ['/shop-api-1:/front/api']}                   | false | refusal: front has a link
            'NetworkSettings': {'Networks': {'n': {'Links': ['shop-api-1:api']}}} | false | refusal: front has a link
            'NetworkSettings': {'Networks': {'n': {'Links': ['shop-api-1:api']}}} | true  |
            'NetworkSettings': {'Networks': {'n': {'Links': ['shop-api-10:a']}}}  | false |
            'NetworkSettings': {'Networks': {'n': {'Links': ['api:a', '01:b']}}}  | false |
            """)
    void otherContainers(String settings, boolean isOneOff, String expected) {
        JsonNode other = InspectedReplica.json(
                "{'Id': 'f', 'State': 'running', 'Names': ['/front'], 'Labels': {'com.docker.compose.oneoff': '%s'}, %s}"
                        .formatted(isOneOff, settings.replace("ID", InspectedReplica.ID)));
        InspectedReplica old = new InspectedReplica().mount("bind:/a/up:/uploads");

        List<Reference> references =
                Reference.of(ListedContainer.of(other, SampleContainer.ports(other)), other, List.of(old.read()));

        assertVerdict(old, new InspectedReplica().mount("bind:/b/up:/uploads"), references, expected);
    }

    /** The old replica has 10.0.2.5, fd00::5 and 02:42:0a:00:02:05 on the network lan. If it is fixed, so is its first address. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            fixed   | 1 | true  | 'networks': {'a': {'ipv4_address': '10.0.2.5'}}           | refusal: share the address 10.0.2.5 on the network lan
            dynamic | 1 | false | 'networks': {'a': {'ipv4_address': '10.0.2.5'}}           | refusal: share the address 10.0.2.5
            dynamic | 1 | true  | 'networks': {'a': {'ipv6_address': 'FD00:0::5'}}          | refusal: share the address fd00::5
            dynamic | 1 | true  | 'networks': {'a': {'ipv4_address': '10.0.2.6'}}           |
            dynamic | 2 | true  | 'networks': {'a': {'ipv4_address': '10.0.2.6'}}           | refusal: share the address 10.0.2.6
            dynamic | 1 | true  | 'networks': {'b': {'ipv4_address': '10.0.2.5'}}           |
            stopped | 1 | true  | 'networks': {'a': {'ipv4_address': '10.0.2.5'}}           |
            fixed   | 1 | true  | 'networks': {'a': {'ipv4_address': '10.0.2.6'}}           | warning: no new replica has the address 10.0.2.5
            fixed   | 2 | true  | 'networks': {'a': null}                                   | warning: no new replica has the address 10.0.2.5
            dynamic | 2 | true  | 'networks': {'a': null}                                   |
            dynamic | 1 | true  | 'networks': {'a': {'mac_address': 'MAC'}}                 | refusal: share the MAC address 02:42:0a:00:02:05
            dynamic | 1 | false | 'networks': {'a': {'mac_address': 'MAC'}}                 | warning: gives the MAC address
            stopped | 1 | true  | 'networks': {'a': {'mac_address': 'MAC'}}                 |
            dynamic | 1 | true  | 'mac_address': 'MAC', 'networks': {'a': null, 'b': null}  | refusal: MAC address
            dynamic | 1 | true  | 'mac_address': 'MAC', 'networks': {'a': null, 'b': {'priority': 1}} |
            dynamic | 1 | true  | 'mac_address': 'MAC', 'networks': {'a': {'mac_address': '02:00:00:00:00:01'}} |
            dynamic | 2 | true  | 'mac_address': 'MAC', 'network_mode': 'bridge'            | warning: on the network bridge
            """)
    void addresses(String kind, int count, boolean hasTarget, String settings, String expected) {
        InspectedReplica old = new InspectedReplica()
                .onNetwork(
                        "'IPAddress': '10.0.2.5', 'GlobalIPv6Address': 'fd00::5', 'MacAddress': '02:42:0a:00:02:05', 'IPAMConfig': "
                                + (kind.equals("dynamic") ? "null" : "{'IPv4Address': '10.0.2.5'}"));
        if (kind.equals("stopped")) {
            old = old.stopped().onNetwork("'IPAddress': '', 'MacAddress': '02:42:0a:00:02:05'");
        }
        InspectedReplica next = hasTarget ? announcing("alb", "21200-21299") : new InspectedReplica();
        JsonNode model = InspectedReplica.json(
                "{'networks': {'a': {'name': 'lan'}, 'b': {'name': 'other'}}, 'services': {'api': {%s}}}"
                        .formatted(settings.replace("MAC", "02:42:0A:00:02:05")));

        assertVerdict(
                new Takeover(
                        List.of(old.read()),
                        Collections.nCopies(count, next.created().read()),
                        ServiceDefinition.of(model, "api").fixedAddresses(),
                        List.of()),
                expected);
    }

    @ParameterizedTest
    @CsvSource({"backend, warning: has the name backend", "shop_api_1,", "shop-api-12.rollcall-draining,"})
    void names(String name, String expected) {
        assertVerdict(new InspectedReplica().name(name), new InspectedReplica(), List.of(), expected);
    }

    @Test
    void onlyAnAddressThatGoesAwayNeedsTheLingerOfRoute53() {
        assertThat(departures("21200-21299")).isEmpty();
        try (Simulation time = new Simulation(1);
                StrictAws aws = new StrictAws(time)) {
            AwsMemberSource source = new AwsMemberSource(aws.clients("deploy", 0));
            List<Announcement> departing = departures(null);
            LingerRule chosen = new LingerRule(source, SampleReplicas.request(null), departing);
            LingerRule given = new LingerRule(source, SampleReplicas.request("linger=30"), departing);

            assertThat(new LingerRule(source, SampleReplicas.request(null), List.of()).linger())
                    .hasSeconds(30);
            assertThat(chosen.linger()).hasSeconds(120);
            assertThat(given.linger()).hasSeconds(30);
            assertThat(departing).singleElement().satisfies(member -> {
                assertThat(chosen.lateRequests(member)).isEmpty();
                assertThat(given.lateRequests(member).orElseThrow().sentence())
                        .contains("can be cached by clients")
                        .endsWith("give --linger 120s");
            });
        }
    }

    private static List<Announcement> departures(String ports) {
        return new HandoverRule(
                        List.of(announcing("route53", ports).read()),
                        List.of(announcing("route53", ports).created().read()),
                        new MemberStates(Map.of(), Map.of()))
                .departingMembers()
                .toList();
    }
}
