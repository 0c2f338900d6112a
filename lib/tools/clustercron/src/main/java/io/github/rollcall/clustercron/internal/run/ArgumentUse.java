package io.github.rollcall.clustercron.internal.run;

import io.github.rollcall.tool.internal.SearchPath;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Identifies programs that do not pass their arguments to another shell. Any other program can be a wrapper around {@code ssh}, and
 * splitting its line would run a command on the wrong host.
 *
 * <p>These rules are frozen, like those of {@link ShellLine}. Do not add a program or a pattern.
 */
@NullMarked
final class ArgumentUse {
    private static final int MAX_SCRIPT_BYTES = 128 * 1024;
    private static final byte[] ELF_HEADER = {0x7f, 'E', 'L', 'F'};

    private static final Pattern STANDARD_PROGRAM = Pattern.compile(
            "cat|cd|chmod|chown|cp|curl|date|echo|false|gzip|ln|logger|logrotate|ls|mkdir|mongodump|mv|mysqldump"
                    + "|pg_dump|pg_dumpall|printf|rm|rsync|sleep|tar|test|touch|true|wget|xz|zip");

    private static final Pattern SHELL_SCRIPT = Pattern.compile("#! *+(?:/usr)?/bin/(?:env ++)?(?:ba|da)?sh\\s");
    private static final Pattern COMMENT_LINE = Pattern.compile("(?m)^[ \\t]*+#.*+");

    /** Matches the ways in which a script, or a file that it includes, can read its third and later arguments. */
    private static final Pattern LATER_ARGUMENTS = Pattern.compile(
            "\\$[*@3-9]|\\$\\{(?:[*@!3-9]|\\d\\d)"
                    + "|\\b(?:shift|eval|source|BASH_ARGV|cmdline)\\b|\\bfor\\s++\\w++(?:[\\s;]|#.*+)++do\\b|[\\s;&|(]\\.[ \\t]");

    private static final Pattern SECOND_ARGUMENT = Pattern.compile("\\$\\{?2");

    private ArgumentUse() {}

    /** Returns true for a standard program, even if it is missing. */
    static boolean isStandardProgram(String program, SearchPath path) {
        try {
            Optional<Path> file = find(program, path);
            return STANDARD_PROGRAM.matcher(MainProgram.fileName(program)).matches()
                    && (file.isEmpty() || isPackagedProgram(file.get()));
        } catch (IOException | InvalidPathException e) {
            return false;
        }
    }

    /**
     * Returns true for a shell script that reads too few arguments to forward {@code A; NAME=x B}. Returns false if the program is
     * missing or cannot be read.
     *
     * @param fitsTwoArguments whether B can be the second argument, as in {@code A;NAME=x B}
     */
    static boolean isSimpleScript(String program, boolean fitsTwoArguments, SearchPath path) {
        try {
            Optional<Path> file = find(program, path);
            return file.isPresent()
                    && Files.size(file.get()) <= MAX_SCRIPT_BYTES
                    && readsTooFewArguments(
                            Files.readString(file.get(), StandardCharsets.ISO_8859_1), fitsTwoArguments);
        } catch (IOException | InvalidPathException e) {
            return false;
        }
    }

    private static Optional<Path> find(String program, SearchPath path) {
        return path.candidates(program).stream()
                .filter(SearchPath::isExecutable)
                .findFirst();
    }

    /** Returns false for a script that can be the user's own wrapper with the name of a standard program. */
    private static boolean isPackagedProgram(Path file) throws IOException {
        Path target = file.toRealPath();
        // Debian provides pg_dump as a script, and Amazon Linux provides cd as a script.
        if (target.endsWith("pg_wrapper") || target.equals(Path.of("/usr/bin/cd"))) {
            return true;
        }
        try (InputStream in = Files.newInputStream(target)) {
            return Arrays.equals(in.readNBytes(ELF_HEADER.length), ELF_HEADER);
        }
    }

    private static boolean readsTooFewArguments(String script, boolean fitsTwoArguments) {
        String code = COMMENT_LINE.matcher(script).replaceAll("");
        return SHELL_SCRIPT.matcher(script).lookingAt()
                && !LATER_ARGUMENTS.matcher(code).find()
                && !(fitsTwoArguments && SECOND_ARGUMENT.matcher(code).find());
    }
}
