package io.github.rollcall.install.internal;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The maintainer and the home page that a Debian package names.
 *
 * @param maintainer a name and an email address, or null if unknown
 * @param homepage a URL, or null if unknown
 */
@NullMarked
public record PackageContact(
        @Nullable String maintainer, @Nullable String homepage) {
    public static final PackageContact UNKNOWN = new PackageContact(null, null);

    public PackageContact {
        if (maintainer != null && !isMaintainer(maintainer)) {
            throw new RollcallException(
                    ExitCode.USAGE, "--maintainer is " + Printable.quote(maintainer) + ": expected 'NAME <EMAIL>'");
        }
        if (homepage != null && !isHomepage(homepage)) {
            throw new RollcallException(
                    ExitCode.USAGE, "--homepage is " + Printable.quote(homepage) + ": expected an http or https URL");
        }
    }

    /** Takes the missing values from a checkout's git identity and its remote {@code origin}. */
    public PackageContact completedFrom(Path checkout) throws InterruptedException {
        Git git = new Git(checkout);
        Optional<String> email = git.query("config", "user.email");
        Optional<String> identity = git.query("config", "user.name")
                .flatMap(name -> email.map(address -> name + " <" + address + ">"))
                .filter(PackageContact::isMaintainer);
        Optional<String> page =
                GitRemote.named(checkout, "origin").flatMap(GitRemote::webPage).filter(PackageContact::isHomepage);
        return new PackageContact(
                maintainer != null ? maintainer : identity.orElse(null),
                homepage != null ? homepage : page.orElse(null));
    }

    /** Returns the lines for the control file. dpkg requires a maintainer, so that field is always present. */
    public String controlFields() {
        if (maintainer == null) {
            Log.of("bundle").warn("the package names no maintainer; set one with --maintainer");
        }
        return "Maintainer: " + (maintainer != null ? maintainer : "unknown")
                + (homepage != null ? "\nHomepage: " + homepage : "");
    }

    private static boolean isMaintainer(String text) {
        return text.matches("[^<>\\p{Cntrl}]{1,200} <[^<>@\\s]+@[^<>@\\s]+>");
    }

    private static boolean isHomepage(String text) {
        return text.matches("https?://[^\\s\\p{Cntrl}]+");
    }
}
