package io.github.rollcall.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that every listener of the tests, the benchmarks and the demo gets its address from {@code Ports}. */
class ListenersTest {
    private static final List<String> FOLDERS =
            List.of("tests/src/main/java", "tests/src/test/java", "tests/bench.d", "tests/release.d", "examples/demo");

    /** These files implement or test the rule. */
    private static final Set<String> RULE = Set.of("PortRange.java", "PortsTest.java", "ListenersTest.java");

    /** The other listeners, each with the file that may open it. */
    private static final Map<String, List<String>> EXCEPTIONS = Map.of(
            // The second call only probes a port, and does not listen.
            "Ports.java",
                    List.of(
                            "createServerSocket(next(), backlog, InetAddress.getLoopbackAddress())",
                            ".bind(new InetSocketAddress(host, port))"),
            // These two are in a private network namespace.
            "Ipv6OnlyHostTest.java", List.of("HttpServer.create(new InetSocketAddress(8000), 0)"),
            "Vpc.java", List.of(".bind(new InetSocketAddress(SERVICES, port))"),
            // This test shows that a tool accepts port 0. Nothing calls that port.
            "EtcdPresenceJsonLogTest.java", List.of("port 0"));

    /** Each pattern matches a call that opens a listener, up to the end of the statement. A literal start keeps the search fast. */
    private static final List<Pattern> CALLS = Stream.of(
                    "HttpServer\\.create\\(",
                    "HttpsServer\\.create\\(",
                    "new ServerSocket\\((?!\\))",
                    "new DatagramSocket\\(",
                    "createServerSocket\\(",
                    "ServerBuilder\\.for(Address|Port)\\(",
                    "new WireMockServer\\(",
                    "new ChromeDriverService\\.Builder\\(",
                    "\\.bind\\(\\s*(new InetSocketAddress|\\w+(, \\d+)?\\))")
            .map(call -> Pattern.compile(call + "[^;]*"))
            .toList();

    /** Matches an address with port 0 that a test gives to a program. */
    private static final Pattern PORT_ZERO = Pattern.compile(":0(?<=(\\.\\d{1,3}|localhost|]|=|[ (]\"):0)[\" ,]");

    @Test
    void everyListenerGetsItsAddressFromPorts() throws IOException {
        Map<String, List<String>> found = new TreeMap<>();
        for (String folder : FOLDERS) {
            for (Path file : Parsed.files(folder)) {
                String name = file.getFileName().toString();
                if (!RULE.contains(name)) {
                    otherListeners(Files.readString(file))
                            .forEach(listener -> found.computeIfAbsent(name, _ -> new ArrayList<>())
                                    .add(listener));
                }
            }
        }

        assertThat(found).as("listeners that do not use Ports").isEqualTo(new TreeMap<>(EXCEPTIONS));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "HttpServer.create(new InetSocketAddress(loopback, 0), 0); Ports.next();",
                "HttpsServer.create(\n anyPort, 0);",
                "new ServerSocket(0);",
                "new ServerSocket(0, 1, Ports.loopback().getAddress());",
                "factory.createServerSocket(port);",
                "socket.bind(null);",
                "socket.bind(address);",
                "channel.bind(new InetSocketAddress(0));",
                "NettyServerBuilder.forPort(0).build();",
                "new WireMockServer(options().dynamicPort());",
                "tool.args(\"--http\", \"127.0.0.1:0\", \"--port\", \"\" + Ports.next());",
                "tool.args(\"--http=:0\");"
            })
    void anotherWayToListenIsFound(String code) {
        assertThat(otherListeners(code)).hasSize(1);
    }

    private static List<String> otherListeners(String source) {
        Stream<String> calls = CALLS.stream()
                .flatMap(call -> call.matcher(source).results())
                .map(MatchResult::group)
                .filter(statement -> !statement.contains("Ports.") || statement.contains("(0"));
        return Stream.concat(calls, PORT_ZERO.matcher(source).results().map(_ -> "port 0"))
                .toList();
    }
}
