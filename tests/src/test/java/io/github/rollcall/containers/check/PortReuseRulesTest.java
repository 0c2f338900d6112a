package io.github.rollcall.containers.check;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.containers.SampleContainer;
import io.github.rollcall.containers.discovery.Publication;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares the announced service shop/api with one other container, which is not selected. */
class PortReuseRulesTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
            # api's address, setting and port; the other's address, setting, port, project, service and target group; a warning
            0.0.0.0,  '',          32768, 0.0.0.0,   '',          32769, shop,  admin, admin, true
            0.0.0.0,  0,           32768, 10.0.1.7,  '',          32769, other, api,   api-2, true
            0.0.0.0,  '',          32768, 0.0.0.0,   '',          32769, shop,  api,   admin, false
            0.0.0.0,  '',          32768, 0.0.0.0,   '',          32769, green, api,   api,   false
            0.0.0.0,  '',          32768, 127.0.0.1, '',          32769, shop,  admin, admin, false
            10.0.1.7, '',          32768, 10.0.1.8,  '',          32769, shop,  admin, admin, false
            10.0.1.7, '',          32768, 10.0.1.7,  '',          32769, shop,  admin, admin, true
            10.0.1.7, '',          32768, 0.0.0.0,   '',          32769, shop,  admin, admin, true
            0.0.0.0,  '',          32768, 0.0.0.0,   8080,        8080,  shop,  admin, admin, false
            0.0.0.0,  20000-20099, 20000, 0.0.0.0,   '',          32769, shop,  admin, admin, false
            0.0.0.0,  40000-40099, 40000, 0.0.0.0,   '',          32769, shop,  admin, admin, true
            0.0.0.0,  20000-20099, 20099, 0.0.0.0,   20100-20199, 20100, shop,  admin, admin, false
            0.0.0.0,  20000-20100, 20000, 0.0.0.0,   20100-20199, 20101, shop,  admin, admin, true
            0.0.0.0,  8080,        8080,  0.0.0.0,   8000-8080,   8000,  shop,  admin, admin, true
            0.0.0.0,  8080,        8080,  0.0.0.0,   21200-21299, 21200, shop,  admin, admin, false
            """)
    void onlyAnotherServiceThatCanGetThePortIsAWarning(
            String address,
            String setting,
            int port,
            String otherAddress,
            String otherSetting,
            int otherPort,
            String project,
            String service,
            String group,
            boolean warns) {
        Publication api = new SampleContainer("a")
                .compose("shop", "api")
                .port(80, address, port)
                .port(9090, address, 50_000)
                .label("rollcall.80.announce", "alb/us-east-1/api/multiple")
                .with("--announce");
        Publication other = new SampleContainer("b")
                .compose(project, service)
                .port(80, otherAddress, otherPort)
                .label("rollcall.announce", "alb/us-east-1/" + group + "/multiple")
                .with("--announce");

        Finding finding = PortReuseCheck.of(
                List.of(api),
                List.of(api.container().listed(), other.container().listed()),
                id -> Optional.of(portBindings(id.equals(api.id()) ? setting : otherSetting)));

        assertThat(finding.detail())
                .containsPattern(
                        warns ? "of shop-api-1 .*: " + other.container().name() + "$" : "^no announced port");
        assertThat(finding.remedy().endsWith("#announced-ports")).isEqualTo(warns);
    }

    private static JsonNode portBindings(String hostPort) {
        ObjectNode bindings = JsonNodeFactory.instance.objectNode();
        bindings.putArray("80/tcp").addObject().put("HostPort", hostPort);
        return bindings;
    }
}
