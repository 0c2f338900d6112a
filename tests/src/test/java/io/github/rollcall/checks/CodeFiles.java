package io.github.rollcall.checks;

import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Finds the project's Java files and shell scripts that are not exempt from the checks. Paths are relative to the root. */
final class CodeFiles {
    static final Path EXEMPT = ToolRunner.root().resolve("tests/lint/exempt.txt");

    private static final Pattern SHELL = Pattern.compile("#!\\S*(/| )(ba)?sh\\b");

    private CodeFiles() {}

    static List<String> exempt() throws IOException {
        return Files.readAllLines(EXEMPT).stream()
                .filter(line -> !line.startsWith("#"))
                .toList();
    }

    /** Returns the exempt Java files of the library. */
    static List<String> exemptSource() throws IOException {
        return exempt().stream()
                .filter(file -> file.startsWith("lib/") && file.endsWith(".java"))
                .toList();
    }

    /** Returns a file's path without the module and the package, which can change while the file stays exempt. */
    static String withoutPlace(String file) {
        return file.replaceFirst("^(lib|tests)/.*src/(main|test)/(java|resources)/.*/", "$1/$2/$3/");
    }

    /** Returns the new Java files of the library, the scripts and the examples. */
    static List<String> newSource() throws IOException {
        return notExempt().stream()
                .filter(file -> file.endsWith(".java") && !file.startsWith("tests/"))
                .toList();
    }

    /** Returns the new Java files of the tests, the harness and the benchmarks. */
    static List<String> newTests() throws IOException {
        return notExempt().stream()
                .filter(file -> file.endsWith(".java") && file.startsWith("tests/") && !file.contains("/resources/"))
                .toList();
    }

    static List<String> newShellScripts() throws IOException {
        List<String> scripts = new ArrayList<>();
        for (String file : notExempt()) {
            try (InputStream in = Files.newInputStream(ToolRunner.root().resolve(file))) {
                if (file.endsWith(".sh")
                        || SHELL.matcher(new String(in.readNBytes(40), StandardCharsets.ISO_8859_1))
                                .lookingAt()) {
                    scripts.add(file);
                }
            }
        }
        // The recordings show what earlier releases wrote.
        scripts.removeIf(file -> file.startsWith("tests/src/test/resources/"));
        return scripts;
    }

    private static List<String> notExempt() throws IOException {
        List<String> files = new ArrayList<>();
        Files.walkFileTree(ToolRunner.root(), new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
                return Set.of(".git", "target").contains(folder.getFileName().toString())
                        ? FileVisitResult.SKIP_SUBTREE
                        : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (attributes.isRegularFile()) {
                    files.add(ToolRunner.root().relativize(file).toString());
                }
                return FileVisitResult.CONTINUE;
            }
        });
        files.removeAll(exempt());
        return files.stream().sorted().toList();
    }
}
