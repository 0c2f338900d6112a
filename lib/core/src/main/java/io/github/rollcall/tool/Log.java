package io.github.rollcall.tool;

import io.github.rollcall.tool.internal.LogQueue;
import io.github.rollcall.tool.internal.StatusLine;
import java.time.Duration;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;

/**
 * Log lines on stderr, one an event: the subject, what happened, and details as {@code key=value}. Thread-safe.
 *
 * <pre>{@code elb/web: health state=InService after=1.2s}</pre>
 *
 * <p>The text format has no time, because journald, Docker and syslog put their own before it; JSON has one.
 */
public final class Log {
    /** How a line is written. */
    public enum Format {
        /** For people. */
        text,
        /** One JSON object a line. */
        json
    }

    private record Settings(Format format, Level level, Consumer<LogLine> output) {}

    /** Of the run of a tool that a thread belongs to, for several may run in one process; else the process's. */
    private static final InheritableThreadLocal<Settings> OF_RUN = new InheritableThreadLocal<>();

    private static volatile Settings ofProcess = new Settings(Format.text, Level.INFO, Log::print);

    private static final Duration FLUSH = LogQueue.AT_EXIT;

    private static final Logger ROOT = Logger.getLogger("");

    static {
        LogQueue.OF_PROCESS.onDropped(
                lines -> of("log").warn("dropped lines because the reader of the log was too slow", "lines", lines));
    }

    private final String subject;

    private Log(String subject) {
        this.subject = subject;
    }

    /** The log of one subject. @param subject what the lines are about, such as {@code elb/web} */
    public static Log of(String subject) {
        return new Log(subject);
    }

    /**
     * For this thread and those that it starts, and for threads of which nothing is known. Other libraries' lines are shown only
     * at {@link Level#FINER}, and never the AWS SDK's signing, which would show session tokens.
     */
    public static synchronized void configure(Format format, Level level) {
        set(new Settings(format, level, Log::print));
        StatusLine.setAllowed(format == Format.text && isLoggable(Level.INFO));
        for (Handler handler : ROOT.getHandlers()) {
            ROOT.removeHandler(handler);
        }
        ROOT.addHandler(new OtherLibraries());
        ROOT.setLevel(level.intValue() <= Level.FINER.intValue() ? Level.INFO : Level.OFF);
    }

    /** From now on to the local syslog in place of stderr. @param tag the program that the lines are from */
    public static void toSyslog(String tag) {
        set(new Settings(settings().format, settings().level, new Syslog(tag)));
    }

    /** Gives the remaining lines a short time before the process exits. If syslog hangs, they need the time to reach stderr. */
    static void flush() {
        LogQueue.OF_PROCESS.flush(settings().output instanceof Syslog ? FLUSH.plus(Syslog.PATIENCE) : FLUSH);
    }

    private static void set(Settings settings) {
        ofProcess = settings;
        OF_RUN.set(settings);
    }

    private static Settings settings() {
        Settings ofRun = OF_RUN.get();
        return ofRun == null ? ofProcess : ofRun;
    }

    private static boolean isLoggable(Level level) {
        return level.intValue() >= settings().level.intValue();
    }

    /** Whether details for a developer, stack traces among them, are wanted ({@code -vv}). */
    public static boolean isTracing() {
        return isLoggable(Level.FINER);
    }

    /** In one piece, so that no other thread's line comes between. */
    static void print(LogLine line) {
        StatusLine.STDERR.print(line.toString());
    }

    /** @param details keys and values in turn; what is null is left out */
    public void error(String event, Object... details) {
        write(Level.SEVERE, event, details);
    }

    /** @param details as {@link #error} */
    public void warn(String event, Object... details) {
        write(Level.WARNING, event, details);
    }

    /** @param details as {@link #error} */
    public void info(String event, Object... details) {
        write(Level.INFO, event, details);
    }

    /** @param details as {@link #error} */
    public void debug(String event, Object... details) {
        write(Level.FINE, event, details);
    }

    /** The stack trace of {@code thrown}, on one line, with {@code -vv} only. */
    public void trace(Throwable thrown) {
        for (Throwable t = thrown; t != null && isTracing(); t = t.getCause()) {
            // AWS quotes what it took for a key's id, which may be the secret.
            String error = t.toString().replaceAll("'[^']+/aws4_request'", "'...'");
            write(Level.FINER, "trace", "error", error, "at", Arrays.toString(t.getStackTrace()));
        }
    }

    private void write(Level level, String event, Object... details) {
        if (isLoggable(level)) {
            settings().output.accept(LogLine.of(settings().format, level, subject, event, details));
        }
    }

    /** What else is logged in this process: by the AWS SDK, jetcd, docker-java. */
    private static final class OtherLibraries extends Handler {
        @Override
        public void publish(LogRecord line) {
            // The root's level is that of the run that set it last.
            if (isTracing()) {
                of(line.getLoggerName()).write(line.getLevel(), new SimpleFormatter().formatMessage(line));
            }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }
}
