package io.github.rollcall.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The pages for operators: their links lead somewhere. */
class PagesTest {
    private static final Pattern LINK = Pattern.compile("\\[[^]]*]\\(([^)\\s]+)\\)");

    @Test
    void everyRelativeLinkLeadsToAFileAndAHeading() throws IOException {
        List<String> broken = new ArrayList<>();
        for (Path page : pages()) {
            for (MatchResult link :
                    LINK.matcher(Files.readString(page)).results().toList()) {
                String target = link.group(1);
                if (!target.matches("[a-z]+:.*") && !exists(page, target)) {
                    broken.add(page.getFileName() + ": " + target);
                }
            }
        }
        assertThat(broken).isEmpty();
    }

    @Test
    void theIndexLinksToEveryPage() throws IOException {
        Path index = ToolRunner.root().resolve(Page.INDEX);
        List<Path> linked = LINK.matcher(Files.readString(index))
                .results()
                .map(link -> index.resolveSibling(link.group(1).replaceFirst("#.*", "")))
                .toList();

        assertThat(pages())
                .filteredOn(page -> page.startsWith(index.getParent()) && !page.equals(index))
                .isNotEmpty()
                .isSubsetOf(linked);
    }

    @Test
    void everyPageThatAMessageOrACommentNamesExists() throws IOException {
        Pattern reference = Pattern.compile("\\bdocs/[\\w/-]+\\.md(#[\\w-]+)?");
        Path readme = ToolRunner.root().resolve("README.md");
        List<String> targets = new ArrayList<>();
        for (String folder : List.of("lib/src/main", "scripts", "examples", ".github")) {
            try (Stream<Path> files = Files.walk(ToolRunner.root().resolve(folder))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    reference
                            .matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
                            .results()
                            .forEach(found -> targets.add(found.group()));
                }
            }
        }
        assertThat(targets).isNotEmpty().allSatisfy(target -> assertThat(exists(readme, target))
                .as(target)
                .isTrue());
    }

    @Test
    void everyClassThatTheArchitectureNamesExists() throws IOException {
        List<String> sources = new ArrayList<>();
        for (String folder : List.of("lib/src/main/java", "tests/src")) {
            try (Stream<Path> files = Files.walk(ToolRunner.root().resolve(folder))) {
                files.forEach(file -> sources.add(file.getFileName().toString()));
            }
        }
        StringBuilder text =
                new StringBuilder(Files.readString(ToolRunner.root().resolve("docs/architecture.md")));
        try (Stream<Path> files = Files.walk(ToolRunner.root().resolve("lib/src/main/java"))) {
            for (Path file :
                    files.filter(path -> path.endsWith("package-info.java")).toList()) {
                text.append(Files.readString(file).replaceAll("\\{@code\\s+([^}]+)}", "`$1`"));
            }
        }
        assertThat(text).contains("Safety rules, with");
        List<String> named = Pattern.compile("`([A-Z]\\w*[a-z]\\w*)[`.]")
                .matcher(text)
                .results()
                .map(name -> name.group(1) + ".java")
                .toList();

        assertThat(named)
                .isNotEmpty()
                .filteredOn(name -> !sources.contains(name))
                .isEmpty();
    }

    static boolean exists(Path page, String target) throws IOException {
        String[] parts = target.split("#", 2);
        Path file = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]);
        return Files.exists(file)
                && (parts.length == 1 || anchors(file).toList().contains(parts[1]));
    }

    /** As GitHub makes them of headings. */
    private static Stream<String> anchors(Path page) throws IOException {
        return Files.readAllLines(page).stream()
                .filter(line -> line.startsWith("#"))
                .map(line -> line.replaceFirst("#+ ", "")
                        .toLowerCase(java.util.Locale.ROOT)
                        .replaceAll("[^\\p{L}\\p{N} _-]", "")
                        .replace(' ', '-'));
    }

    static List<Path> pages() throws IOException {
        Path root = ToolRunner.root();
        try (Stream<Path> docs = Files.walk(root.resolve("docs"));
                Stream<Path> top = Files.list(root)) {
            return Stream.concat(docs, top)
                    .filter(file -> file.toString().endsWith(".md"))
                    .sorted()
                    .toList();
        }
    }
}
