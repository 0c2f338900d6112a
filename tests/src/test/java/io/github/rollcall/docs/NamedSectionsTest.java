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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A message or an alert that refers to the manual names a section that exists, in the form {@code docs/PAGE.md#anchor}. */
class NamedSectionsTest {
    private static final Path ROOT = ToolRunner.root();
    private static final Pattern REFERENCE = Pattern.compile("docs/[\\w/-]+\\.md\\b(#[\\w-]*)?");
    private static final Pattern COMMENT_LINE = Pattern.compile("(?m)^\\s*(#|//|/\\*|\\*).*");
    private static final Pattern CONCATENATION = Pattern.compile("\"\\s*\\+\\s*\"");

    @Test
    void theMessagesNameSections() throws IOException {
        assertThat(referencesIn(Library.files())).isNotEmpty().allMatch(NamedSectionsTest::isSection);
    }

    @Test
    void theAlertsNameSections() throws IOException {
        assertThat(referencesBelow("examples/prometheus")).isNotEmpty().allMatch(NamedSectionsTest::isSection);
    }

    @ParameterizedTest
    @ValueSource(strings = {"scripts", "examples/compose", "examples/operator", "examples/library"})
    void theScriptsNameNoMissingSection(String folder) throws IOException {
        assertThat(referencesBelow(folder)).allMatch(NamedSectionsTest::isSection);
    }

    @ParameterizedTest
    @CsvSource({
        "see docs/install.md#systemd-units., true",
        "see docs/install.md#systemd\" + \"-units, true",
        "see docs/install.md#systemd-units\" + \"-of-old, false",
        "see docs/install.md#\" + anchor, false",
        "follow 'systemd units' in docs/install.md, false",
        "see docs/missing.md#systemd-units, false"
    })
    void onlyAnExistingSectionIsAccepted(String source, boolean isAccepted) {
        assertThat(references(source).map(NamedSectionsTest::isSection)).containsExactly(isAccepted);
    }

    private static List<String> referencesBelow(String folder) throws IOException {
        try (Stream<Path> files = Files.walk(ROOT.resolve(folder))) {
            return referencesIn(files.filter(Files::isRegularFile).toList());
        }
    }

    private static List<String> referencesIn(List<Path> files) throws IOException {
        List<String> references = new ArrayList<>();
        for (Path file : files) {
            references(Files.readString(file, StandardCharsets.ISO_8859_1)).forEach(references::add);
        }
        return references;
    }

    /** Returns the references outside comments. Adjacent string literals are joined first, as the compiler joins them. */
    private static Stream<String> references(String source) {
        String code = COMMENT_LINE.matcher(source).replaceAll("");
        return REFERENCE
                .matcher(CONCATENATION.matcher(code).replaceAll(""))
                .results()
                .map(MatchResult::group);
    }

    private static boolean isSection(String reference) {
        try {
            return reference.contains("#") && PagesTest.exists(ROOT.resolve("README.md"), reference);
        } catch (IOException e) {
            throw new AssertionError(reference, e);
        }
    }
}
