package io.github.rollcall.install;

import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Reads the commands that the manual prints. */
@NullMarked
public final class ManualBlocks {
    private ManualBlocks() {}

    /** Returns the first code block of a page that starts with this text. */
    public static String block(String page, String start) throws IOException {
        return Pattern.compile("(?ms)^```\\w+\\n(" + Pattern.quote(start) + ".*?)^```")
                .matcher(Files.readString(ToolRunner.root().resolve(page)))
                .results()
                .findFirst()
                .orElseThrow(() -> new AssertionError(page + " has no block that starts with " + start))
                .group(1);
    }
}
