package io.github.rollcall.aws.internal.s3;

import io.github.rollcall.tool.Printable;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * S3's announcement that a lifecycle rule will delete an object. S3 does not announce a move to another storage class.
 *
 * @param rule the URL-encoded ID of the rule, if the store names it
 * @param date the time of the deletion, as the store wrote it
 */
@NullMarked
public record Expiration(Optional<String> rule, String date) {
    /** The remedy for an object that must stay. */
    public static final String REMEDY = "change the rule so that it expires no current objects below this prefix";

    /** Parses the header {@code x-amz-expiration}. A directory bucket sends {@code NotImplemented} for every object. */
    static Optional<Expiration> parse(@Nullable String header) {
        return Optional.ofNullable(header)
                .flatMap(text -> field(text, "expiry-date").map(date -> new Expiration(field(text, "rule-id"), date)));
    }

    /** Describes the rule for a message about the objects below this URL. */
    public String describe(String url) {
        return rule.map(id -> "the lifecycle rule " + Printable.quote(id)).orElse("a lifecycle rule")
                + " deletes objects in " + url + " (the newest on " + Printable.escape(date) + ")";
    }

    private static Optional<String> field(String header, String name) {
        Matcher field = Pattern.compile(name + "=\"([^\"]+)\"").matcher(header);
        return field.find() ? Optional.of(field.group(1)) : Optional.empty();
    }
}
