package io.github.rollcall.etcdcluster.observe;

import static io.github.rollcall.etcdcluster.node.EtcdPort.HTTP;
import static io.github.rollcall.etcdcluster.node.EtcdPort.HTTPS;

import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.EtcdMembership;
import io.github.rollcall.etcd.EtcdUrls;
import io.github.rollcall.etcdcluster.files.DataDirectory;
import io.github.rollcall.etcdcluster.node.ClusterOptions;
import io.github.rollcall.etcdcluster.node.EtcdPort;
import io.github.rollcall.etcdcluster.probe.ProbeResult;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Chooses the scheme of each port. A reboot runs no check, so an existing cluster never changes its scheme unasked. Pure.
 *
 * <ol>
 *   <li>The option or its variable wins.
 *   <li>A member keeps its scheme. If any of its URLs has https, that scheme is https.
 *   <li>A node that joins takes the cluster's scheme. If the members have both schemes, the settings choose one.
 *   <li>If a member's data cannot be read, it has https only if the settings have an https URL.
 *   <li>Otherwise the cluster is new, and a port with a certificate has https.
 * </ol>
 */
@NullMarked
public final class SchemeRules {
    private final ClusterOptions options;
    private final DataDirectory data;
    private final List<EtcdMember> members;

    /** Uses the member lists on this node's disk and in the responses. A node with data ignores the lists of other clusters. */
    public SchemeRules(ClusterOptions options, DataDirectory data, List<ProbeResult> probes) {
        this.options = options;
        this.data = data;
        Stream<EtcdMembership> responses = probes.stream()
                .map(ProbeResult::list)
                .filter(Objects::nonNull)
                .filter(list -> !data.isInitialised() || list.clusterId() == data.clusterId());
        members = Stream.concat(Stream.of(data.membersOnDisk()), responses)
                .flatMap(list -> list.members().stream())
                .toList();
    }

    public EtcdUrls urls() {
        return options.urls(scheme(EtcdPort.CLIENT), scheme(EtcdPort.PEER));
    }

    /** Returns these URLs with the other scheme for each port whose scheme the user has not chosen. */
    static EtcdUrls alternative(ClusterOptions options, EtcdUrls urls) {
        return options.urls(
                options.scheme(EtcdPort.CLIENT).orElse(other(urls.clientScheme())),
                options.scheme(EtcdPort.PEER).orElse(other(urls.peerScheme())));
    }

    private String scheme(EtcdPort port) {
        return options.scheme(port).or(() -> ofOwnMember(port)).orElseGet(() -> ofCluster(port));
    }

    private Optional<String> ofOwnMember(EtcdPort port) {
        List<String> own = schemes(port, members.stream().filter(member -> member.id() == data.memberId()));
        return own.contains(HTTPS) ? Optional.of(HTTPS) : own.stream().findFirst();
    }

    private String ofCluster(EtcdPort port) {
        List<String> used = schemes(port, members.stream());
        return used.size() == 1 ? used.get(0) : ofSettings(port);
    }

    private String ofSettings(EtcdPort port) {
        Map<String, String> variables = options.variables();
        if (!data.hasUnreadableMembers()) {
            return port.asksForTls(variables) ? HTTPS : HTTP;
        }
        boolean hasTlsClients = port == EtcdPort.CLIENT
                && port.asksForTls(variables)
                && variables.getOrDefault("ETCDCTL_ENDPOINTS", "").contains("https://");
        return port.hasHttpsUrl(variables) || hasTlsClients ? HTTPS : HTTP;
    }

    private static List<String> schemes(EtcdPort port, Stream<EtcdMember> members) {
        return members.flatMap(member -> port.urls(member).stream())
                .map(url -> url.split(":", 2)[0])
                .filter(List.of(HTTP, HTTPS)::contains)
                .distinct()
                .toList();
    }

    private static String other(String scheme) {
        return scheme.equals(HTTPS) ? HTTP : HTTPS;
    }
}
