package io.github.rollcall.loadbalancer.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.Ec2Reader;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MembershipSearch;
import io.github.rollcall.loadbalancer.TargetGroupClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostAddressesTest {
    @ParameterizedTest
    @CsvSource({
        "same,   10.0.0.5,        inside,  OWN",
        "peered, 10.0.0.5,        outside, OWN",
        "peered, 10.0.0.5,        inside,  POSSIBLE_STRANGER",
        "peered, 10.0.0.6,        outside, UNRELATED",
        "same,   10.0.1.15,       inside,  UNRELATED",
        "same,   10.0.1.16,       inside,  OWN",
        "same,   10.0.1.31,       inside,  OWN",
        "same,   10.0.1.32,       inside,  UNRELATED",
        "peered, 10.0.1.17,       outside, OWN",
        "peered, 10.0.1.17,       inside,  POSSIBLE_STRANGER",
        "same,   fd00:1:1:1:2::9, inside,  OWN",
        "same,   fd00:1:1:1:3::9, inside,  UNRELATED",
    })
    void theRuleAndTheSearchAgreeAboutAListedAddress(String vpc, String address, String zone, Belonging expected) {
        try (Simulation simulation = new Simulation()) {
            StrictAws aws = new StrictAws(simulation);
            aws.instance("i-1").addresses("10.0.0.5").prefixes("10.0.1.16/28", "fd00:1:1:1:2::/80");
            if (vpc.equals("peered")) {
                aws.instance("i-1").inVpc("vpc-peered");
            }
            if (zone.equals("outside")) {
                aws.ipTargetGroup("web").outsideVpc(address);
            }
            aws.ipTargetGroup("web").register(new Member(address, 8080));
            AwsClients clients = aws.clients("test", 0);

            HostAddresses host =
                    HostAddresses.of(Ec2Reader.of(clients).instance("i-1").orElseThrow());
            TargetGroupClient group = TargetGroupClient.find(clients, TargetGroupClient.Ref.parse("web"));
            List<String> found = new ArrayList<>();
            new MembershipSearch(clients, () -> new InstanceIdentity("i-1", null, null, null), Optional::empty)
                    .resumeWithAddressLookup(one -> found.add(one.instance().privateIp()));

            assertThat(group.health()).map(row -> host.judge(row, group.vpc())).containsExactly(expected);
            assertThat(found).isEqualTo(expected == Belonging.OWN ? List.of(address) : List.of());
        }
    }

    @ParameterizedTest
    @CsvSource({"i-1, OWN", "i-2, UNRELATED", "10.0.0.5, OWN", "10.0.0.6, OWN", "10.0.0.7, POSSIBLE_STRANGER"})
    void anIdAndAnAddressOfAnUnknownVpcCountEverywhere(String id, Belonging expected) {
        HostAddresses host = HostAddresses.of(
                "i-1", Map.of("", Set.of("10.0.0.5"), "vpc-a", Set.of("10.0.0.4/30"), "vpc-b", Set.of("10.0.0.6")));

        assertThat(host.judge(id, Optional.of("vpc-b"))).isEqualTo(expected);
    }
}
