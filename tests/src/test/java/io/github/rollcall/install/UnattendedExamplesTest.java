package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the examples that run on every new instance, where nobody sees what they install or create. */
class UnattendedExamplesTest {
    private static final Path ROOT = ToolRunner.root();

    @Test
    void onlyAnUpgradeByHandRunsTheLatestInstaller() throws IOException {
        assertThat(find("releases/latest/download/install\\.sh"))
                .containsExactly("docs/guides/upgrade.md: releases/latest/download/install.sh");
    }

    @Test
    void userDataRunsJbangWithTheCatalogOfOneVersion() throws IOException {
        assertThat(find("retry jbang .*@.*|release=\\$catalog.*"))
                .isNotEmpty()
                .allSatisfy(line -> assertThat(line).containsAnyOf("/releases/", "@$release"));
    }

    @Test
    void everyNamedVersionIsTheCurrentOne() throws IOException {
        assertThat(find("(releases/download/v|catalog/releases/|rollcall_host_version: )\\d[\\w.-]*"))
                .anyMatch(use -> use.startsWith("README.md"))
                .allSatisfy(use -> assertThat(use).matches(".*[v/ ]" + Pattern.quote(ToolRunner.version())));
    }

    @Test
    void onlyRootCanReadTheSettingsThatUserDataWrites() throws IOException {
        assertThat(find("- path: /etc/default/.*\\n.*"))
                .isNotEmpty()
                .allSatisfy(file -> assertThat(file).endsWith("permissions: '0600'"));
    }

    /** Returns each match in the README, the manual and the examples, after the path of its file. */
    private static List<String> find(String pattern) throws IOException {
        List<String> found = new ArrayList<>();
        for (String top : List.of("README.md", "docs", "examples")) {
            try (Stream<Path> files = Files.walk(ROOT.resolve(top))) {
                for (Path file : files.filter(path -> path.toString().matches(".*\\.(md|ya?ml|tf|sh)"))
                        .toList()) {
                    Pattern.compile(pattern)
                            .matcher(Files.readString(file))
                            .results()
                            .forEach(match -> found.add(ROOT.relativize(file) + ": " + match.group()));
                }
            }
        }
        return found;
    }
}
