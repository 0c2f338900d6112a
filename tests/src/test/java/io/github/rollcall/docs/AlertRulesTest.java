package io.github.rollcall.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** {@code examples/prometheus}: the alerts, as Prometheus' own tool tries them. */
class AlertRulesTest {
    private static final Path RULES = ToolRunner.root().resolve("examples/prometheus");

    /** Returns the names of the rule files without {@code .yml}. Each has its tests in {@code NAME.test.yml}. */
    static List<String> ruleFiles() throws IOException {
        try (Stream<Path> files = Files.list(RULES)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith("rules.yml"))
                    .map(name -> name.replace(".yml", ""))
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("ruleFiles")
    void alertsFireWhenTheyShouldAndNotBefore(String name) throws Exception {
        String promtool = Servers.program("prometheus-whole", "promtool");
        assumeTrue(
                Files.isExecutable(Path.of(promtool)), "no promtool here: tests/servers prometheus_tools fetches it");
        Process process = new ProcessBuilder(promtool, "test", "rules", name + ".test.yml")
                .directory(RULES.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(process.waitFor()).as(output).isZero();
    }

    @ParameterizedTest
    @MethodSource("ruleFiles")
    void everyAlertIsTriedAndHasARunbook(String name) throws Exception {
        String tests = Files.readString(RULES.resolve(name + ".test.yml"));
        String rules = Files.readString(RULES.resolve(name + ".yml"));
        List<MatchResult> alerts = Pattern.compile("- alert: (\\w+)([^-]|-(?! alert:))*")
                .matcher(rules)
                .results()
                .toList();
        assertThat(alerts).isNotEmpty();
        for (MatchResult alert : alerts) {
            assertThat(tests).contains("alertname: " + alert.group(1));
            assertThat(alert.group()).contains("runbook: \"");
        }
    }
}
