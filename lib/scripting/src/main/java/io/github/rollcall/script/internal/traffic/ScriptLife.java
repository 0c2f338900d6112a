package io.github.rollcall.script.internal.traffic;

import io.github.rollcall.tool.Digests;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a script across its runs, and tells whether this run reached its end. Only then is it certain that the members of a
 * {@code takeOut} are meant to stay out. Thread-safe.
 */
@NullMarked
public final class ScriptLife implements AutoCloseable {
    private static final InheritableThreadLocal<@Nullable ScriptLife> CURRENT = new InheritableThreadLocal<>();

    private final String id;
    private final boolean isObserved;
    private final Queue<Consumer<Boolean>> listeners = new ConcurrentLinkedQueue<>();
    private final Thread hook = new Thread(this::endWithTheProcess, "script-end");

    private ScriptLife(List<String> words, boolean isObserved) {
        this.id = Digests.of(String.join("\0", words), 24);
        this.isObserved = isObserved;
    }

    /**
     * Begins a run on this thread and on the threads that it starts. The run counts as interrupted unless {@link #finish} is called
     * or the script calls {@code System.exit}.
     *
     * @param name the name of the script's file, or the text of a script that has no file
     */
    public static ScriptLife begin(String name, List<String> arguments) {
        ScriptLife life = new ScriptLife(
                Stream.concat(Stream.of(name), arguments.stream()).toList(), true);
        Runtime.getRuntime().addShutdownHook(life.hook);
        CURRENT.set(life);
        return life;
    }

    /** Returns the run of this thread. Outside a shell script, that is a run whose end cannot be observed. */
    static ScriptLife current() {
        ScriptLife life = CURRENT.get();
        return life == null ? new ScriptLife(List.of(System.getProperty("sun.java.command", "")), false) : life;
    }

    /** Returns a digest of the script's name and arguments. */
    String id() {
        return id;
    }

    /** Returns true if listeners are told about the end of this run. */
    boolean isObserved() {
        return isObserved;
    }

    /** Adds a listener, which receives true if the run was finished and false if it failed or was interrupted. */
    void onEnd(Consumer<Boolean> listener) {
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
     * {@code System.exit} finishes a run, and a signal interrupts it. Java does not tell a shutdown hook which of them occurred, so this
     * looks for a thread inside {@code Runtime.exit}, which a signal does not call. The alternatives do not work: a signal handler
     * would replace the script's own, and a security manager is not available from JDK 24 on.
     */
    private void endWithTheProcess() {
        end(Thread.getAllStackTraces().values().stream()
                .flatMap(Stream::of)
                .anyMatch(frame -> frame.getClassName().equals(Runtime.class.getName())
                        && frame.getMethodName().equals("exit")));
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
