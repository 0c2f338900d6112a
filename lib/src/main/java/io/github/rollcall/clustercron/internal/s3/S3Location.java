package io.github.rollcall.clustercron.internal.s3;

import io.github.rollcall.clustercron.internal.slot.Slot;
import io.github.rollcall.clustercron.internal.store.JobNames;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The place of a job store in S3, and the keys of its objects.
 *
 * @param prefix is empty, or ends with a slash
 */
@NullMarked
public record S3Location(String bucket, String prefix) {
    private static final Pattern URL =
            Pattern.compile("s3://([A-Za-z0-9][\\w.-]{1,253}[A-Za-z0-9])(?:/([^\\p{Cntrl}]{0,200}))?");

    /**
     * Parses {@code s3://BUCKET} or {@code s3://BUCKET/PREFIX}. Redundant slashes are dropped, so that they do not separate nodes.
     *
     * @param source the option or variable to name in an error
     * @throws RollcallException with {@link ExitCode#USAGE} if the text is not such a URL
     */
    public static S3Location parse(String source, String text) {
        Matcher url = URL.matcher(text.strip());
        boolean isValid = url.matches();
        List<String> segments = isValid && url.group(2) != null
                ? Stream.of(url.group(2).split("/", -1))
                        .filter(part -> !part.isEmpty())
                        .toList()
                : List.of();
        if (!isValid || segments.contains(".") || segments.contains("..")) {
            // The value is not shown, because a URL of another kind may contain a password.
            throw new RollcallException(
                    ExitCode.USAGE, source + " is not valid: expected s3://BUCKET/PREFIX or the word etcd");
        }
        return new S3Location(
                url.group(1), segments.stream().map(part -> part + "/").collect(Collectors.joining()));
    }

    /** Returns the error for {@code --no-overlap} with this store. */
    public RollcallException noLocks() {
        return new RollcallException(
                ExitCode.USAGE,
                "--no-overlap cannot be used with " + this + ", because S3 has no leases that release the lock of a"
                        + " dead node; use --store etcd");
    }

    String slots() {
        return prefix + "slots/";
    }

    String slots(String job) {
        return slots() + segment(job) + "/";
    }

    String slot(Slot slot) {
        return slots(slot.job()) + segment(slot.name());
    }

    String jobs() {
        return prefix + "jobs/";
    }

    String status(String job) {
        return jobs() + segment(job) + "/status";
    }

    String paused(String job) {
        return jobs() + segment(job) + "/paused";
    }

    String outputs(String job) {
        return prefix + "output/" + segment(job) + "/";
    }

    /** Returns the job whose status or pause this key is. */
    Optional<String> jobOf(String key) {
        int end = key.indexOf('/', jobs().length());
        return Optional.of(key)
                .filter(any -> end > jobs().length())
                .map(any ->
                        JobNames.unescape(key.substring(jobs().length(), end).replace("%2E", ".")))
                .filter(job -> key.equals(status(job)) || key.equals(paused(job)));
    }

    /** Proxies and some stores resolve the path segments {@code .} and {@code ..}, so these names are escaped too. */
    private static String segment(String name) {
        return name.equals(".") || name.equals("..") ? name.replace(".", "%2E") : JobNames.escape(name);
    }

    String url(String key) {
        return "s3://" + bucket + "/" + key;
    }

    @Override
    public String toString() {
        return url(prefix);
    }
}
