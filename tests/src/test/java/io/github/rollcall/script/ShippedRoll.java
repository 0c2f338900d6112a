package io.github.rollcall.script;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.script.internal.Clients;
import io.github.rollcall.script.internal.ScriptOptions;
import io.github.rollcall.script.internal.traffic.ScriptRegistrations;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.internal.Timeline;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.junit.platform.commons.support.ReflectionSupport;
import picocli.CommandLine;

/** Runs the loop of {@code roll-target-group.java} on a simulated clock, with a callback in place of its command. */
final class ShippedRoll implements AutoCloseable {
    private final URLClassLoader loader;
    private final Class<?> script;

    /** Compiles the script into a folder. */
    ShippedRoll(Path classes) throws IOException, ClassNotFoundException {
        InProcess.compile(List.of(ToolRunner.root().resolve("examples/operator/roll-target-group.java")), classes);
        loader = new URLClassLoader(
                new URL[] {classes.toUri().toURL()}, getClass().getClassLoader());
        script = loader.loadClass("RollTargetGroup");
    }

    void run(
            Timeline time, ScriptRegistrations registrations, String group, Duration timeout, Consumer<String> deploy) {
        Object tool = ReflectionSupport.newInstance(script);
        new CommandLine(tool)
                .registerConverter(Duration.class, Durations::parse)
                .parseArgs("--timeout=" + timeout.toSeconds() + "s", group, "true");
        ScriptOptions options = ScriptOptions.parse(Map.of());
        ReflectionSupport.invokeMethod(
                ReflectionSupport.findMethod(
                                script, "roll", Rollcall.class, Consumer.class, LongSupplier.class, Predicate.class)
                        .orElseThrow(),
                tool,
                new Rollcall(options, new Clients(options, registrations)),
                deploy,
                (LongSupplier) time::nanoTime,
                SimulatedClock.of(time).pause());
    }

    @Override
    public void close() throws IOException {
        loader.close();
    }
}
