package io.github.rollcall.script.internal.shell;

import io.github.rollcall.tool.DaemonThreads;
import io.github.rollcall.tool.RollcallException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import jdk.jshell.execution.DirectExecutionControl;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Runs JShell's snippets in this process. It prints a list one element per line, and a {@link RollcallException} as one line. */
@NullMarked
final class SnippetExecutor extends DirectExecutionControl {
    private final Consumer<Throwable> failures;
    private volatile @Nullable Future<String> running;

    /**
     * Creates an executor.
     *
     * @param failures receives each exception that a snippet does not catch; JShell itself keeps only its text
     */
    SnippetExecutor(Consumer<Throwable> failures) {
        this.failures = failures;
    }

    /** Each snippet has a thread of its own, so that Ctrl-C can return to the prompt immediately. */
    @Override
    public String invoke(String className, String methodName)
            throws RunException, InternalException, EngineTerminationException {
        FutureTask<String> snippet = new FutureTask<>(() -> super.invoke(className, methodName));
        running = snippet;
        new DaemonThreads("snippet").newThread(snippet).start();
        try {
            return snippet.get();
        } catch (CancellationException e) {
            throw new StoppedException();
        } catch (InterruptedException e) {
            snippet.cancel(true);
            Thread.currentThread().interrupt();
            throw new StoppedException();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RunException thrown) {
                throw thrown;
            }
            throw new InternalException(String.valueOf(e.getCause()));
        }
    }

    @Override
    protected String invoke(Method snippet) throws Exception {
        try {
            return text(snippet.invoke(null));
        } catch (InvocationTargetException e) {
            Throwable thrown = e.getTargetException();
            failures.accept(thrown);
            throw thrown instanceof RollcallException failure ? new InvocationTargetException(brief(failure)) : e;
        }
    }

    @Override
    public void stop() {
        Future<String> snippet = running;
        if (snippet != null) {
            snippet.cancel(true);
        }
    }

    private static String text(@Nullable Object value) {
        return value instanceof List<?> list && list.stream().anyMatch(Record.class::isInstance)
                ? list.stream().map(String::valueOf).collect(Collectors.joining("\n  ", "[\n  ", "\n]"))
                : valueString(value);
    }

    /** JShell prints a line for each frame and each cause, so the copy has neither. */
    private static RollcallException brief(RollcallException failure) {
        RollcallException copy = new RollcallException(failure.exit(), failure.getMessage());
        copy.setStackTrace(new StackTraceElement[0]);
        return copy;
    }
}
