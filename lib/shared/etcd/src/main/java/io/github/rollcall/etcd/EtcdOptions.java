package io.github.rollcall.etcd;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.OptionGroup;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Diagnosis;
import java.net.PasswordAuthentication;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * How etcd is reached: etcdctl's own options and variables. Part of a command by {@code @Mixin}. A password is never an
 * option's value, because every user of the host can read a command line: it comes from {@code ETCDCTL_PASSWORD}, or
 * from {@code ETCDCTL_USER=name:password}.
 */
@Command(optionListHeading = "etcd:%n", footer = "Variables: those named above, and ETCDCTL_PASSWORD.")
public final class EtcdOptions extends OptionGroup {
    private static final String DEFAULT = "http://127.0.0.1:2379";

    @Option(
            names = "--endpoints",
            paramLabel = "URL",
            split = ",",
            description = "etcd's client URLs (default: ETCDCTL_ENDPOINTS, ETCD_HOST, else " + DEFAULT + ").")
    private List<String> endpoints = new ArrayList<>();

    /** The original lbManager has this name for {@code --endpoints}. */
    @Option(names = "--etcd-host", paramLabel = "URL", split = ",", hidden = true)
    private List<String> hosts = new ArrayList<>();

    @Option(
            names = "--cacert",
            paramLabel = "FILE",
            description = "CA certificates that verify etcd's certificate (default: ETCDCTL_CACERT).")
    private Path cacert;

    @Option(names = "--cert", paramLabel = "FILE", description = "Client certificate for etcd (default: ETCDCTL_CERT).")
    private Path cert;

    @Option(
            names = "--key",
            paramLabel = "FILE",
            description = "Private key of the client certificate (default: ETCDCTL_KEY).")
    private Path key;

    @Option(
            names = "--user",
            paramLabel = "NAME",
            description = "etcd user, with the password in ETCDCTL_PASSWORD (default: ETCDCTL_USER).")
    private String user;

    /** The endpoints, as URLs with a scheme: https where none is given and there is a certificate or a CA. */
    public List<URI> endpoints() {
        if (!endpoints.isEmpty() || !hosts.isEmpty()) {
            return endpointsOfOption();
        }
        String source = variable("ETCDCTL_ENDPOINTS") != null ? "ETCDCTL_ENDPOINTS" : "ETCD_HOST";
        String texts = Objects.requireNonNullElse(variable(source), DEFAULT);
        return urls(source, List.of(texts.split(","))).toList();
    }

    /** Those that {@code --endpoints} names, whatever variables say; none without it. */
    public List<URI> endpointsOfOption() {
        return Stream.concat(urls("--endpoints", endpoints), urls("-etcd-host", hosts))
                .toList();
    }

    private static RollcallException usage(String problem, String remedy) {
        return Diagnosis.mayEndWith(usage(problem + "; " + remedy), remedy);
    }

    /** A comma in a password splits the URL, so no part is quoted in a message before all parts have been checked. */
    private Stream<URI> urls(String source, List<String> parts) {
        if (parts.stream().anyMatch(part -> part.contains("@"))) {
            throw usage(source + " has a user or a password in a URL", "use --user and ETCDCTL_PASSWORD");
        }
        return parts.stream().map(part -> url(source, part));
    }

    private URI url(String source, String given) {
        String text = given.strip();
        String scheme = trust() == null && certificate() == null ? "http://" : "https://";
        try {
            URI url = URI.create(text.contains("://") ? text : scheme + text);
            if (url.getHost() == null && String.valueOf(url.getAuthority()).contains("_")) {
                throw usage(
                        source + " has '" + text + "': a host name cannot contain '_'",
                        "use another name or the IP address");
            }
            boolean isHttp = url.getHost() != null && url.getScheme().matches("https?");
            if (isHttp && url.getPort() == -1) {
                throw usage(source + " has '" + text + "' without a port: etcd's client port is usually 2379");
            }
            if (isHttp && url.getPort() > 0 && url.getPort() <= 65_535) {
                return URI.create(url.getScheme() + "://" + url.getAuthority());
            }
        } catch (IllegalArgumentException e) {
            // Reported below, for all ways of being no such URL.
        }
        throw usage(source + " has '" + text + "': expected HOST:PORT or an http or https URL");
    }

    /** The file of trusted CAs, or null for the JDK's own. */
    public Path trust() {
        return file(cacert, "ETCDCTL_CACERT");
    }

    /** The client certificate's file, or null; given together with {@link #key()} or not at all. */
    public Path certificate() {
        Path certificate = file(cert, "ETCDCTL_CERT");
        check((certificate == null) == (key() == null), "--cert and --key must be specified together");
        return certificate;
    }

    /** The file of the certificate's key, or null. */
    public Path key() {
        return file(key, "ETCDCTL_KEY");
    }

    /** Name and password, or null where etcd wants none. */
    public PasswordAuthentication login() {
        if (user != null && user.contains(":")) {
            throw usage("--user takes a name only", "set the password in ETCDCTL_PASSWORD");
        }
        String from = user != null ? user : variable("ETCDCTL_USER");
        if (from == null) {
            return null;
        }
        String[] both = from.split(":", 2);
        String password = both.length == 2 ? both[1] : variable("ETCDCTL_PASSWORD");
        if (password == null) {
            throw Diagnosis.withRemedyAfterColon(
                    ExitCode.USAGE, "no password for etcd user '" + both[0] + "'", "set ETCDCTL_PASSWORD", null);
        }
        return new PasswordAuthentication(both[0], password.toCharArray());
    }

    /** A connection, to be closed. @param timeout also for each answer @throws RollcallException where a certificate cannot be read */
    public EtcdConnection connect(Duration timeout) {
        return connect(endpoints(), timeout);
    }

    /** As {@link #connect(Duration)}, with other endpoints than the options say. */
    public EtcdConnection connect(List<URI> others, Duration timeout) {
        return new EtcdConnection(others, tls(), login(), timeout, true);
    }

    /** A connection to one member, which is asked for what it knows by itself: also without a leader, and as a learner. */
    public EtcdConnection connectToMember(URI member, Duration timeout) {
        return new EtcdConnection(List.of(member), tls(), login(), timeout, false);
    }

    private PemFiles tls() {
        return new PemFiles(trust(), certificate(), key());
    }

    private Path file(Path option, String variable) {
        return option != null || variable(variable) == null ? option : Path.of(variable(variable));
    }

    private String variable(String name) {
        String value = environment().get(name);
        return value == null || value.isBlank() ? null : value;
    }
}
