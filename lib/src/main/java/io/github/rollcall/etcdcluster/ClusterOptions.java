package io.github.rollcall.etcdcluster;

import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.etcd.EtcdUrls;
import io.github.rollcall.etcd.PemFiles;
import io.github.rollcall.tool.OptionGroup;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import javax.net.ssl.SSLContext;
import picocli.CommandLine.Option;

/** What a node's etcd and its cluster are like, the same on every node of a group but for the folders. Part of a command by {@code @Mixin}. */
public final class ClusterOptions extends OptionGroup {
    /** After 7 s an etcd without a leader answers that its own time is over, which could be anything. */
    private static final Duration LONGEST_PEER_TIMEOUT = Duration.ofSeconds(5);

    static final Path DEFAULT_DATA_DIR = Path.of("/var/lib/etcd");

    @Option(names = "--asg", paramLabel = "NAME", description = "The Auto Scaling group (default: this instance's).")
    private String asg;

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            defaultValue = "${env:ETCD_DATA_DIR}",
            description = "etcd's data directory (default: ETCD_DATA_DIR, else /var/lib/etcd).")
    private Path dataDir;

    @Option(
            names = "--wal-dir",
            paramLabel = "DIR",
            defaultValue = "${env:ETCD_WAL_DIR}",
            description = "etcd's separate directory for its log, if it has one (default: ETCD_WAL_DIR).")
    private Path walDir;

    @Option(
            names = "--client-scheme",
            paramLabel = "http|https",
            defaultValue = "${env:ETCD_CLIENT_SCHEME:-http}",
            description = "Scheme of client URLs (default: ETCD_CLIENT_SCHEME, else http).")
    private String clientScheme;

    @Option(
            names = "--peer-scheme",
            paramLabel = "http|https",
            defaultValue = "${env:ETCD_PEER_SCHEME:-http}",
            description = "Scheme of peer URLs (default: ETCD_PEER_SCHEME, else http).")
    private String peerScheme;

    @Option(names = "--client-port", paramLabel = "PORT", description = "Port for clients (default: ${DEFAULT-VALUE}).")
    private int clientPort = 2379;

    @Option(names = "--peer-port", paramLabel = "PORT", description = "Port for members (default: ${DEFAULT-VALUE}).")
    private int peerPort = 2380;

    @Option(names = "--listen", paramLabel = "any|private", description = "Addresses to listen on (default: any).")
    Listen listen = Listen.ANY;

    enum Listen {
        ANY,
        PRIVATE
    }

    @Option(names = "--token", paramLabel = "NAME", description = "Initial cluster token (default: the group's name).")
    String token;

    @Option(names = "--max-members", paramLabel = "N", description = "The largest cluster (default: ${DEFAULT-VALUE}).")
    int maxMembers = 7;

    @Option(names = "--learner", description = "Join as a learner, to be made a voting member by --promote.")
    boolean learner;

    @Option(names = "--peer-timeout", paramLabel = "DURATION", description = "Time for one question (default: 2s).")
    private Duration peerTimeout = Duration.ofSeconds(2);

    @Option(names = "--peer-cacert", paramLabel = "FILE", description = "CAs for peer ports (default: as --cacert).")
    private Path peerCacert;

    @Option(names = "--peer-cert", paramLabel = "FILE", description = "Certificate for peer ports (default: --cert).")
    private Path peerCert;

    @Option(names = "--peer-key", paramLabel = "FILE", description = "That certificate's key (default: as --key).")
    private Path peerKey;

    /** The group's name, or null for the one that this instance is in. */
    public String group() {
        return asg;
    }

    /** Whether the operator says where etcd has its data. An empty variable does not, and etcd ignores it, too. */
    boolean isDataDirGiven() {
        return dataDir != null && !dataDir.toString().isEmpty();
    }

    Path dataDir() {
        return isDataDirGiven() ? dataDir : DEFAULT_DATA_DIR;
    }

    /** Null for the usual place, as where the variable is empty. */
    Path walDir() {
        return walDir == null || walDir.toString().isEmpty() ? null : walDir;
    }

    EtcdUrls urls() {
        return new EtcdUrls(clientScheme, clientPort, peerScheme, peerPort);
    }

    /** The token where the group has this name, which may be empty where it is not known. */
    String token(String group) {
        return token != null ? token : group.isEmpty() ? "etcd-cluster" : group;
    }

    void check() {
        Map.of("--client-scheme", clientScheme, "--peer-scheme", peerScheme)
                .forEach((option, scheme) ->
                        check(scheme.matches("https?"), option + " is '" + scheme + "': expected http or https"));
        Map.of("--client-port", clientPort, "--peer-port", peerPort)
                .forEach((option, port) -> check(
                        port >= 1 && port <= 65_535, option + " is " + port + ": expected a number from 1 to 65535"));
        check(clientPort != peerPort, "--client-port and --peer-port are both " + peerPort + ": they have to differ");
        check(maxMembers >= 1, "--max-members is " + maxMembers + ": expected at least 1");
        check(
                !peerTimeout.isZero() && peerTimeout.compareTo(LONGEST_PEER_TIMEOUT) <= 0,
                "--peer-timeout is out of range: expected up to 5s, such as 2s");
        check((peerCert == null) == (peerKey == null), "--peer-cert and --peer-key go together");
    }

    Prober prober(EtcdOptions etcd) {
        SSLContext tls = PemFiles.sslContext(
                peerCacert == null ? etcd.trust() : peerCacert,
                peerCert == null ? etcd.certificate() : peerCert,
                peerCert == null ? etcd.key() : peerKey);
        return new Prober(etcd, tls.getSocketFactory(), peerTimeout);
    }
}
