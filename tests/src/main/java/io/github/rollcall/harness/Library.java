package io.github.rollcall.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the library's modules and their files. The list of modules is that of {@code lib/pom.xml}. */
public final class Library {
    private static final Pattern MODULE = Pattern.compile("<module>([^<]+)</module>");

    private Library() {}

    /** Returns the folders of this checkout's modules that have classes of their own. */
    public static List<Path> modules() {
        return modules(ToolRunner.root());
    }

    /** Returns the folders of a checkout's modules that have classes of their own. */
    public static List<Path> modules(Path checkout) {
        Path lib = checkout.resolve("lib");
        try {
            List<Path> modules = MODULE.matcher(Files.readString(lib.resolve("pom.xml")))
                    .results()
                    .map(module -> lib.resolve(module.group(1)))
                    .filter(module -> Files.isDirectory(module.resolve("src/main/java")))
                    .toList();
            if (modules.isEmpty()) {
                throw new IllegalStateException(lib + " has no module with sources");
            }
            return modules;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the artifact of one of this checkout's modules. */
    public static String artifact(Path module) {
        return "rollcall-" + module.getFileName();
    }

    /** Returns the Java files and the resources of this checkout's library. */
    public static List<Path> files() throws IOException {
        return files(ToolRunner.root(), "src/main");
    }

    /** Returns the Java files of this checkout's library. */
    public static List<Path> sources() throws IOException {
        return sources(ToolRunner.root());
    }

    /** Returns the Java files of a checkout's library. */
    public static List<Path> sources(Path checkout) throws IOException {
        return files(checkout, "src/main/java");
    }

    private static List<Path> files(Path checkout, String folder) throws IOException {
        List<Path> files = new ArrayList<>();
        for (Path module : modules(checkout)) {
            try (Stream<Path> all = Files.walk(module.resolve(folder))) {
                all.filter(Files::isRegularFile).sorted().forEach(files::add);
            }
        }
        return files;
    }

    /** Copies what {@code ./jbang} needs from this checkout into an existing folder, together with the given further paths. */
    public static void copyCheckout(Path to, String... more) {
        ToolRunner.Run copy = ToolRunner.command("bash", "-o", "pipefail", "-c")
                .args("tar -cf - --exclude=target \"$@\" | tar -xf - -C \"$0\"", to.toString())
                .args("jbang", "jbang-catalog.json", "pom.xml", "lib")
                .args(more)
                .start(ToolRunner.root(), "");
        if (copy.exit() != 0) {
            throw new IllegalStateException(copy.toString());
        }
    }
}
