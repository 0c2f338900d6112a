package io.github.rollcall.ec2;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.Moto;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Which instance this is: what the options say, and what the metadata service says. */
class IdentityTest {
    private static final String IPV6 = "/latest/meta-data/ipv6";

    @Command
    private static final class Options {
        @Mixin
        private IdentityOptions identity;
    }

    private static InstanceIdentity identity(String... arguments) {
        Options options = new Options();
        new CommandLine(options).parseArgs(arguments);
        return options.identity.instance();
    }

    private static InstanceIdentity read(MetadataServer server) {
        return new InstanceMetadataClient(
                        Map.of("AWS_EC2_METADATA_SERVICE_ENDPOINT", server.url().toString()))
                .identity();
    }

    @ParameterizedTest
    @CsvSource(
            nullValues = "-",
            value = {"10.0.0.5,10.0.0.5,-", "' 10.0.0.5 ',10.0.0.5,-", "FD00:0:0:0::5,fd00::5,fd00::5"})
    void anAddressIsBroughtIntoOneForm(String option, String privateIp, String ipv6) {
        assertThat(identity("--instance-id", "i-1", "--private-ip", option))
                .isEqualTo(new InstanceIdentity("i-1", privateIp, null, ipv6));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "web", "10.0.0", "10.0.0.256", "010.0.0.1", "fd00:::5", "10.0.0.5/24"})
    void whatIsNoAddressIsAMistakeInTheCall(String option) {
        assertThatThrownBy(() -> identity("--instance-id", "i-1", "--private-ip", option))
                .isInstanceOf(CommandLine.ParameterException.class)
                .hasRootCauseMessage("--private-ip is '" + option + "': expected an IPv4 or IPv6 address");
    }

    @Test
    void anInstanceHasAnIpv6AddressWhereTheServiceTellsOne() {
        try (MetadataServer server = MetadataServer.of("i-1", "10.0.0.5")) {
            assertThat(read(server)).isEqualTo(new InstanceIdentity("i-1", "10.0.0.5", Moto.REGION, null));
            server.with(IPV6, "FD00:0:0:0:0:0:0:5");
            assertThat(read(server)).isEqualTo(new InstanceIdentity("i-1", "10.0.0.5", Moto.REGION, "fd00::5"));
            server.with(IPV6, "<html>what?</html>");
            assertThat(read(server).ipv6()).isNull();
        }
    }

    @Test
    void anAddressThatTheServiceDoesNotTellNowIsAskedForAgain() {
        try (MetadataServer server = MetadataServer.of("i-1", "10.0.0.5").with(IPV6, "fd00::5")) {
            assertThat(read(server.failing(IPV6, 1)).ipv6()).isEqualTo("fd00::5");
            assertThatThrownBy(() -> read(server.failing(IPV6, 99))).hasMessageContaining("returned HTTP 503");
        }
    }
}
