package io.github.rollcall.etcdcluster;

import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.etcd.internal.Runbooks;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the user's variables for etcd that conflict with the output of a start. A start and {@code --check} report the same
 * warnings. Neither changes the output, because running clusters depend on it. Pure.
 *
 * <p>{@code ETCD_INITIAL_CLUSTER} and its state and token are never reported, because choosing them is the purpose of the tool.
 */
@NullMarked
final class EtcdVariables {
    /** etcd ignores an empty variable, and reads the other values as false. */
    private static final Set<String> OFF = Set.of("", "0", "f", "F", "false", "False", "FALSE");

    /** etcd parses a boolean with Go's {@code strconv.ParseBool}. */
    private static final Set<String> ON = Set.of("1", "t", "T", "true", "True", "TRUE");

    /**
     * One of etcd's ports.
     *
     * @param urls the variables that ask for TLS if they contain an https URL
     * @param tls the variables that have no effect on the port without TLS
     */
    private record Port(String name, List<String> urls, List<String> tls) {}

    private static final Port CLIENT = new Port(
            "client",
            List.of("ETCD_LISTEN_CLIENT_URLS", "ETCD_ADVERTISE_CLIENT_URLS"),
            List.of(
                    "ETCD_CERT_FILE",
                    "ETCD_KEY_FILE",
                    "ETCD_TRUSTED_CA_FILE",
                    "ETCD_CLIENT_CERT_AUTH",
                    "ETCD_AUTO_TLS",
                    "ETCD_CLIENT_CRL_FILE",
                    "ETCD_CLIENT_CERT_ALLOWED_HOSTNAME"));

    private static final Port PEER = new Port(
            "peer",
            List.of("ETCD_LISTEN_PEER_URLS", "ETCD_INITIAL_ADVERTISE_PEER_URLS"),
            List.of(
                    "ETCD_PEER_CERT_FILE",
                    "ETCD_PEER_KEY_FILE",
                    "ETCD_PEER_TRUSTED_CA_FILE",
                    "ETCD_PEER_CLIENT_CERT_AUTH",
                    "ETCD_PEER_AUTO_TLS",
                    "ETCD_PEER_CRL_FILE",
                    "ETCD_PEER_CERT_ALLOWED_CN",
                    "ETCD_PEER_CERT_ALLOWED_HOSTNAME"));

    private final Map<String, String> variables;
    private final List<Finding> warnings = new ArrayList<>();

    private EtcdVariables(Map<String, String> variables) {
        this.variables = variables;
    }

    /** Returns the value that etcd would use, or an empty string. With a configuration file, etcd ignores its variables. */
    static String effective(Map<String, String> variables, String name) {
        return variables.getOrDefault("ETCD_CONFIG_FILE", "").isEmpty() ? variables.getOrDefault(name, "") : "";
    }

    /** Returns true if etcd would read the variable as true. */
    static boolean isOn(Map<String, String> variables, String name) {
        return ON.contains(effective(variables, name));
    }

    /** Returns one warning for each conflict. */
    static List<Finding> conflicts(ClusterView view) {
        EtcdVariables given = new EtcdVariables(view.options().variables());
        if (!given.value("ETCD_CONFIG_FILE").isEmpty()) {
            // etcd then ignores the user's other variables too.
            return List.of(Finding.warning(
                    "ETCD_CONFIG_FILE is set, so etcd will ignore this tool's output, and each node can start its own cluster",
                    "see " + Runbooks.VARIABLES));
        }
        given.checkTls(CLIENT, view.urls().clientScheme());
        given.checkTls(PEER, view.urls().peerScheme());
        EtcdEnvironment.commonLines(view).forEach(given::checkReplaced);
        ForcedStartRules.warning(view).ifPresent(given.warnings::add);
        return given.warnings;
    }

    private void checkTls(Port port, String scheme) {
        List<String> ignored = Stream.concat(
                        port.urls().stream().filter(name -> value(name).contains("https://")),
                        port.tls().stream().filter(name -> !OFF.contains(value(name))))
                .toList();
        if (scheme.equals("http") && !ignored.isEmpty()) {
            warnings.add(Finding.warning(
                    "with this tool's output, etcd's " + port.name() + " port is open and unencrypted, despite "
                            + String.join(", ", ignored),
                    "see " + Runbooks.VARIABLES));
        }
    }

    private void checkReplaced(String line) {
        String name = line.substring(0, line.indexOf('='));
        if (!value(name).isEmpty() && !line.equals(name + "=" + value(name))) {
            warnings.add(Finding.warning(
                    name + " has no effect, because this tool's output replaces it with " + line,
                    "see " + Runbooks.VARIABLES));
        }
    }

    private String value(String name) {
        return variables.getOrDefault(name, "");
    }
}
