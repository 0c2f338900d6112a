package io.github.rollcall.tool.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** The last line of a terminal, which is overwritten in place. It uses no escape sequences, so any terminal can show it. Thread-safe. */
@NullMarked
public final class StatusLine {
    /** The line of standard error. Every log line passes through it. */
    public static final StatusLine STDERR = new StatusLine(text -> System.err.print(text));

    private static volatile boolean isAllowed;

    private final Consumer<String> terminal;
    private int width;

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

    private synchronized void clear() {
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
