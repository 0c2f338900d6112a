package io.github.rollcall.tool;

import io.github.rollcall.tool.internal.LaunchMechanism;
import io.github.rollcall.tool.internal.LogQueue;
import io.github.rollcall.tool.internal.ThreadLimit;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.logging.Level;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/**
 * What running any of the tools means: options by picocli, one sentence for an error, and the exit codes of
 * {@link ExitCode}. A tool extends this and says what it does in {@link #call()}, which may throw a {@link RollcallException}.
 */
@Command(
        mixinStandardHelpOptions = true,
        sortOptions = false,
        showDefaultValues = false,
        abbreviateSynopsis = true,
        optionListHeading = "%nOptions:%n",
        commandListHeading = "%nCommands:%n",
        footerHeading = "%nExample:%n",
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:success, or a daemon was stopped by a signal",
            "64:usage error: unknown option or invalid value",
            "65:malformed data, such as a key or a file",
            "69:a service is unreachable: AWS, etcd, Docker or the metadata service",
            "70:internal error",
            "75:temporary failure: throttled, timed out or interrupted",
            "77:access denied: credentials, IAM or etcd authentication",
            "78:configuration error, such as a load balancer that does not exist"
        })
public abstract class Tool extends OptionGroup implements Callable<Integer> {
    /** The label of a parameter that is a command line to run, and takes all that comes after it. */
    protected static final String COMMAND = "COMMAND";

    private static final String OUT_OF_MEMORY =
            "out of memory: give the machine or container more memory, or set -Xmx in ROLLCALL_JAVA_OPTIONS";
    /** To be written without any memory. */
    private static final byte[] LAST_WORDS = ("error: " + OUT_OF_MEMORY + "\n").getBytes(StandardCharsets.UTF_8);

    static {
        // This must run before a tool's main method and constructor, which read the environment.
        LaunchMechanism.choose();
    }

    @Mixin
    private final LogOptions logging;

    /** What picocli knows of this command; for errors about the command line. */
    @Spec
    protected CommandSpec spec;

    private Shutdown shutdown = Shutdown.byCode();

    /** Logs as a daemon does. */
    protected Tool() {
        this(LogOptions.daemon());
    }

    /** @param logging what the tool logs by default */
    protected Tool(LogOptions logging) {
        this.logging = logging;
    }

    /** Runs the tool and ends the process with its exit code. */
    public static void main(Tool tool, String... args) {
        CallerEnvironment.applyNetworkProperties();
        int code = ExitCode.SOFTWARE;
        // As etcd's and Docker's own commands write, whatever the locale: names and keys are UTF-8, and so is JSON.
        System.setOut(new StandardOutput());
        System.setErr(new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8));
        Shutdown shutdown = Shutdown.ofProcess();
        Command annotation = tool.getClass().getAnnotation(Command.class);
        String name = annotation == null ? tool.getClass().getName() : annotation.name();
        // The JDK would write a stack trace, also amid lines of JSON.
        Thread.setDefaultUncaughtExceptionHandler((thread, thrown) -> {
            try {
                internalError(Log.of(name), thrown);
            } finally {
                // Also where there was no memory left for that.
                if (thrown instanceof Error) {
                    shutdown.broken();
                }
            }
        });
        try {
            LogQueue.OF_PROCESS.start();
            Utf8.check(args);
            code = shutdown.exitCode(run(tool, System.getenv(), shutdown, args));
        } catch (RollcallException garbled) {
            Log.of(name).error(garbled.getMessage());
            code = garbled.exit();
        } catch (RuntimeException | Error e) {
            code = internalError(Log.of(name), e);
        } finally {
            try {
                System.out.flush();
                Log.flush();
            } finally {
                // Also where there was no memory left for that.
                System.exit(code);
            }
        }
    }

    /** Runs the tool in this process. @param shutdown how it is asked to end @return the exit code */
    public static int run(Tool tool, Map<String, String> environment, Shutdown shutdown, String... args) {
        Log.configure(Log.Format.text, Level.INFO);
        CommandLine line = new CommandLine(tool.commandFor(args));
        CommandSpec command = line.getCommandSpec();
        Map<String, String> variables = new HashMap<>(environment);
        variables.replaceAll((name, value) -> Arguments.withoutCarriageReturn(value));
        give(command, Map.copyOf(variables), shutdown);
        return line.setHelpFactory(HelpPage::new)
                .registerConverter(Duration.class, Tool::duration)
                .setCaseInsensitiveEnumValuesAllowed(true)
                // What comes after a command's first word is the command's own.
                .setStopAtPositional(Arguments.commandIndex(command).isPresent())
                // A command's own @arguments are its own.
                .setExpandAtFiles(false)
                .setExecutionStrategy(Tool::execute)
                .setParameterExceptionHandler(
                        (mistake, all) -> misused(mistake.getCommandLine(), UsageErrors.describe(mistake, all)))
                .setExecutionExceptionHandler((thrown, failed, parsed) -> failed(thrown, failed))
                .execute(Arguments.withoutRepeatedFlags(
                        command,
                        Subcommands.arrange(command, Arguments.ofTool(command).normalize(args))));
    }

    /**
     * Returns the command that parses and runs this command line. The default is this tool. A tool can override this
     * method to keep rarely used commands out of its usual start.
     */
    public Tool commandFor(String... args) {
        return this;
    }

    private static void give(CommandSpec command, Map<String, String> environment, Shutdown shutdown) {
        command.mixins().values().forEach(mixin -> give(mixin, environment, shutdown));
        if (command.userObject() instanceof Tool tool) {
            tool.shutdown = shutdown;
            if (command.versionProvider() == null && command.version().length == 0) {
                command.version(
                        command.parent() == null
                                ? new String[] {libraryVersion(command)}
                                : command.root().version());
            }
        }
        command.subcommands().values().forEach(sub -> give(sub.getCommandSpec(), environment, shutdown));
        if (command.userObject() instanceof OptionGroup options) {
            options.readEnvironment(environment);
        }
    }

    /** Returns the output of {@code --version} for a tool whose {@code @Command} declares no version of its own. */
    private static String libraryVersion(CommandSpec command) {
        return command.name() + " " + build().replace("+", ", commit ") + ", Java "
                + System.getProperty("java.version");
    }

    /** From now on signals ask for an orderly end, in place of ending the process. @return what to ask and to wait with */
    protected final Shutdown stopOnSignals() {
        Log log = Log.of(name());
        shutdown.forwardSignals(signal -> shutdown.signalled(signal, log), "TERM", "INT", "HUP");
        return shutdown;
    }

    /** The version of the library, which is that of every tool. */
    public static String version() {
        return build().replaceFirst("\\+.*", "");
    }

    /** The version, a plus sign and the commit, as the build was told. */
    private static String build() {
        String build = Tool.class.getPackage().getImplementationVersion();
        return build == null ? "(built from sources)+unknown" : build;
    }

    /** The tool's name, the subject of log lines that are about nothing else. */
    protected String name() {
        return spec.root().name();
    }

    private static int execute(ParseResult parsed) {
        List<CommandLine> commands = parsed.asCommandLineList();
        Tool tool = commands.get(commands.size() - 1).getCommand();
        tool.logging.apply();
        try {
            int code = replacement(tool.spec).orElseGet(() -> new CommandLine.RunLast().execute(parsed));
            return System.out.checkError() ? ResultOutput.exitCodeAfterLoss(parsed, code, Log.of(tool.name())) : code;
        } catch (RollcallException e) {
            return failed(e, tool.spec.commandLine());
        } catch (Error e) {
            // picocli lets it through, and the JVM would end with 1, which means something else of some tools.
            return internalError(Log.of(tool.name()), e);
        }
    }

    private static OptionalInt replacement(CommandSpec command) {
        for (CommandSpec mixin : command.mixins().values()) {
            OptionalInt code = mixin.userObject() instanceof OptionGroup options
                    ? options.runInsteadOfCommand()
                    : OptionalInt.empty();
            code = code.isPresent() ? code : replacement(mixin);
            if (code.isPresent()) {
                return code;
            }
        }
        return OptionalInt.empty();
    }

    private static int misused(CommandLine line, String message) {
        CommandSpec command = line.getCommandSpec();
        Log.of(command.root().name()).error(message + "; try '" + command.qualifiedName() + " --help'");
        return ExitCode.USAGE;
    }

    private static int failed(Exception e, CommandLine command) {
        Log log = Log.of(command.getCommandSpec().root().name());
        if (!(e instanceof RollcallException failure)) {
            return internalError(log, e);
        }
        log.trace(e);
        if (failure.exit() == ExitCode.USAGE) {
            return misused(command, failure.getMessage());
        }
        log.error(failure.getMessage());
        return failure.exit();
    }

    /**
     * Logs an unexpected error: a defect, a lack of memory or threads, or an optional dependency that the script does not declare.
     *
     * @return the exit code
     */
    public static int internalError(Log log, Throwable e) {
        Throwable root = e;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        if (ThreadLimit.isCauseOf(root)) {
            log.error(ThreadLimit.MESSAGE);
            return ExitCode.SOFTWARE;
        }
        if (root instanceof OutOfMemoryError) {
            try {
                // With little memory left, one short sentence is what can be logged.
                log.error(OUT_OF_MEMORY);
            } catch (Error noneLeft) {
                System.err.write(LAST_WORDS, 0, LAST_WORDS.length);
            }
            return ExitCode.SOFTWARE;
        }
        log.trace(e);
        Optional<String> missing = MissingDependency.explain(e);
        if (missing.isPresent()) {
            log.error(missing.get());
            return ExitCode.CONFIG;
        }
        log.error("internal error: " + e + (Log.isTracing() ? "" : "; run with -vv for a stack trace"));
        return ExitCode.SOFTWARE;
    }

    private static Duration duration(String text) {
        try {
            return Durations.parse(text);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(e.getMessage());
        }
    }
}
