package io.github.rollcall.install.internal;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * The address of a git repository.
 *
 * @param url the address as git accepts it; it may contain credentials, which {@link #toString()} omits
 */
@NullMarked
public record GitRemote(String url) {
    /** For each host that JBang knows, the address of a branch's files. The arguments are the repository and the branch. */
    private static final Map<String, String> RAW_FILES = Map.of(
            "github.com", "https://raw.githubusercontent.com/%s/%s",
            "gitlab.com", "https://gitlab.com/%s/-/raw/%s",
            "bitbucket.org", "https://bitbucket.org/%s/raw/%s");

    private static final Pattern HOST_AND_PATH =
            Pattern.compile("(?:(?:https|ssh|git)://)?(?:[^@/]*+@)?([\\w.-]++)(?::\\d++/|[:/])([\\w./~-]++)");

    /**
     * Returns the repository at a URL or in a local folder.
     *
     * @param option the option that gave the address, for the error message
     */
    public static GitRemote of(String option, String address) {
        if (address.isBlank() || address.startsWith("-") || address.chars().anyMatch(Character::isISOControl)) {
            throw new RollcallException(
                    ExitCode.USAGE, option + " is " + Printable.quote(address) + ": expected a git URL");
        }
        Path local = Path.of(address);
        return new GitRemote(Files.isDirectory(local) ? local.toAbsolutePath().toString() : address);
    }

    /** Returns the remote of a checkout that has this name, such as {@code origin}. */
    public static Optional<GitRemote> named(Path checkout, String name) throws InterruptedException {
        return new Git(checkout)
                .query("remote", "get-url", "--push", "--", name)
                .map(GitRemote::new);
    }

    /**
     * Checks the name of a branch, tag or commit.
     *
     * @param option the option that gave the name, for the error message
     */
    public static void requireRef(String option, String ref) {
        if (!ref.matches("\\w[\\w.+/-]{0,254}") || ref.contains("..")) {
            throw new RollcallException(
                    ExitCode.USAGE,
                    option + " is " + Printable.quote(ref) + ": expected a name such as main or v0.3.0");
        }
    }

    /** Returns the repository's web page, if the address is an HTTPS URL or is on a well-known host. */
    public Optional<String> webPage() {
        if (url.startsWith("https://")) {
            return Optional.of(trimmed(Printable.withoutCredentials(url)));
        }
        return onKnownHost().map(address -> "https://" + address.group(1) + "/" + trimmed(address.group(2)));
    }

    /** Returns the URL at which a well-known host serves the files of a branch. */
    public Optional<String> filesOf(String branch) {
        return onKnownHost()
                .flatMap(address -> Optional.ofNullable(RAW_FILES.get(address.group(1)))
                        .map(format -> format.formatted(trimmed(address.group(2)), branch)));
    }

    private Optional<Matcher> onKnownHost() {
        return Optional.of(HOST_AND_PATH.matcher(url))
                .filter(address -> address.matches() && RAW_FILES.containsKey(address.group(1)));
    }

    private static String trimmed(String path) {
        return path.replaceFirst("(\\.git)?/?$", "");
    }

    @Override
    public String toString() {
        return Printable.withoutCredentials(url);
    }
}
