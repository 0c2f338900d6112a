package io.github.rollcall.install;

import java.io.IOException;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Fills the placeholders in this package's text resources. */
@NullMarked
final class Templates {
    private Templates() {}

    /** Replaces all placeholders in one pass, so that a value that looks like a placeholder is left unchanged. */
    static String fill(String resource, Map<String, String> values) throws IOException {
        String anyPlaceholder = values.keySet().stream().map(Pattern::quote).collect(Collectors.joining("|"));
        return Pattern.compile(anyPlaceholder)
                .matcher(Folders.resource(resource))
                .replaceAll(found -> Matcher.quoteReplacement(values.get(found.group())));
    }
}
