package io.github.rollcall.tool.internal;

import java.net.MalformedURLException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Parses HTTP URLs. A host name may contain an underscore, as the names of Docker containers do. For such a URL, {@link URI}
 * reports no host, port or user, so use the methods of this class instead.
 */
@NullMarked
public final class HttpUrls {
    public static final int HIGHEST_PORT = 65_535;

    private HttpUrls() {}

    /** Returns the URL, or empty unless it has the scheme http or https, a host, and a valid port if it has a port. */
    public static Optional<URI> parse(String text) {
        try {
            URI url = new URI(text);
            return isValid(url) ? Optional.of(url) : Optional.empty();
        } catch (URISyntaxException e) {
            return Optional.empty();
        }
    }

    /** Returns true if {@link #parse} accepts the URL. */
    public static boolean isValid(URI url) {
        if (!"http".equalsIgnoreCase(url.getScheme()) && !"https".equalsIgnoreCase(url.getScheme())) {
            return false;
        }
        try {
            URL parsed = url.toURL();
            return (url.getHost() != null || parsed.getHost().matches("\\w[\\w.-]*"))
                    && parsed.getPort() <= HIGHEST_PORT;
        } catch (MalformedURLException | IllegalArgumentException e) {
            return false;
        }
    }

    /** Returns the host of a valid URL. An IPv6 address is in brackets. */
    public static String host(URI url) {
        return url.getHost() != null ? url.getHost() : toUrl(url).getHost();
    }

    /** Returns the port of a valid URL, or -1 if it has none. */
    public static int port(URI url) {
        return url.getHost() != null ? url.getPort() : toUrl(url).getPort();
    }

    /** Returns the user name and password of a valid URL, still percent-encoded. */
    public static Optional<String> rawUserInfo(URI url) {
        return Optional.ofNullable(
                url.getHost() != null ? url.getRawUserInfo() : toUrl(url).getUserInfo());
    }

    private static URL toUrl(URI url) {
        try {
            return url.toURL();
        } catch (MalformedURLException e) {
            throw new IllegalArgumentException("not an HTTP URL", e);
        }
    }
}
