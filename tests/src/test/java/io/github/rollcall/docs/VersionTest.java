package io.github.rollcall.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Library;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The version stands in the parent's POM; Maven and JBang want it named in modules and scripts too, where it is the same. */
class VersionTest {
    private static final Path ROOT = ToolRunner.root();
    private static final Pattern NAMED = Pattern.compile("io\\.github\\.rollcall:rollcall[a-z-]*:([0-9][\\w.-]*)"
            + "|<artifactId>rollcall-(?:parent|lib)</artifactId>\\s*<version>([^<]+)</version>");

    @Test
    void everyFileNamesTheVersionOfThePom() throws IOException {
        Set<String> versions = new TreeSet<>();
        List<Path> naming = new ArrayList<>();
        for (Path file : files()) {
            NAMED.matcher(Files.readString(file)).results().forEach(found -> {
                versions.add(found.group(1) != null ? found.group(1) : found.group(2));
                naming.add(file);
            });
        }

        assertThat(versions).as("in %s", naming).containsExactly(ToolRunner.version());
        try (Stream<Path> scripts = Files.list(ROOT.resolve("scripts"))) {
            assertThat(naming).containsAll(scripts.toList());
        }
    }

    @Test
    void theNewestHeadingOfTheChangelogIsTheVersions() throws IOException {
        assertThat(Files.readAllLines(ROOT.resolve("CHANGELOG.md")))
                .filteredOn(line -> line.startsWith("## "))
                .first()
                .asString()
                .matches("## " + Pattern.quote(ToolRunner.version()) + " \\((unreleased|\\d{4}-\\d\\d-\\d\\d)\\)");
    }

    private static List<Path> files() throws IOException {
        List<Path> files = new ArrayList<>();
        Stream.of("", "lib", "lib/merged/rollcall", "lib/merged/all", "tests")
                .forEach(folder -> files.add(ROOT.resolve(folder).resolve("pom.xml")));
        Library.modules().forEach(module -> files.add(module.resolve("pom.xml")));
        for (String folder : List.of("scripts", "examples", "docs", "tests/bench.d", "tests/release.d")) {
            try (Stream<Path> all = Files.walk(ROOT.resolve(folder))) {
                all.filter(file -> file.toString().matches(".*\\.(java|jsh|md|xml)"))
                        .sorted()
                        .forEach(files::add);
            }
        }
        return files;
    }
}
