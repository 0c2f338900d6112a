package io.github.rollcall.clustercron.internal.run;

import io.github.rollcall.tool.internal.SearchPath;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Recognizes a script that may pass its arguments to another shell, such as a wrapper around {@code ssh}. An operator among the
 * arguments can be meant for that shell.
 *
 * <p>The test is broad on purpose. A false match leaves the arguments unchanged and causes a warning, but a missed script lets a
 * command run on the wrong host. Compiled programs and the files that a script calls are not examined.
 */
@NullMarked
final class ForwardingScript {
    private static final int MAX_BYTES = 64 * 1024;

    private static final Pattern COMMENT_LINE = Pattern.compile("(?m)^[ \\t]*+#.*+");
    private static final Pattern ALL_ARGUMENTS = Pattern.compile("\\$\\{?[*@]|\\b(?:argv|ARGV|nargs)\\b");

    /** {@code eval set} is excluded because it only parses options. */
    private static final Pattern OTHER_SHELL =
            Pattern.compile("(?i:ssh)|\\b(?:pdsh|clush|ansible|send-command|shell=True|os\\.system)\\b"
                    + "|\\beval\\b(?!\\s++\"?set\\b)|\\b(?:(?:ba|da|z)?sh|su|runuser|SHELL)\\b.{0,200}-[a-z]{0,3}c\\b");

    private ForwardingScript() {}

    /** Returns true if a command runs such a script, either directly or through a program such as {@code sudo} or {@code bash}. */
    static boolean isRunBy(List<String> words, SearchPath path) {
        boolean isIndirect = !words.isEmpty() && MainProgram.runsAnotherProgram(words.get(0));
        return words.stream().limit(isIndirect ? words.size() : 1).anyMatch(word -> isNamedBy(word, path));
    }

    private static boolean isNamedBy(String word, SearchPath path) {
        try {
            return path.candidates(word.replaceAll("['\"\\\\]", "")).stream()
                    .filter(Files::isRegularFile)
                    .anyMatch(ForwardingScript::mayForward);
        } catch (InvalidPathException e) {
            return false;
        }
    }

    private static boolean mayForward(Path file) {
        try {
            String text = beginningOf(file);
            String code = COMMENT_LINE.matcher(text).replaceAll("");
            return text.indexOf('\0') < 0
                    && ALL_ARGUMENTS.matcher(code).find()
                    && OTHER_SHELL.matcher(code).find();
        } catch (IOException e) {
            // sudo can run a script that this user cannot read.
            return true;
        }
    }

    private static String beginningOf(Path file) throws IOException {
        // Files in /proc have size 0, and reading them can block.
        if (Files.size(file) == 0) {
            return "";
        }
        try (InputStream in = Files.newInputStream(file)) {
            return new String(in.readNBytes(MAX_BYTES), StandardCharsets.ISO_8859_1);
        }
    }
}
