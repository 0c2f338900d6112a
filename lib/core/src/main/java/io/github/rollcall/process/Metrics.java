package io.github.rollcall.process;

import io.github.rollcall.tool.Tool;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.core.metrics.Info;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/**
 * A daemon's metrics for Prometheus, named as its page "Metric and label naming" says. Values are asked for when they are
 * scraped: what has gone has none. Metrics are added by one thread; then thread-safe.
 */
public final class Metrics {
    /**
     * What a metric has a value of for each, all that are watched when it is scraped.
     *
     * @param name the label's value; no two have the same
     */
    public record Each<T>(String label, Supplier<? extends Collection<T>> all, Function<T, String> name) {
        private void report(ToDoubleFunction<T> value, BiConsumer<Double, String> to) {
            all.get().forEach(one -> to.accept(value.applyAsDouble(one), name.apply(one)));
        }
    }

    private final PrometheusRegistry registry = new PrometheusRegistry();

    /** What every daemon has. @param tool its name */
    Metrics(String tool, Monitored daemon) {
        Info.builder()
                .name("rollcall_build_info")
                .help("Always 1; the labels identify the tool and the versions of Rollcall and Java")
                .labelNames("tool", "version", "java")
                .register(registry)
                .setLabelValues(tool, Tool.version(), Runtime.version().toString());
        gauge("rollcall_ready", "1 if /readyz returns 200", () -> daemon.notReadyBecause() == null ? 1 : 0);
        daemon.addTo(this);
    }

    /** What goes up and down. @param name with the unit at its end, if it has one */
    public void gauge(String name, String help, DoubleSupplier value) {
        GaugeWithCallback.builder()
                .name(name)
                .help(help)
                .callback(gauge -> gauge.call(value.getAsDouble()))
                .register(registry);
    }

    /** What goes up and down, of each. @param name with the unit at its end, if it has one */
    public <T> void gauge(String name, String help, Each<T> each, ToDoubleFunction<T> value) {
        GaugeWithCallback.builder()
                .name(name)
                .help(help)
                .labelNames(each.label())
                .callback(gauge -> each.report(value, gauge::call))
                .register(registry);
    }

    /**
     * Adds a counter without labels.
     *
     * @param name ends with {@code _total}
     */
    public void counter(String name, String help, DoubleSupplier value) {
        CounterWithCallback.builder()
                .name(name)
                .help(help)
                .callback(counter -> counter.call(value.getAsDouble()))
                .register(registry);
    }

    /** What only grows while the process lives, of each. @param name ends with {@code _total} */
    public <T> void counter(String name, String help, Each<T> each, ToDoubleFunction<T> value) {
        CounterWithCallback.builder()
                .name(name)
                .help(help)
                .labelNames(each.label())
                .callback(counter -> each.report(value, counter::call))
                .register(registry);
    }

    /** What was asked of AWS. @param calls attempts by {@code OPERATION STATUS}, live */
    public void awsCalls(Map<String, LongAdder> calls) {
        CounterWithCallback.builder()
                .name("rollcall_aws_calls_total")
                .help("Responses from AWS, by operation and HTTP status")
                .labelNames("operation", "status")
                .callback(counter -> calls.forEach((call, times) -> counter.call(times.sum(), call.split(" "))))
                .register(registry);
    }

    /** In Prometheus' text format, as of now. */
    String text() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            PrometheusTextFormatWriter.create().write(out, registry.scrape());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toString(StandardCharsets.UTF_8);
    }
}
