package io.github.rollcall.lbmanager;

import io.github.rollcall.tool.OptionGroup;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Option;

/** The options of {@code lbmanager import-v2}. Use it as a {@code @Mixin}. */
@NullMarked
public final class V2ImportOptions extends OptionGroup {
    @Option(names = "--follow", description = "Keep copying new keys, and mirror deletions, until SIGTERM.")
    boolean follow;

    @Option(names = "--dry-run", description = "Print what would be changed, and exit.")
    boolean dryRun;

    @Option(
            names = "--from",
            paramLabel = "URL",
            split = ",",
            description = "Client URLs of a separate cluster that holds the v2 keys (default: the same cluster).")
    private List<String> from = List.of();

    /** Creates the options with their defaults. */
    public V2ImportOptions() {}

    List<URI> from() {
        return from.stream().map(V2ImportOptions::url).toList();
    }

    private static URI url(String text) {
        // The text is not repeated in the message, because it may contain a password.
        String expected = "--from: expected a URL such as http://10.0.0.1:4001, without a user or a password";
        try {
            URI url = new URI(text.contains("://") ? text.strip() : "http://" + text.strip());
            boolean isHttp = "http".equals(url.getScheme()) || "https".equals(url.getScheme());
            check(isHttp && url.getHost() != null && url.getUserInfo() == null && url.getPort() <= 65_535, expected);
            return URI.create(url.getScheme() + "://" + url.getAuthority());
        } catch (URISyntaxException e) {
            throw usage(expected);
        }
    }
}
