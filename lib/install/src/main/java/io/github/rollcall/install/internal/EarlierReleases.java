package io.github.rollcall.install.internal;

import io.github.rollcall.tool.CallerEnvironment;
import io.github.rollcall.tool.Log;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** The earlier releases that a checkout lists in {@code lib/releases}. Their scripts require their own library version. */
@NullMarked
public final class EarlierReleases {
    /** A released version and its commit. */
    public record Release(String version, String commit) {}

    private final Path checkout;

    public EarlierReleases(Path checkout) {
        this.checkout = checkout;
    }

    public List<Release> list() throws IOException {
        Path file = checkout.resolve("lib/releases");
        if (!Files.exists(file)) {
            return List.of();
        }
        return Files.readAllLines(file).stream()
                .filter(line -> line.matches("\\d\\S* \\p{XDigit}+"))
                .map(line -> line.split(" ", 2))
                .map(words -> new Release(words[0], words[1]))
                .toList();
    }

    /** Builds the libraries that a Maven repository lacks. A failure is only a warning, because the current tools still work. */
    public void install(Path repository) throws IOException, InterruptedException {
        ProcessBuilder jbang = new ProcessBuilder(checkout + "/jbang", "--install-releases").inheritIO();
        CallerEnvironment.restore(jbang.environment());
        jbang.environment().put("JBANG_REPO", repository.toString());
        if (jbang.start().waitFor() != 0) {
            Log.of("publish").warn("cannot build the earlier releases; their scripts may not run from this catalog");
        }
    }

    /** Returns a release's catalog, template, tools and operator scripts by path. The result is empty without git history. */
    public Map<String, String> files(Release release) throws IOException, InterruptedException {
        Git git = new Git(checkout);
        String names = git.query(
                        "ls-tree",
                        "-r",
                        "--name-only",
                        release.commit(),
                        Catalog.FILE,
                        Catalog.TEMPLATE,
                        "scripts",
                        "examples/operator")
                .orElse("");
        Map<String, String> files = new TreeMap<>();
        for (String name : names.lines().toList()) {
            files.put(name, git.run("show", release.commit() + ":" + name));
        }
        return files;
    }
}
