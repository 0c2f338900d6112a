package io.github.rollcall.tiers;

import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Describes a run or a dry run to {@code tests/run}, in the file that the property {@code rollcall.report} names. JUnit finds this
 * listener as a service. The file has these lines:
 *
 * <ul>
 *   <li>{@code ran N} counts the tests that passed or failed.
 *   <li>{@code jbang N} counts the test methods that started JBang, if there are any.
 *   <li>{@code unmatched NAME} is a name in {@code -Dtest} that selected no test.
 *   <li>{@code needs GROUP} is a group of downloads for the tests in {@code -Dtest}.
 * </ul>
 */
@NullMarked
public final class RunReport implements TestExecutionListener {
    private final Properties properties;
    private final IntSupplier throughJbang;
    private final AtomicInteger ran = new AtomicInteger();

    public RunReport() {
        this(System.getProperties(), ToolRunner::testsThroughJbang);
    }

    RunReport(Properties properties, IntSupplier throughJbang) {
        this.throughJbang = throughJbang;
        this.properties = properties;
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (test.isTest() && result.getStatus() != TestExecutionResult.Status.ABORTED) {
            ran.incrementAndGet();
        }
    }

    /** If a test starts a launcher of its own, the outer run finishes later and replaces that launcher's report. */
    @Override
    public void testPlanExecutionFinished(TestPlan plan) {
        String file = properties.getProperty("rollcall.report");
        if (file == null) {
            return;
        }
        List<String> lines = new ArrayList<>(List.of("ran " + ran));
        if (throughJbang.getAsInt() > 0) {
            lines.add("jbang " + throughJbang.getAsInt());
        }
        String names = properties.getProperty("test");
        if (names != null) {
            List<MethodSource> tests = methodsOf(plan);
            TestName.parse(names).stream()
                    .filter(name ->
                            tests.stream().noneMatch(test -> name.matches(test.getClassName(), test.getMethodName())))
                    .forEach(name -> lines.add("unmatched " + name.text()));
            CoreList core = CoreList.read();
            tests.stream().flatMap(test -> needs(test, core)).distinct().forEach(group -> lines.add("needs " + group));
        }
        try {
            Files.write(Path.of(file), lines);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static List<MethodSource> methodsOf(TestPlan plan) {
        return plan.getRoots().stream()
                .flatMap(root -> plan.getDescendants(root).stream())
                .flatMap(test -> test.getSource().stream())
                .filter(MethodSource.class::isInstance)
                .map(MethodSource.class::cast)
                .distinct()
                .toList();
    }

    private static Stream<String> needs(MethodSource test, CoreList core) {
        if (!new ServerUse().mayStart(test.getJavaClass(), test.getJavaMethod())) {
            return Stream.of();
        }
        if (test.getClassName().startsWith(TierFilter.CHECKS)) {
            return Stream.of("linters", "shellcheck");
        }
        if (core.contains(test)) {
            return Stream.of("core");
        }
        return test.getClassName().contains("Terraform")
                ? Stream.of("shellcheck", "core", "rest", "terraform")
                : Stream.of("shellcheck", "core", "rest");
    }
}
