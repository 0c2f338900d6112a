package io.github.rollcall.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Library;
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
        List<Path> pages = new ArrayList<>(pages());
        filesBelow("examples").stream()
                .filter(file -> file.endsWith("README.md"))
                .forEach(pages::add);
        for (Path page : pages) {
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
        List<Path> files = new ArrayList<>(Library.files());
        for (String folder : List.of("scripts", "examples", ".github")) {
            files.addAll(filesBelow(folder));
        }
        for (Path file : files) {
            reference
                    .matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
                    .results()
                    .forEach(found -> targets.add(found.group()));
        }
        assertThat(targets)
                .isNotEmpty()
                .allSatisfy(
                        target -> assertThat(exists(readme, target)).as(target).isTrue());
    }

    @Test
    void everyClassThatTheArchitectureNamesExists() throws IOException {
        List<String> sources = Stream.of(Library.sources(), filesBelow("scripts"), filesBelow("tests/src"))
                .flatMap(List::stream)
                .map(file -> file.getFileName().toString())
                .toList();
        StringBuilder text =
                new StringBuilder(Files.readString(ToolRunner.root().resolve("docs/architecture.md")));
        for (Path file : Library.sources()) {
            if (file.endsWith("package-info.java")) {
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

    private static List<Path> filesBelow(String folder) throws IOException {
        try (Stream<Path> files = Files.walk(ToolRunner.root().resolve(folder))) {
            return files.filter(Files::isRegularFile).toList();
        }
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
