package io.github.rollcall.tiers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.launcher.LauncherConstants;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

class RunReportTest {
    @TempDir
    private Path folder;

    private int throughJbang;

    @Test
    void reportsTheTestsThatStartedJbang() throws IOException {
        throughJbang = 200;

        assertThat(dryRun("RunReportTest", "tiers.RunReportTest$Sample")).containsExactly("ran 0", "jbang 200");
    }

    @Test
    void countsEachCaseButNoSkippedTest() throws IOException {
        LauncherDiscoveryRequestBuilder request = LauncherDiscoveryRequestBuilder.request()
                .selectors(selectClass(Sample.class))
                .configurationParameter("junit.jupiter.conditions.deactivate", "*DisabledCondition");

        assertThat(report("RunReportTest", request)).containsExactly("ran 2");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "RunReportTest",
                "RunReportTest.java",
                "RunReportTest$Sample#cases+skipped",
                "Run*Tes?#ca*",
                "#cases",
                "io.github.rollcall.tiers.RunReportTest",
                "io/**/tiers/*",
                "rollcall/**",
                "RunReportTest, !Other,",
                "%regex[.*Report.*#c.+]"
            })
    void acceptsEachFormOfAName(String names) throws IOException {
        assertThat(dryRun(names, "tiers.RunReportTest$Sample")).containsExactly("ran 0");
    }

    @ParameterizedTest
    @CsvSource({
        "'RunReportTest,RunReportTset', RunReportTset",
        "ReportTest, ReportTest",
        "RunReport, RunReport",
        "RunReportTest#cases+case, RunReportTest#case",
        "checks.RunReportTest, checks.RunReportTest",
        "rollcall/*, rollcall/*",
        "%regex[.*Tset.*], %regex[.*Tset.*]"
    })
    void reportsANameThatSelectsNothing(String names, String unmatched) throws IOException {
        assertThat(dryRun(names, "tiers.RunReportTest$Sample")).containsExactly("ran 0", "unmatched " + unmatched);
    }

    @ParameterizedTest
    @CsvSource({
        "elbpresence.turn.TurnRuleTest, ''",
        "checks.NewCodeTest, linters shellcheck",
        "tests.IamPolicyTest#clusterCronWorksWithExactlyItsActions, core",
        "tests.IamPolicyTest, shellcheck core rest",
        "tests.TerraformExamplesTest, shellcheck core rest terraform"
    })
    void namesTheDownloadsOfTheSelectedTests(String test, String groups) throws IOException {
        assertThat(dryRun(test, test).stream().skip(1).map(line -> line.replace("needs ", "")))
                .containsExactlyInAnyOrder(groups.isEmpty() ? new String[0] : groups.split(" "));
    }

    private List<String> dryRun(String names, String test) throws IOException {
        String full = "io.github.rollcall." + test;
        return report(
                names,
                LauncherDiscoveryRequestBuilder.request()
                        .selectors(full.contains("#") ? selectMethod(full) : selectClass(full))
                        .configurationParameter(LauncherConstants.DRY_RUN_PROPERTY_NAME, "true"));
    }

    private List<String> report(String names, LauncherDiscoveryRequestBuilder request) throws IOException {
        Path file = folder.resolve("report");
        Properties properties = new Properties();
        properties.setProperty("rollcall.report", file.toString());
        properties.setProperty("test", names);
        LauncherFactory.create(LauncherConfig.builder()
                        .enablePostDiscoveryFilterAutoRegistration(false)
                        .enableTestExecutionListenerAutoRegistration(false)
                        .build())
                .execute(
                        request.enableImplicitConfigurationParameters(false).build(),
                        new RunReport(properties, () -> throughJbang));
        return Files.readAllLines(file);
    }

    @Disabled("a sample that only RunReportTest runs")
    static class Sample {
        @ParameterizedTest
        @ValueSource(ints = {1, 2})
        void cases(int unused) {}

        @Test
        void skipped() {
            abort();
        }
    }
}
