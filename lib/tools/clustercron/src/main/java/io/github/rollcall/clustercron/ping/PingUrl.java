package io.github.rollcall.clustercron.ping;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.HttpUrls;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/** The URL of a check in the protocol of healthchecks.io. The URL is a secret, so no message contains any part of it. Immutable. */
@NullMarked
public final class PingUrl {
    private static final int LONGEST = 2_000;

    private final URI url;

    private PingUrl(URI url) {
        this.url = url;
    }

    /**
     * Parses a URL.
     *
     * @param source the option or variable to name in an error
     * @throws RollcallException with {@link ExitCode#USAGE} if the text is not an http or https URL
     */
    public static PingUrl parse(String source, String text) {
        return HttpUrls.parse(text.length() > LONGEST ? "" : text.strip())
                .map(url -> new PingUrl(URI.create(url.toASCIIString())))
                .orElseThrow(() -> new RollcallException(
                        ExitCode.USAGE,
                        source + " is not valid: expected an http or https URL of at most 2000 characters"));
    }

    /**
     * Returns the URL of one signal. It keeps the query of the check's URL.
     *
     * @param signal {@code start} or an exit code
     * @param run pairs the start of a run with its end
     */
    URI of(String signal, UUID run) {
        String path = url.getRawPath();
        return URI.create(url.getScheme().toLowerCase(Locale.ROOT) + "://" + HttpUrls.host(url)
                + (HttpUrls.port(url) < 0 ? "" : ":" + HttpUrls.port(url))
                + (path.endsWith("/") ? path : path + "/") + signal + "?"
                + (url.getRawQuery() == null ? "" : url.getRawQuery() + "&") + "rid=" + run);
    }

    /** Returns the value of the Authorization header if the URL has a user name. */
    Optional<String> authorization() {
        return HttpUrls.rawUserInfo(url)
                // A plus sign stands for itself in this part of a URL.
                .map(login -> URLDecoder.decode(login.replace("+", "%2B"), StandardCharsets.UTF_8))
                .map(login -> "Basic " + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8)));
    }
}
