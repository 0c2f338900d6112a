package io.github.rollcall.tool.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.junit.jupiter.api.Test;

class HostNetworkTest {
    private static final String HEADER =
            "Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\tMTU\tWindow\tIRTT\n";
    private static final String LINK_LOCAL = "fe800000000000000000000000000001 02 40 20 80 eth0\n";
    private static final String GLOBAL = "20010db8000000000000000000000001 02 80 00 80 eth0\n";

    private static byte[] address(int a, int b, int c, int d) {
        return new byte[] {(byte) a, (byte) b, (byte) c, (byte) d};
    }

    private static String route(byte[] destination, byte[] mask, int flags) {
        return "eth0\t%08X\t00000000\t%04X\t0\t0\t0\t%08X\t0\t0\t0\n"
                .formatted(number(destination), flags, number(mask));
    }

    private static int number(byte[] address) {
        return ByteBuffer.wrap(address).order(ByteOrder.nativeOrder()).getInt();
    }

    @Test
    void aHostWithAnIpv4DefaultRouteOrWithoutIpv6IsLeftAlone() {
        assertThat(HostNetwork.parse(HEADER + route(new byte[4], new byte[4], 3), GLOBAL)
                        .isIpv6Only())
                .isFalse();
        assertThat(HostNetwork.parse(HEADER, LINK_LOCAL).isIpv6Only()).isFalse();
        assertThat(HostNetwork.parse("a b c d e f g h", GLOBAL).isIpv6Only()).isFalse();
        assertThat(HostNetwork.parse("", "").mayReach(address(192, 0, 2, 1))).isTrue();
    }

    @Test
    void aHostWithOnlyIpv6StillReachesItsLocalIpv4Networks() {
        String docker = route(address(172, 17, 0, 0), address(255, 255, 0, 0), 1);
        String unreachableDefault = route(new byte[4], new byte[4], 0x201);

        HostNetwork network = HostNetwork.parse(HEADER + unreachableDefault + docker, LINK_LOCAL + GLOBAL);

        assertThat(network.isIpv6Only()).isTrue();
        assertThat(network.mayReach(address(172, 17, 0, 2))).isTrue();
        assertThat(network.mayReach(address(127, 0, 0, 1))).isTrue();
        assertThat(network.mayReach(new byte[16])).isTrue();
        assertThat(network.mayReach(address(192, 0, 2, 1))).isFalse();
    }
}
