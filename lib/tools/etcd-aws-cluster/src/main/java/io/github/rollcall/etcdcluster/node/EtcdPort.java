package io.github.rollcall.etcdcluster.node;

import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.EtcdUrls;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** One of etcd's two ports, with the variables that configure its TLS. */
@NullMarked
public enum EtcdPort {
    CLIENT("ETCD_", "ETCD_LISTEN_CLIENT_URLS", "ETCD_ADVERTISE_CLIENT_URLS"),
    PEER("ETCD_PEER_", "ETCD_LISTEN_PEER_URLS", "ETCD_INITIAL_ADVERTISE_PEER_URLS");

    public static final String HTTP = "http";
    public static final String HTTPS = "https";

    /** etcd ignores an empty variable, and reads the other values as false. */
    private static final Set<String> OFF = Set.of("", "0", "f", "F", "false", "False", "FALSE");

    private final String prefix;
    private final String listenUrls;
    private final String advertisedUrls;

    EtcdPort(String prefix, String listenUrls, String advertisedUrls) {
        this.prefix = prefix;
        this.listenUrls = listenUrls;
        this.advertisedUrls = advertisedUrls;
    }

    public String schemeVariable() {
        return "ETCD_" + name() + "_SCHEME";
    }

    public String certificateVariable() {
        return prefix + "CERT_FILE";
    }

    public String scheme(EtcdUrls urls) {
        return this == CLIENT ? urls.clientScheme() : urls.peerScheme();
    }

    public List<String> urls(EtcdMember member) {
        return this == CLIENT ? member.clientUrls() : member.peerUrls();
    }

    /** Returns true if the variables give this port a certificate, or an https URL whose certificate can be in etcd's flags. */
    public boolean asksForTls(Map<String, String> variables) {
        return hasCertificateFile(variables) || isAutomatic(variables) || hasHttpsUrl(variables);
    }

    boolean hasCertificateFile(Map<String, String> variables) {
        return !EffectiveVariables.value(variables, certificateVariable()).isEmpty();
    }

    /** Returns true if etcd would generate a self-signed certificate for this port. */
    public boolean isAutomatic(Map<String, String> variables) {
        return EffectiveVariables.isOn(variables, prefix + "AUTO_TLS") && !hasCertificateFile(variables);
    }

    public boolean hasHttpsUrl(Map<String, String> variables) {
        return httpsUrls(variables).findAny().isPresent();
    }

    /** Returns the names of the variables that are set, and that have no effect unless this port has the scheme https. */
    public List<String> tlsSettings(Map<String, String> variables) {
        Stream<String> common = Stream.of("CERT_FILE", "KEY_FILE", "TRUSTED_CA_FILE", "CLIENT_CERT_AUTH", "AUTO_TLS")
                .map(name -> prefix + name);
        Stream<String> own = this == CLIENT
                ? Stream.of("ETCD_CLIENT_CRL_FILE", "ETCD_CLIENT_CERT_ALLOWED_HOSTNAME")
                : Stream.of("ETCD_PEER_CRL_FILE", "ETCD_PEER_CERT_ALLOWED_CN", "ETCD_PEER_CERT_ALLOWED_HOSTNAME");
        return Stream.concat(
                        httpsUrls(variables),
                        Stream.concat(common, own)
                                .filter(name -> !OFF.contains(EffectiveVariables.value(variables, name))))
                .toList();
    }

    private Stream<String> httpsUrls(Map<String, String> variables) {
        return Stream.of(listenUrls, advertisedUrls)
                .filter(name -> EffectiveVariables.value(variables, name).contains("https://"));
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
