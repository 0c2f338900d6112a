package io.github.rollcall.tool;

import java.util.List;
import java.util.logging.Level;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** How much is logged, and how: the same in every tool. Part of a command by {@code @Mixin}. */
@Command(optionListHeading = "Log:%n")
public final class LogOptions {
    /** The least level that is logged without {@code -v}, with it, and with {@code -vv}. */
    private final List<Level> levels;

    @Option(
            names = {"-v", "--verbose"},
            description = "Log more detail; -vv adds stack traces.")
    private boolean[] verbose = {};

    @Option(names = "-q", description = "Log warnings and errors only.")
    private boolean quiet;

    @Option(
            names = "--log-format",
            paramLabel = "text|json",
            defaultValue = "text",
            description = "Log each event as a line of text or as a JSON object (default: ${DEFAULT-VALUE}).")
    private Log.Format format;

    private LogOptions(Level... levels) {
        this.levels = List.of(levels);
    }

    /** For a tool that tells what it does as it goes: {@code -v} adds details, {@code -q} leaves warnings and errors. */
    public static LogOptions daemon() {
        return new LogOptions(Level.INFO, Level.FINE, Level.FINER);
    }

    /** For a tool that is run from cron: warnings and errors only, {@code -v} tells what it does. */
    public static LogOptions cron() {
        return new LogOptions(Level.WARNING, Level.INFO, Level.FINER);
    }

    void apply() {
        Level level = levels.get(Math.min(verbose.length, 2));
        Log.configure(format, quiet && verbose.length == 0 && level == Level.INFO ? Level.WARNING : level);
    }
}
