package io.github.rollcall.tool.internal;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import org.jspecify.annotations.NullMarked;

/** Chooses the proxy for a URL. {@code new ProxyVariables(environment)::open} follows the proxy variables. */
@NullMarked
@FunctionalInterface
public interface ProxyRule {
    /** Returns a connection that is not established yet. */
    HttpURLConnection open(URI url) throws IOException;
}
