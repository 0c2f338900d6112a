package io.github.rollcall.tool;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.ParseResult;

/**
 * Makes a command fail if its result is its output, and that output could not be written. The exit code of any other command
 * is a verdict or reports a change, so it must not depend on a full disk.
 */
@NullMarked
final class ResultOutput {
    private static final Set<String> LISTINGS =
            Set.of("lbmanager plan", "lbmanager status", "clustercron jobs", "clustercron history", "rollcall status");
    /** A user's own script can give the options below another meaning. */
    private static final Set<String> TOOLS =
            Set.of("clustercron", "elb-presence", "etcd-aws-cluster", "lbmanager", "rollcall");

    private static final List<String> PREVIEWS = List.of("--dry-run", "--explain");
    private static final List<String> VERDICTS = List.of("--check", "--check-unit", "--status");

    // These values are from inode(7) and open(2).
    private static final int FILE_TYPE = 0xF000;
    private static final int PIPE = 0x1000;
    private static final int SOCKET = 0xC000;
    private static final String READ_ONLY_FLAGS = "flags:\\s*[0-7]*[04]";

    private ResultOutput() {}

    /** Returns the exit code of a command that has returned this code after a failed write. The code of an earlier error is kept. */
    static int exitCodeAfterLoss(ParseResult parsed, int code, Log log) {
        if (!isResult(parsed) || isUnwanted()) {
            return code;
        }
        log.error("cannot write to standard output, so the result is incomplete; check the free disk space");
        return code >= ExitCode.USAGE ? code : ExitCode.CONFIG;
    }

    static boolean isResult(ParseResult parsed) {
        if (parsed.isUsageHelpRequested() || parsed.isVersionHelpRequested()) {
            return true;
        }
        if (parsed.hasSubcommand()) {
            return isResult(parsed.subcommand());
        }
        return TOOLS.contains(parsed.commandSpec().root().name())
                && VERDICTS.stream().noneMatch(parsed::hasMatchedOption)
                && (LISTINGS.contains(parsed.commandSpec().qualifiedName())
                        || PREVIEWS.stream()
                                .anyMatch(name -> Boolean.TRUE.equals(parsed.<Object>matchedOptionValue(name, false))));
    }

    /** Returns true if the reader has left, as {@code head} does, or if the caller has closed stdout. */
    private static boolean isUnwanted() {
        try {
            int type = (Integer) Files.getAttribute(Path.of("/dev/fd/1"), "unix:mode") & FILE_TYPE;
            // If stdout was closed, the JVM has reused its descriptor for a file that it reads.
            return type == PIPE
                    || type == SOCKET
                    || Files.readAllLines(Path.of("/proc/self/fdinfo/1")).stream()
                            .anyMatch(line -> line.matches(READ_ONLY_FLAGS));
        } catch (IOException | UnsupportedOperationException e) {
            return false;
        }
    }
}
