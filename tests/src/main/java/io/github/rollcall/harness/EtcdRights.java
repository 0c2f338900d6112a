package io.github.rollcall.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;

/**
 * One row of the manual's table of the rights that each command needs in etcd.
 *
 * @param needsRoot whether the command needs the root role
 * @param readWrite the prefixes that the command reads and writes
 * @param readOnly the prefixes that the command only reads
 */
public record EtcdRights(boolean needsRoot, List<String> readWrite, List<String> readOnly) {
    private static final Pattern PREFIX = Pattern.compile("`(/[^`]*)`");

    /** Reads the row whose first cell names this command, such as {@code lbmanager announce}. */
    public static EtcdRights of(String command) {
        try {
            List<String[]> rows = Files.readAllLines(ToolRunner.root().resolve("docs/security.md")).stream()
                    .dropWhile(line -> !line.equals("### Rights in etcd"))
                    .filter(line -> line.startsWith("| "))
                    .map(line -> line.split("\\|", -1))
                    .filter(cells -> cells[1].contains("`" + command + "`"))
                    .toList();
            if (rows.size() != 1) {
                throw new IllegalStateException(rows.size() + " rows of docs/security.md name " + command);
            }
            String[] cells = rows.get(0);
            return new EtcdRights(cells[2].contains("root role"), prefixes(cells[2]), prefixes(cells[3]));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<String> prefixes(String cell) {
        return PREFIX.matcher(cell).results().map(match -> match.group(1)).toList();
    }
}
