package io.github.rollcall.harness;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Evaluates all rules in {@code examples/prometheus} on the series that real tools export.
 *
 * <p>Each target is scraped twice, and promtool continues that state for 30 minutes. A timestamp or a counter that changed between
 * the two scrapes keeps rising, and every other series keeps its value.
 */
public final class Alerts {
    private static final Path RULES = ToolRunner.root().resolve("examples/prometheus");
    private static final Duration BETWEEN_SCRAPES = Duration.ofMillis(1500);
    private static final int MINUTES = 30;
    private static final int MINUTES_BEFORE_REMOVAL = 5;
    private static final Pattern SAMPLE = Pattern.compile("(?m)^(\\w+)(?:\\{(.*)})? (\\S+)$");
    private static final Pattern ALERT_NAME = Pattern.compile("alertname=\"(\\w+)\"");

    private final Map<String, Supplier<String>> targets = new TreeMap<>();
    private final Set<String> removed = new TreeSet<>();

    /** Adds a target, and returns the value for the daemon's {@code --http}. */
    public String listen(String instance) {
        String address = Ports.hostAndPort();
        add(instance, () -> scrape(address));
        return address;
    }

    /** Adds or replaces a target whose metrics come from elsewhere. */
    public void add(String instance, Supplier<String> metrics) {
        targets.put(instance, metrics);
    }

    /** Lets service discovery drop the target after the first minutes, as it does when an instance is terminated. */
    public void remove(String instance) {
        removed.add(instance);
    }

    /** Waits until exactly these alerts fire. */
    public void awaitExactly(String... names) {
        await().until(this::firing, Set.of(names)::equals);
    }

    /** Waits until this alert fires, and returns the text of its runbook. */
    public String awaitRunbook(String name) throws IOException {
        await().until(this::firing, firing -> firing.contains(name));
        StringBuilder rules = new StringBuilder();
        for (Path file : ruleFiles()) {
            rules.append(Files.readString(file));
        }
        return rules.substring(rules.indexOf("- alert: " + name + "\n"))
                .split("runbook: \"", 2)[1]
                .split("\"\n", 2)[0];
    }

    private Set<String> firing() throws IOException, InterruptedException {
        Map<String, Map<String, Double>> first = new TreeMap<>();
        targets.keySet().forEach(instance -> first.put(instance, samples(instance)));
        Thread.sleep(BETWEEN_SCRAPES.toMillis());
        StringBuilder input = new StringBuilder();
        first.forEach((instance, before) -> samples(instance)
                .forEach((series, value) -> input.append("      - {series: '%s', values: '%s'}\n"
                        .formatted(series, values(instance, series, before.getOrDefault(series, value), value)))));
        return evaluate(input.toString());
    }

    private Map<String, Double> samples(String instance) {
        String labels = "job=\"rollcall\",instance=\"" + instance + "\"";
        String text = targets.get(instance).get();
        Map<String, Double> samples = new TreeMap<>(Map.of("up{" + labels + "}", text.isEmpty() ? 0.0 : 1.0));
        for (Matcher sample = SAMPLE.matcher(text); sample.find(); ) {
            samples.put(
                    sample.group(1) + "{" + labels + (sample.group(2) == null ? "" : "," + sample.group(2)) + "}",
                    Double.parseDouble(sample.group(3).replace("Inf", "Infinity")));
        }
        return samples;
    }

    private String values(String instance, String series, double before, double now) {
        int minutes = removed.contains(instance) ? MINUTES_BEFORE_REMOVAL : MINUTES;
        if (!Double.isFinite(now)) {
            return (Double.isNaN(now) ? "NaN " : "Inf ").repeat(minutes + 1).strip();
        }
        boolean isTimestamp = series.contains("_timestamp_seconds{");
        // promtool's clock starts at 0.
        long start = Math.round(isTimestamp ? now - (double) Instant.now().getEpochSecond() : now);
        int step = now <= before ? 0 : isTimestamp ? 60 : series.contains("_total{") ? 1 : 0;
        return start + "+" + step + "x" + minutes;
    }

    /** promtool cannot list alerts, so it is told to expect none and then reports those that fire. */
    private static Set<String> evaluate(String input) throws IOException {
        Path folder = Servers.newFolder("alerts");
        try {
            Path test = Files.writeString(folder.resolve("test.yml"), """
                    rule_files: %s
                    tests:
                      - interval: 1m
                        promql_expr_test: [{expr: 'ALERTS{alertstate="firing"}', eval_time: %dm, exp_samples: []}]
                        input_series:
                    %s""".formatted(ruleFiles(), MINUTES, input));
            ToolRun run = ToolRunner.command(PrometheusServer.promtool(), "test", "rules", test.toString())
                    .run();
            Set<String> names = ALERT_NAME
                    .matcher(run.out() + run.err())
                    .results()
                    .map(found -> found.group(1))
                    .collect(Collectors.toSet());
            if (names.isEmpty() && run.exit() != 0) {
                throw new IllegalStateException(run.toString());
            }
            return names;
        } finally {
            Servers.delete(folder);
        }
    }

    private static Set<Path> ruleFiles() {
        try (var files = Files.list(RULES)) {
            return files.filter(file -> file.toString().endsWith("rules.yml")).collect(Collectors.toSet());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the metrics, or an empty string if the daemon does not respond. */
    private static String scrape(String address) {
        try (InputStream in =
                URI.create("http://" + address + "/metrics").toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            return "";
        }
    }
}
