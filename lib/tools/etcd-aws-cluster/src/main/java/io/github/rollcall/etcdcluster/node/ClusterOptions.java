package io.github.rollcall.etcdcluster.node;

import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.etcd.EtcdUrls;
import io.github.rollcall.etcdcluster.probe.PeerTls;
import io.github.rollcall.etcdcluster.probe.PeerTls.PemPaths;
import io.github.rollcall.etcdcluster.probe.Prober;
import io.github.rollcall.tool.OptionGroup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/** What a node's etcd and its cluster are like, the same on every node of a group but for the folders. Part of a command by {@code @Mixin}. */
public final class ClusterOptions extends OptionGroup {
    /** After 7 s an etcd without a leader answers that its own time is over, which could be anything. */
    private static final Duration LONGEST_PEER_TIMEOUT = Duration.ofSeconds(5);

    private static final String PROXY_ASG = "PROXY_ASG";

    public static final Path DEFAULT_DATA_DIR = Path.of("/var/lib/etcd");
    public static final String FALLBACK_TOKEN = "etcd-cluster";

    @Option(
            names = "--asg",
            paramLabel = "NAME",
            description = "The Auto Scaling group (default: PROXY_ASG, else this instance's group).")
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
            description = "etcd's write-ahead log directory, if it is separate (default: ETCD_WAL_DIR).")
    private Path walDir;

    @Option(
            names = "--client-scheme",
            paramLabel = "http|https",
            description =
                    "Scheme of client URLs (default: ETCD_CLIENT_SCHEME, else the cluster's; in a new cluster, https if the port has a certificate).")
    private String clientScheme;

    @Option(
            names = "--peer-scheme",
            paramLabel = "http|https",
            description =
                    "Scheme of peer URLs (default: ETCD_PEER_SCHEME, else the cluster's; in a new cluster, https if the port has a certificate).")
    private String peerScheme;

    @Option(
            names = "--client-port",
            paramLabel = "PORT",
            description = "etcd's client port (default: ${DEFAULT-VALUE}).")
    private int clientPort = 2379;

    @Option(names = "--peer-port", paramLabel = "PORT", description = "etcd's peer port (default: ${DEFAULT-VALUE}).")
    private int peerPort = 2380;

    @Option(
            names = "--listen",
            paramLabel = "any|private",
            description = "Make etcd listen on all addresses or only on the private address (default: any).")
    public Listen listen = Listen.ANY;

    public enum Listen {
        ANY,
        PRIVATE
    }

    @Option(names = "--token", paramLabel = "NAME", description = "Initial cluster token (default: the group's name).")
    public String token;

    @Option(
            names = "--max-members",
            paramLabel = "N",
            description = "Maximum number of members (default: ${DEFAULT-VALUE}).")
    public int maxMembers = 7;

    @Option(names = "--learner", description = "Join as a learner; run --promote after etcd has started.")
    public boolean learner;

    @Option(
            names = "--peer-timeout",
            paramLabel = "DURATION",
            description = "Timeout of one request to another node (default: 2s).")
    private Duration peerTimeout = Duration.ofSeconds(2);

    @Option(
            names = "--peer-cacert",
            paramLabel = "FILE",
            description = "CAs to trust on peer ports (default: ETCD_PEER_TRUSTED_CA_FILE, else --cacert).")
    private Path peerCacert;

    @Option(
            names = "--peer-cert",
            paramLabel = "FILE",
            description = "Certificate for peer ports (default: ETCD_PEER_CERT_FILE, else --cert).")
    private Path peerCert;

    @Option(
            names = "--peer-key",
            paramLabel = "FILE",
            description = "Key of that certificate (default: ETCD_PEER_KEY_FILE, else --key).")
    private Path peerKey;

    @Option(
            names = "--restore",
            paramLabel = "latest|KEY|never",
            description = "If no instance has data: restore the newest backup, restore the backup KEY, or found an"
                    + " empty cluster (default: exit with 78 if there are backups).")
    private String restore;

    /** Returns the group that {@code --asg} or {@code PROXY_ASG} names, or null for this instance's own group. */
    public String group() {
        return asg == null && isProxy() ? environment().get(PROXY_ASG) : asg;
    }

    /** Returns true if {@code PROXY_ASG} is set. This machine is then a client of that group's cluster and never a member. */
    public boolean isProxy() {
        return !environment().getOrDefault(PROXY_ASG, "").isBlank();
    }

    public RestoreChoice restore() {
        return RestoreChoice.of(restore);
    }

    /** Returns the environment variables, which etcd is expected to share. */
    public Map<String, String> variables() {
        return environment();
    }

    /** Whether the operator says where etcd has its data. An empty variable does not, and etcd ignores it, too. */
    public boolean isDataDirGiven() {
        return dataDir != null && !dataDir.toString().isEmpty();
    }

    /** Returns true if this host is set up for a member: a data directory is configured, or the default one has a member. */
    public boolean isMemberHost() {
        return isDataDirGiven() || Files.exists(DEFAULT_DATA_DIR.resolve("member"));
    }

    public Path dataDir() {
        return isDataDirGiven() ? dataDir : DEFAULT_DATA_DIR;
    }

    /** Null for the usual place, as where the variable is empty. */
    public Path walDir() {
        return walDir == null || walDir.toString().isEmpty() ? null : walDir;
    }

    /** Returns the scheme that the user has chosen for a port. {@code SchemeRules} chooses the others. */
    public Optional<String> scheme(EtcdPort port) {
        return Optional.ofNullable(port == EtcdPort.CLIENT ? clientScheme : peerScheme)
                .or(() -> Optional.ofNullable(environment().get(port.schemeVariable()))
                        .filter(value -> !value.isEmpty()));
    }

    /** Returns the URLs with these schemes and the configured ports. */
    public EtcdUrls urls(String client, String peer) {
        return new EtcdUrls(client, clientPort, peer, peerPort);
    }

    /** The token where the group has this name, which may be empty where it is not known. */
    public String token(String group) {
        return token != null ? token : group.isEmpty() ? FALLBACK_TOKEN : group;
    }

    public void check() {
        checkConnections();
        checkMaxMembers();
    }

    public void checkConnections() {
        for (EtcdPort port : EtcdPort.values()) {
            scheme(port)
                    .ifPresent(scheme -> check(
                            scheme.matches("https?"),
                            "--" + port + "-scheme is '" + scheme + "': expected http or https"));
        }
        Map.of("--client-port", clientPort, "--peer-port", peerPort)
                .forEach((option, port) -> check(
                        port >= 1 && port <= 65_535, option + " is " + port + ": expected a number from 1 to 65535"));
        check(
                clientPort != peerPort,
                "--client-port and --peer-port are both " + peerPort + "; they must be different");
        check(
                !peerTimeout.isZero() && peerTimeout.compareTo(LONGEST_PEER_TIMEOUT) <= 0,
                "--peer-timeout is out of range: expected up to 5s, such as 2s");
        check((peerCert == null) == (peerKey == null), "--peer-cert and --peer-key must be used together");
    }

    public void checkMaxMembers() {
        check(maxMembers >= 1, "--max-members is " + maxMembers + ": expected at least 1");
    }

    public void checkUsableWithoutStore() {
        check(
                !restore().needsStore(),
                "--restore needs --backup-url or ROLLCALL_BACKUP_URL, which name the backup store");
    }

    public Prober prober(EtcdOptions etcd) {
        return prober(etcd, Prober.Need.STATUS);
    }

    public Prober prober(EtcdOptions etcd, Prober.Need need) {
        PemPaths peer = new PemPaths(peerCacert, peerCert, peerKey);
        PemPaths client = new PemPaths(etcd.trust(), etcd.certificate(), etcd.key());
        Optional<String> scheme = scheme(EtcdPort.PEER);
        // Unreadable files are reported now, except client files for which etcd's own peer certificate may stand in.
        PemPaths fallback = scheme.isEmpty() && EtcdPort.PEER.asksForTls(environment()) ? PemPaths.NONE : client;
        PeerTls given =
                PeerTls.of(peer, scheme.equals(Optional.of(EtcdPort.HTTPS)) ? environment() : Map.of(), fallback);
        PeerTls tls =
                scheme.isPresent() ? given : new PeerTls.OnFirstUse(() -> PeerTls.of(peer, environment(), client));
        return new Prober(etcd, tls, peerTimeout, need);
    }
}
