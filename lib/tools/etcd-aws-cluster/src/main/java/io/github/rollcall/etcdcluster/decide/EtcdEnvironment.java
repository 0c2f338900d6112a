package io.github.rollcall.etcdcluster.decide;

import io.github.rollcall.etcdcluster.files.OutputFile;
import io.github.rollcall.etcdcluster.node.ClusterOptions;
import io.github.rollcall.etcdcluster.observe.ClusterView;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What is printed for etcd or etcdctl: {@code KEY=value} lines without quotes, which systemd, a shell and Docker read the same
 * way. Written whole or not at all. Immutable.
 *
 * @param lines in the order in which they are printed; none where there is nothing to tell
 */
public record EtcdEnvironment(List<String> lines) {
    public static final EtcdEnvironment NOTHING = new EtcdEnvironment(List.of());

    private static final String PRINTABLE = "[A-Za-z0-9_.:/,=@%+\\[\\]-]+";

    /** etcd does not start if one of these variables has a value beside an initial cluster. It ignores an empty variable. */
    private static final List<String> DISCOVERY =
            List.of("ETCD_DISCOVERY", "ETCD_DISCOVERY_SRV", "ETCD_DISCOVERY_ENDPOINTS", "ETCD_DISCOVERY_TOKEN");

    /** @throws RollcallException configuration when a value would need quotes */
    public EtcdEnvironment {
        lines.forEach(EtcdEnvironment::checkPrintable);
    }

    public static EtcdEnvironment ofFounder(ClusterView view, String initialCluster) {
        return ofMember(view, "new", initialCluster, view.token());
    }

    /** The state is "existing", so that these parameters cannot start an empty member with the ids of the restored cluster. */
    public static EtcdEnvironment ofRestoredFounder(ClusterView view, String initialCluster) {
        return ofMember(view, "existing", initialCluster, view.foundingToken());
    }

    public static EtcdEnvironment ofExistingMember(ClusterView view, String initialCluster) {
        return ofMember(view, "existing", initialCluster, view.token());
    }

    /** etcd ignores the token if it has data, so a token that cannot be printed is replaced. */
    public static EtcdEnvironment ofRestart(ClusterView view, String initialCluster) {
        String token = view.token().matches(PRINTABLE) ? view.token() : ClusterOptions.FALLBACK_TOKEN;
        return ofMember(view, "existing", initialCluster, token);
    }

    private static EtcdEnvironment ofMember(ClusterView view, String state, String initialCluster, String token) {
        Stream<String> cluster = Stream.of(
                "ETCD_INITIAL_CLUSTER_STATE=" + state,
                "ETCD_INITIAL_CLUSTER=" + initialCluster,
                "ETCD_INITIAL_CLUSTER_TOKEN=" + token);
        return new EtcdEnvironment(Stream.concat(commonLines(view), cluster).toList());
    }

    /** Returns the lines that are the same for every kind of start. They set the name and the URLs, and turn discovery off. */
    static Stream<String> commonLines(ClusterView view) {
        Stream<String> identity = Stream.of(
                "ETCD_NAME=" + view.id(),
                "ETCD_LISTEN_CLIENT_URLS=" + view.urls().client(view.listenAddress()),
                "ETCD_LISTEN_PEER_URLS=" + view.urls().peer(view.listenAddress()),
                "ETCD_ADVERTISE_CLIENT_URLS=" + view.urls().client(view.address()),
                "ETCD_INITIAL_ADVERTISE_PEER_URLS=" + view.peerUrl());
        // An empty variable can be this tool's previous output, which hides the user's value.
        Stream<String> noDiscovery = DISCOVERY.stream()
                .filter(view.options().variables()::containsKey)
                .map(name -> name + "=");
        return Stream.concat(identity, noDiscovery);
    }

    /** The client URLs of the group's cluster, without its learners, which answer no clients, and without the dead. */
    public static EtcdEnvironment ofClients(ClusterView view) {
        return new EtcdEnvironment(List.of(view.knownMembers().members().stream()
                .filter(m -> !m.learner() && (!view.isGone(m) || view.answers(m)))
                .flatMap(m -> m.clientUrls().stream())
                .sorted()
                .collect(Collectors.joining(",", "ETCDCTL_ENDPOINTS=", ""))));
    }

    static void checkPrintable(String line) {
        if (!line.matches("[A-Z_]+=" + PRINTABLE) && DISCOVERY.stream().noneMatch(name -> line.equals(name + "="))) {
            throw RollcallException.withRemedy(
                    ExitCode.CONFIG,
                    line + " cannot be written without quotes",
                    line.contains("TOKEN=") ? "set another with --token, the same on every node" : "",
                    null);
        }
    }

    /**
     * Checks the output file before anything is changed, because an added member that gets no parameters never starts.
     *
     * @throws RollcallException a configuration error if the file cannot be written
     */
    public static void checkWritable(Path output) {
        OutputFile.of(output).checkWritable();
    }

    /**
     * Writes the lines. Symbolic links are followed. A regular file is replaced atomically and keeps its owner and mode; a new file
     * is readable by all users. A device or a pipe is written directly.
     *
     * @param output the file, or null for standard output
     * @throws RollcallException if the lines cannot be written
     */
    public void writeTo(Path output) {
        String text = lines.stream().map(line -> line + "\n").collect(Collectors.joining());
        if (output == null || lines.isEmpty()) {
            OutputFile.print(text);
        } else {
            OutputFile.of(output).write(text);
        }
    }
}
