package io.github.rollcall.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.harness.DockerServer;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.PrometheusServer;
import io.github.rollcall.harness.ToolRunner;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** What all daemons serve at {@code /metrics}, and what is made of it: the table in the docs, alerts and a dashboard. */
@Order(2)
class MetricsTest {
    private static final Path EXAMPLES = ToolRunner.root().resolve("examples");
    private static final Pattern OURS = Pattern.compile("rollcall_\\w+");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"");

    /** These metrics need an option or a subcommand. {@link RealAlertsTest} tests their alerts. */
    private static final Set<String> OPTIONAL =
            Set.of("rollcall_lifecycle_absent", "rollcall_announce_key_missing", "rollcall_container_problems");

    /** What a metric is, as far as a scrape shows. */
    private record Metric(String name, String type, String help, Set<String> labels, Set<String> tools) {}

    private static Daemons daemons;
    private static final Map<String, Metric> METRICS = new TreeMap<>();

    @BeforeAll
    static void scrape() throws Exception {
        String whyNot = DockerServer.whyNot();
        if (whyNot != null && "true".equals(System.getenv("CI"))) {
            fail(whyNot);
        } else if (whyNot != null) {
            abort(whyNot);
        }
        daemons = new Daemons();
        for (String tool : daemons.addresses().keySet()) {
            parse(tool, daemons.get(tool, "/metrics"));
        }
    }

    @AfterAll
    static void end() throws Exception {
        if (daemons != null) {
            daemons.close();
        }
    }

    @Test
    void theTableInTheDocsIsWhatTheDaemonsServe() throws Exception {
        String table = METRICS.values().stream()
                .map(metric -> "| `%s` | %s | %s | %s | %s |\n"
                        .formatted(
                                metric.name(),
                                metric.type(),
                                metric.labels().stream().map(l -> "`" + l + "`").collect(Collectors.joining(", ")),
                                metric.tools().size() == daemons.addresses().size()
                                        ? "all"
                                        : String.join(", ", metric.tools()),
                                metric.help()))
                .collect(Collectors.joining(
                        "", "| metric | type | labels | tools | meaning |\n| --- | --- | --- | --- | --- |\n", ""));
        GeneratedText.hold(ToolRunner.root().resolve("docs/operating-reference.md"), "metrics", table, getClass());
    }

    @Test
    void namesAndUnitsAreByPrometheusRules() throws Exception {
        assumeTrue(PrometheusServer.whyNot() == null, PrometheusServer.whyNot());
        for (String tool : daemons.addresses().keySet()) {
            Process process = new ProcessBuilder(PrometheusServer.promtool(), "check", "metrics")
                    .redirectErrorStream(true)
                    .start();
            try (var in = process.getOutputStream()) {
                in.write(daemons.get(tool, "/metrics").getBytes(StandardCharsets.UTF_8));
            }
            String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(said).as(tool).isEmpty();
            assertThat(process.waitFor()).isZero();
        }
    }

    @Test
    void alertsAndDashboardNameOnlyWhatThereIs() throws Exception {
        String all = String.join(" ", Dashboard.usualQueries())
                + Files.readString(EXAMPLES.resolve("prometheus/rules.yml"))
                + Files.readString(EXAMPLES.resolve("prometheus/rules.test.yml"));

        assertThat(OURS.matcher(all).results().map(MatchResult::group))
                .filteredOn(name -> !OPTIONAL.contains(name))
                .as("metrics that need no optional feature")
                .isSubsetOf(METRICS.keySet());
        assertThat(String.join(" ", Dashboard.usualQueries()))
                .as("all are on the dashboard")
                .contains(METRICS.values().stream()
                        .filter(metric -> !metric.help().matches("(?i).*deprecated.*"))
                        .map(Metric::name)
                        .toList());
    }

    @Test
    void whatHasGoneHasNoMetricsAnyMore() throws Exception {
        String shop = daemons.moto.classic();
        String key = "/lbManager/elb/" + Moto.REGION + "/" + shop + "/multiple/" + daemons.instance;
        String container = Moto.name("gone");
        daemons.etcd.put(key, "");
        DockerServer.shared().runContainer(container, "-p", "80");
        await().until(() -> daemons.get("lbmanager", "/metrics").contains(shop));
        await().until(() -> daemons.get("etcd-presence", "/metrics").contains(container));

        try (EtcdConnection etcd = daemons.etcd.connect()) {
            etcd.transaction().delete(key).commit();
        }
        DockerServer.shared().docker("rm", "-f", container);

        await().until(() -> !daemons.get("lbmanager", "/metrics").contains(shop));
        await().until(() -> !daemons.get("etcd-presence", "/metrics").contains(container));
    }

    @Test
    void everyPanelOfTheDashboardHasData() throws Exception {
        assumeTrue(PrometheusServer.whyNot() == null, PrometheusServer.whyNot());
        List<String> open = new ArrayList<>(Dashboard.usualQueries());
        assertThat(open).isNotEmpty();
        try (PrometheusServer prometheus =
                PrometheusServer.start(daemons.addresses().values())) {
            await().untilAsserted(() -> {
                open.removeIf(expression -> !prometheus.query(expression).isEmpty());
                assertThat(open)
                        .as(() -> "no data yet: " + prometheus.targets())
                        .isEmpty();
            });
        }
    }

    private static void parse(String tool, String text) {
        String help = "";
        for (String line : text.split("\n")) {
            String[] words = line.split(" ", 4);
            if (line.startsWith("# HELP ")) {
                help = words[3];
            } else if (line.startsWith("# TYPE ")) {
                METRICS.putIfAbsent(words[2], new Metric(words[2], words[3], help, new TreeSet<>(), new TreeSet<>()));
                METRICS.get(words[2]).tools().add(tool);
            } else {
                Set<String> labels = METRICS.get(line.split("[{ ]")[0]).labels();
                LABEL.matcher(line).results().forEach(label -> labels.add(label.group(1)));
            }
        }
    }
}
