package io.github.rollcall.compatibility;

import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;

/** The library's interface, which the POM of the merged jar lists for the Javadoc. */
public final class LibraryApi {
    private static final String POM = "lib/merged/rollcall/pom.xml";

    /** The names of the top-level types. */
    public static final List<String> TYPES = read();

    private LibraryApi() {}

    /** Returns true if the type with this binary name is in the list, or is nested in a type of the list. */
    public static boolean has(String type) {
        return TYPES.contains(type.replaceFirst("\\$.*", ""));
    }

    private static List<String> read() {
        try {
            return Pattern.compile("(io/github/rollcall/[\\w/]+)\\.java,")
                    .matcher(Files.readString(ToolRunner.root().resolve(POM)))
                    .results()
                    .map(type -> type.group(1).replace('/', '.'))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
