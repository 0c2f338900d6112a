package io.github.rollcall.tool.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** The last line of a terminal, which is overwritten in place. A single line uses no escape sequences, so any terminal can show it. Thread-safe. */
@NullMarked
public final class StatusLine {
    /** The line of standard error. Every log line passes through it. */
    public static final StatusLine STDERR = new StatusLine(text -> System.err.print(text));

    private static final String NO_WRAP = "\033[?7l";
    private static final String WRAP = "\033[?7h";
    private static final String ERASE_LINE = "\033[K";
    private static final String ERASE_BELOW = "\033[J";

    private static volatile boolean isAllowed;

    private final Consumer<String> terminal;
    private int width;
    private int height;

    /** Creates a line that is not shown yet. */
    public StatusLine(Consumer<String> terminal) {
        this.terminal = terminal;
    }

    /** Records whether the log's format and level permit a status line. */
    public static void setAllowed(boolean allowed) {
        isAllowed = allowed;
    }

    /** Returns true if a status line is allowed and standard error is a terminal. */
    public static boolean isAvailable() {
        return isAllowed && isTerminal();
    }

    /** Returns true if standard error is a terminal. */
    public static boolean isTerminal() {
        try {
            // System.console() describes standard input and output. /dev/console is usually read as a log.
            return Files.readSymbolicLink(Path.of("/proc/self/fd/2")).toString().matches("/dev/(pts/|tty).*");
        } catch (IOException withoutProc) {
            return false;
        }
    }

    /** Replaces the line with a text that fits into the terminal's width. */
    public void show(String text) {
        LogQueue.OF_PROCESS.submit(text.length(), () -> overwrite(text));
    }

    /** Replaces the line with several. The terminal cuts each at its edge, so that their number is known. */
    public void show(List<String> lines) {
        LogQueue.OF_PROCESS.submit(lines.stream().mapToInt(String::length).sum(), () -> overwrite(lines));
    }

    /** Erases the line, and runs an action that writes whole lines to the terminal. Unlike a log line, these are never dropped. */
    public synchronized void above(Runnable write) {
        clear();
        write.run();
    }

    /** Waits briefly until the earlier log lines and changes of the line have been written. */
    public void flush() {
        LogQueue.OF_PROCESS.flush(Duration.ofSeconds(1));
    }

    /** Erases the line if it is shown. */
    public void erase() {
        LogQueue.OF_PROCESS.submit(1, this::clear);
    }

    /** Erases the line, and prints a text that stays. */
    public void print(String text) {
        LogQueue.OF_PROCESS.submit(text.length(), () -> replace(text));
    }

    private synchronized void overwrite(String text) {
        terminal.accept("\r" + text + " ".repeat(Math.max(0, width - text.length())));
        width = text.length();
    }

    private synchronized void overwrite(List<String> lines) {
        terminal.accept(toFirstLine() + NO_WRAP + String.join(ERASE_LINE + "\n", lines) + ERASE_BELOW + WRAP);
        height = lines.size();
    }

    private String toFirstLine() {
        return height > 1 ? "\r\033[" + (height - 1) + "A" : "\r";
    }

    private synchronized void clear() {
        if (height > 0) {
            terminal.accept(toFirstLine() + ERASE_BELOW);
            height = 0;
        }
        if (width > 0) {
            terminal.accept("\r" + " ".repeat(width) + "\r");
            width = 0;
        }
    }

    private synchronized void replace(String text) {
        clear();
        terminal.accept(text);
    }
}
