package io.github.rollcall.install;

import io.github.rollcall.tool.Digests;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * The layout in which 0.1.0 installed commands. Later versions only remove files from it.
 *
 * <p>All commands share the folder {@code jars}. Each command has numbered generations in {@code tools/NAME-DIGEST}, where
 * the digest is that of the command's path. A generation contains a class archive and a file {@code jars} that lists the jars
 * it needs.
 */
@NullMarked
final class SharedJarStore {
    private static final Pattern LIB_LINE = Pattern.compile("(?m)^lib='?(/[^'\\n]*)'?$");
    /** A stored jar has a digest in its name. The file {@code new} is a jar that was being copied. */
    private static final Pattern STORED_JAR = Pattern.compile(".+-[0-9a-f]{12}\\.jar|new");

    private final Path tools;
    private final Path jars;

    SharedJarStore(Path lib) {
        this.tools = lib.resolve("tools");
        this.jars = lib.resolve("jars");
    }

    /** Returns the library folder that a launcher of 0.1.0 names, or nothing for any other launcher. */
    static Optional<Path> libOf(String launcher) {
        Matcher line = LIB_LINE.matcher(launcher);
        return line.find() ? Optional.of(Path.of(line.group(1))) : Optional.empty();
    }

    /** Returns true if the store has files of this command. */
    boolean contains(Path command) {
        return Files.isDirectory(generationsOf(command));
    }

    /** Deletes the command's generations and every jar that no other command needs. The caller holds the folder's lock. */
    void remove(Path command) throws IOException {
        if (!contains(command)) {
            return;
        }
        // The generations are deleted last, so that the next removal completes one that was interrupted.
        if (Files.isDirectory(jars)) {
            Set<String> needed = jarsOfOtherCommands(command);
            for (Path jar : Folders.list(jars)) {
                String name = jar.getFileName().toString();
                if (STORED_JAR.matcher(name).matches() && !needed.contains(name)) {
                    Files.delete(jar);
                }
            }
            deleteIfEmpty(jars);
        }
        Folders.delete(generationsOf(command));
        deleteIfEmpty(tools);
    }

    private Set<String> jarsOfOtherCommands(Path command) throws IOException {
        Set<String> needed = new HashSet<>();
        for (Path other : Folders.list(tools)) {
            if (other.equals(generationsOf(command)) || !Files.isDirectory(other)) {
                continue;
            }
            for (Path generation : Folders.list(other)) {
                Path list = generation.resolve("jars");
                if (Files.isRegularFile(list)) {
                    needed.addAll(Files.readAllLines(list));
                }
            }
        }
        return needed;
    }

    private Path generationsOf(Path command) {
        String digest = Digests.hex("SHA-256", command.toString().getBytes(StandardCharsets.UTF_8));
        return tools.resolve(command.getFileName() + "-" + digest.substring(0, 12));
    }

    private static void deleteIfEmpty(Path folder) throws IOException {
        if (Folders.list(folder).isEmpty()) {
            Files.delete(folder);
        }
    }
}
