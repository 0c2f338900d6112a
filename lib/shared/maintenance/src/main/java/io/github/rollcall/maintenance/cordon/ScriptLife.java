package io.github.rollcall.maintenance.cordon;

import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether a script has reached its end. Only then is it certain that the members of a {@code takeOut} are meant to stay out.
 * Thread-safe.
 */
@NullMarked
public final class ScriptLife implements AutoCloseable {
    private static final InheritableThreadLocal<@Nullable ScriptLife> CURRENT = new InheritableThreadLocal<>();

    private final Queue<Consumer<Boolean>> listeners = new ConcurrentLinkedQueue<>();
    private final Thread hook = new Thread(this::endWithTheProcess, "script-end");

    private ScriptLife() {}

    /**
     * Begins a run on this thread and on the threads that it starts. The run counts as interrupted unless {@link #finish} is called, the
     * script calls {@code System.exit}, or {@code main} returns.
     */
    public static ScriptLife begin() {
        ScriptLife life = new ScriptLife();
        Runtime.getRuntime().addShutdownHook(life.hook);
        CURRENT.set(life);
        return life;
    }

    /** Begins a run that lasts as long as the process, if this is the thread of {@code main} and it has no run yet. */
    public static void beginInMain() {
        Thread thread = Thread.currentThread();
        if (thread.getName().equals("main") && current().isEmpty()) {
            ScriptLife life = begin();
            Thread.UncaughtExceptionHandler next = thread.getUncaughtExceptionHandler();
            thread.setUncaughtExceptionHandler((failed, thrown) -> {
                life.end(false);
                next.uncaughtException(failed, thrown);
            });
        }
    }

    /** Returns the run of this thread, unless its end cannot be observed, as at the shell's prompt or in a daemon. */
    public static Optional<ScriptLife> current() {
        return Optional.ofNullable(CURRENT.get());
    }

    /** Adds a listener, which receives true if the run was finished and false if it failed or was interrupted. */
    public void onEnd(Consumer<Boolean> listener) {
        listeners.add(listener);
    }

    /** Declares that the script has reached its end. */
    public void finish() {
        end(true);
    }

    private synchronized void end(boolean isFinished) {
        while (!listeners.isEmpty()) {
            listeners.remove().accept(isFinished);
        }
    }

    /**
     * Java does not tell a shutdown hook why it runs, so this looks for a thread inside {@code Runtime.exit}, or for the thread that ends
     * the JVM after {@code main}. A signal has neither. A signal handler is no alternative, because it would replace the script's own.
     */
    private void endWithTheProcess() {
        end(Thread.getAllStackTraces().values().stream()
                .flatMap(Stream::of)
                .map(frame -> frame.getClassName() + "." + frame.getMethodName())
                .anyMatch(Set.of("java.lang.Runtime.exit", "java.lang.Shutdown.shutdown")::contains));
    }

    @Override
    public void close() {
        CURRENT.remove();
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException exiting) {
            // The hook decides how the run has ended.
            return;
        }
        end(false);
    }
}
