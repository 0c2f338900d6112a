package io.github.rollcall.check.internal;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.HttpCall;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/**
 * Checks that a daemon could listen on the address of {@code --http}.
 *
 * <p>{@code --http} is checked even with options that never open the port, such as {@code --once}.
 */
@NullMarked
final class HttpPortCheck {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int MAX_METRICS_BYTES = 16 * 1024 * 1024;
    private static final String OTHER_PORT = "choose another port";

    private HttpPortCheck() {}

    /**
     * Tests the address.
     *
     * @param hostPort the value of the option, whose syntax is already validated
     * @param tool the name of the tool, which may be running during the check
     */
    static Finding of(String hostPort, String tool) {
        int colon = hostPort.lastIndexOf(':');
        String host = hostPort.substring(0, colon);
        int port = Integer.parseInt(hostPort.substring(colon + 1));
        InetSocketAddress address = host.isEmpty() ? new InetSocketAddress(port) : new InetSocketAddress(host, port);
        if (address.isUnresolved()) {
            return failed(hostPort, "unknown host", "use an address of this host");
        }
        try {
            bind(new InetSocketAddress(address.getAddress(), 0));
        } catch (IOException e) {
            return failed(hostPort, RollcallException.reason(e), "use an address of this host");
        }
        try {
            bind(address);
            return Finding.ok(hostPort + " is free");
        } catch (IOException e) {
            return unavailable(hostPort, address, tool, RollcallException.reason(e));
        }
    }

    /** The socket allows reuse and never listens, so it does not block a daemon that starts at the same moment. */
    private static void bind(InetSocketAddress address) throws IOException {
        try (Socket socket = new Socket()) {
            socket.setReuseAddress(true);
            socket.bind(address);
        }
    }

    private static Finding unavailable(String hostPort, InetSocketAddress address, String tool, String reason) {
        try {
            if (isServedBy(tool, address)) {
                return Finding.notChecked("a running " + tool + " listens on " + hostPort
                        + ", which is normal if it has this command line");
            }
        } catch (SocketTimeoutException e) {
            return Finding.warning(hostPort + " is used by a program that does not respond", OTHER_PORT);
        } catch (IOException | URISyntaxException e) {
            return failed(hostPort, reason, OTHER_PORT);
        }
        return failed(hostPort, reason, OTHER_PORT);
    }

    /** Reads the metrics, because a request for the status page makes a daemon call AWS. */
    private static boolean isServedBy(String tool, InetSocketAddress address) throws IOException, URISyntaxException {
        InetAddress host =
                address.getAddress().isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : address.getAddress();
        URI metrics = new URI("http", null, host.getHostAddress(), address.getPort(), "/metrics", null, null);
        return HttpCall.get(metrics, TIMEOUT)
                .sizeLimit(MAX_METRICS_BYTES)
                .send()
                .text()
                .lines()
                .anyMatch(line -> line.startsWith("rollcall_build_info{") && line.contains("tool=\"" + tool + "\""));
    }

    private static Finding failed(String hostPort, String reason, String remedy) {
        return Finding.failed(ExitCode.CONFIG, "cannot listen on " + hostPort + ": " + reason, remedy);
    }
}
