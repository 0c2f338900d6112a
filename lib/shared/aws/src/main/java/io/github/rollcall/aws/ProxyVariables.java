package io.github.rollcall.aws;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.HttpUrls;
import java.io.IOException;
import java.net.Authenticator;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.MalformedURLException;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.URI;
import java.net.URL;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * {@code HTTPS_PROXY}, {@code HTTP_PROXY} and {@code NO_PROXY}, in lower case or upper case, as awscli takes them: {@code
 * NO_PROXY} lists domains, each with all below it, addresses, and {@code *}. Where they are absent the JVM's own properties
 * count. Thread-safe.
 */
public final class ProxyVariables {
    private static final String TUNNELING = "jdk.http.auth.tunneling.disabledSchemes";

    private final Map<String, String> environment;
    /** One for all connections: the JDK keeps a login that worked, and connections, by it. */
    private final Login login = new Login();

    /** Uses the proxy variables of this environment. */
    public ProxyVariables(Map<String, String> environment) {
        this.environment = environment;
    }

    /** Lets the JDK send a password before a tunnel; it reads that before its first connection, maybe to the metadata service. */
    static void allowLogin() {
        if (System.getProperty(TUNNELING) == null) {
            System.setProperty(TUNNELING, "");
        }
    }

    /**
     * Returns a connection to the URL through the configured proxy. The connection is not established yet.
     *
     * @throws RollcallException with {@link ExitCode#CONFIG} if the proxy variable is not a URL
     */
    public HttpURLConnection open(URI url) throws IOException {
        if (isSet(url.getScheme()) && isExempt(url)) {
            return (HttpURLConnection) url.toURL().openConnection(Proxy.NO_PROXY);
        }
        URL proxy = proxy(url.getScheme());
        if (proxy == null) {
            return (HttpURLConnection) url.toURL().openConnection();
        }
        // The port is checked only here, where it is certain that a request uses this proxy.
        if (proxy.getPort() > HttpUrls.HIGHEST_PORT) {
            throw notAProxy(url.getScheme());
        }
        int port = proxy.getPort() > 0 ? proxy.getPort() : 80;
        Proxy http = new Proxy(Proxy.Type.HTTP, InetSocketAddress.createUnresolved(proxy.getHost(), port));
        HttpURLConnection connection = (HttpURLConnection) url.toURL().openConnection(http);
        if (proxy.getUserInfo() != null) {
            login.isSent.remove();
            connection.setAuthenticator(login);
        }
        return connection;
    }

    /** Returns true if the variable of this scheme is set. */
    boolean isSet(String scheme) {
        return !variable(scheme + "_proxy").isEmpty();
    }

    /** The user and password in the proxy's URL. */
    private final class Login extends Authenticator {
        /** Of the connection that this thread opened last: a proxy that asks again has refused it, and may lock the user. */
        private final ThreadLocal<Boolean> isSent = new ThreadLocal<>();

        @Override
        protected PasswordAuthentication getPasswordAuthentication() {
            if (getRequestorType() != RequestorType.PROXY || isSent.get() != null) {
                return null;
            }
            isSent.set(true);
            String[] parts =
                    proxy(getRequestingURL().getProtocol()).getUserInfo().split(":", 2);
            String password = parts.length == 2 ? parts[1] : "";
            return new PasswordAuthentication(
                    decoded(parts[0]), decoded(password).toCharArray());
        }

        /** As in a URL, where a plus is a plus. */
        private static String decoded(String part) {
            return URLDecoder.decode(part.replace("+", "%2B"), StandardCharsets.UTF_8);
        }
    }

    /** The proxy for a scheme, or null. A URL, whose host may have an underscore as in Docker's networks, which a URI's may not. */
    URL proxy(String scheme) {
        String text = variable(scheme + "_proxy");
        if (text.isEmpty()) {
            return null;
        }
        try {
            URL proxy =
                    URI.create(text.contains("://") ? text : "http://" + text).toURL();
            if (!proxy.getHost().isEmpty() && proxy.getProtocol().equals("http")) {
                return proxy;
            }
        } catch (IllegalArgumentException | MalformedURLException e) {
            // Reported below, for all ways of being no proxy.
        }
        throw notAProxy(scheme);
    }

    private static RollcallException notAProxy(String scheme) {
        // Not its value, which may have a password in it.
        return new RollcallException(
                ExitCode.CONFIG, scheme.toUpperCase(Locale.ROOT) + "_PROXY is not a proxy: expected http://HOST:PORT");
    }

    /** Whether {@code NO_PROXY} names the URL's host. */
    boolean isExempt(URI url) {
        String name = HttpUrls.host(url).toLowerCase(Locale.ROOT).replaceAll("^\\[|\\]$", "");
        return Stream.of(variable("no_proxy").toLowerCase(Locale.ROOT).split(","))
                .map(entry -> entry.strip().replaceFirst("^\\*?\\.", ""))
                .filter(entry -> !entry.isEmpty())
                .anyMatch(entry -> entry.equals("*")
                        || Stream.of(name, name + ":" + HttpUrls.port(url))
                                .anyMatch(known -> known.equals(entry) || known.endsWith("." + entry)));
    }

    private String variable(String name) {
        String lower = environment.getOrDefault(name, "").strip();
        String upper =
                environment.getOrDefault(name.toUpperCase(Locale.ROOT), "").strip();
        return lower.isEmpty() ? upper : lower;
    }
}
