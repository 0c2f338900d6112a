package io.github.rollcall.elbpresence.daemon;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The TCP sockets of this host at one moment. A process whose files this user may not list has none. Not thread-safe. */
@NullMarked
final class TcpSockets {
    // These are columns of /proc/net/tcp.
    private static final int LOCAL_ADDRESS = 1;
    private static final int STATE = 3;
    private static final int INODE = 9;

    private static final String LISTEN = "0A";

    private record Socket(int localPort, boolean isListening) {}

    /** The key is the target of a link in {@code /proc/PID/fd}. The table is read when it is first needed. */
    private @Nullable Map<String, Socket> table;

    Set<Integer> listeningPorts(long pid) {
        return of(pid).filter(Socket::isListening).map(Socket::localPort).collect(Collectors.toSet());
    }

    /** Returns true if the process has a connection that was accepted on one of these ports. */
    boolean hasConnection(long pid, Set<Integer> ports) {
        return !ports.isEmpty() && of(pid).anyMatch(socket -> !socket.isListening && ports.contains(socket.localPort));
    }

    private Stream<Socket> of(long pid) {
        List<String> links;
        try (Stream<Path> files = Files.list(Path.of("/proc", String.valueOf(pid), "fd"))) {
            links = files.flatMap(TcpSockets::target).toList();
        } catch (IOException | UncheckedIOException exitedOrForeign) {
            return Stream.empty();
        }
        return links.stream()
                .filter(link -> link.startsWith("socket:"))
                .flatMap(link -> Optional.ofNullable(table().get(link)).stream());
    }

    private static Stream<String> target(Path link) {
        try {
            return Stream.of(Files.readSymbolicLink(link).toString());
        } catch (IOException closed) {
            return Stream.empty();
        }
    }

    private Map<String, Socket> table() {
        if (table == null) {
            table = new HashMap<>(read("tcp"));
            table.putAll(read("tcp6"));
        }
        return table;
    }

    private static Map<String, Socket> read(String protocol) {
        try (Stream<String> lines = Files.lines(Path.of("/proc/net", protocol))) {
            return lines.skip(1)
                    .map(line -> line.strip().split(" +", -1))
                    .collect(Collectors.toMap(
                            row -> "socket:[" + row[INODE] + "]", TcpSockets::socket, (first, second) -> first));
        } catch (IOException | UncheckedIOException disabledProtocol) {
            return Map.of();
        }
    }

    private static Socket socket(String[] row) {
        String address = row[LOCAL_ADDRESS];
        return new Socket(Integer.parseInt(address.substring(address.indexOf(':') + 1), 16), row[STATE].equals(LISTEN));
    }
}
