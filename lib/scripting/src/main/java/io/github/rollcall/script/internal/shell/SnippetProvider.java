package io.github.rollcall.script.internal.shell;

import java.util.Map;
import java.util.function.Consumer;
import jdk.jshell.spi.ExecutionControl;
import jdk.jshell.spi.ExecutionControlProvider;
import jdk.jshell.spi.ExecutionEnv;
import org.jspecify.annotations.NullMarked;

/** Provides a {@link SnippetExecutor} to JShell, which finds this class as a service by its name. */
@NullMarked
public final class SnippetProvider implements ExecutionControlProvider {
    static final String NAME = "rollcall";

    private final Consumer<Throwable> failures;

    /** Creates the provider of an interactive shell, which prints failures itself. */
    public SnippetProvider() {
        this(failure -> {});
    }

    SnippetProvider(Consumer<Throwable> failures) {
        this.failures = failures;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public ExecutionControl generate(ExecutionEnv environment, Map<String, String> parameters) {
        return new SnippetExecutor(failures);
    }
}
