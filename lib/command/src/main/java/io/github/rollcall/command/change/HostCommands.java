package io.github.rollcall.command.change;

import io.github.rollcall.aws.internal.Ec2Instance;
import io.github.rollcall.maintenance.turn.BlockCommands;
import io.github.rollcall.maintenance.turn.RunningWork;
import io.github.rollcall.process.ChildProcess;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.IpAddress;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.SearchPath;
import io.github.rollcall.tool.internal.StatusLine;
import io.github.rollcall.tool.internal.Timeline;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Runs the command and {@code --ready} of a roll as processes. Thread-safe. */
@NullMarked
final class HostCommands {
    private static final String ADDRESS = "{ip}";
    private static final String SETSID = "/usr/bin/setsid";
    private static final int BUFFER_BYTES = 64 << 10;

    /** This much of the output of {@code --ready} is kept for its failure. */
    private static final int MOST_REASON_CHARS = 200;

    private record Started(Process process, CompletableFuture<Optional<RollcallException>> ended)
            implements RunningWork {
        @Override
        public void cancel() {
            BlockCommands.terminate(process);
        }
    }

    private final List<String> template;
    private final Supplier<CommandInput> input;
    private final Consumer<Map<String, String>> variables;
    private final PrintStream out;
    private final PrintStream err;
    private final Timeline time = Timeline.system();
    private @Nullable CommandInput opened;

    /**
     * Prepares the commands without reading the input.
     *
     * @param variables changes the variables that a command would inherit
     */
    HostCommands(
            List<String> template,
            Supplier<CommandInput> input,
            Consumer<Map<String, String>> variables,
            PrintStream out,
            PrintStream err) {
        this.template = template;
        this.input = input;
        this.variables = variables;
        this.out = out;
        this.err = err;
    }

    /** Fills in the placeholders of a word or a shell line. An ID and an address contain nothing that a shell interprets. */
    static String filled(String text, String id, Ec2Instance instance) {
        return (text.contains(ADDRESS) ? text.replace(ADDRESS, address(id, instance)) : text).replace("{}", id);
    }

    private static String address(String id, Ec2Instance instance) {
        return Optional.ofNullable(IpAddress.canonical(id))
                .or(() -> instance.ips().stream().findFirst())
                .orElseThrow(() -> new RollcallException(
                        ExitCode.TEMPORARY, "EC2 lists no private address of " + id + " for " + ADDRESS));
    }

    /** Returns the command of a host, and fails if its program cannot start. It cannot check a script's interpreter. */
    List<String> words(String id, Ec2Instance instance) {
        List<String> words =
                template.stream().map(word -> filled(word, id, instance)).toList();
        if (SearchPath.of(System.getenv()).lacksProgram(words.getFirst())) {
            throw new RollcallException(
                    ExitCode.TEMPORARY,
                    "cannot start " + Printable.quote(words.getFirst())
                            + ": not found or not executable; check its path and its mode");
        }
        return words;
    }

    /** Opens the input at the first call, and fails if it cannot be read. */
    synchronized CommandInput input() {
        if (opened == null) {
            opened = input.get();
        }
        return opened;
    }

    /**
     * Starts the command of a host.
     *
     * @param isShared true if other commands can run at the same time, so that this one gets no terminal and its lines are marked
     */
    RunningWork command(String id, Ec2Instance instance, boolean isShared) {
        List<String> words = words(id, instance);
        CommandInput source = isShared && input() instanceof CommandInput.Terminal ? CommandInput.empty() : input();
        Process process = start(id, isShared ? withoutTerminal(words) : words, builder -> {
            builder.redirectInput(source instanceof CommandInput.Terminal ? Redirect.INHERIT : Redirect.PIPE);
            if (isShared) {
                builder.redirectOutput(Redirect.PIPE).redirectError(Redirect.PIPE);
            }
        });
        CompletableFuture<String> inputFailure = new CompletableFuture<>();
        if (source instanceof CommandInput.Repeatable repeatable) {
            time.start("input", () -> feed(repeatable, process, inputFailure));
        }
        List<PrefixedLines> copies = isShared
                ? List.of(
                        new PrefixedLines(id, process.getInputStream(), out, time),
                        new PrefixedLines(id, process.getErrorStream(), err, time))
                : List.of();
        return watch(process, exit -> {
            copies.forEach(copy -> copy.awaitEnd(time));
            if (!isShared && StatusLine.isAvailable()) {
                // The progress lines would erase a last line that has no line break.
                err.println();
            }
            return inputFailure.isDone()
                    ? Optional.of("the command for " + id + " was ended, because its input is incomplete: "
                            + inputFailure.join())
                    : Optional.of(Printable.escape(words.getFirst()) + " exited with " + exit + " for " + id)
                            .filter(_ -> exit != 0);
        });
    }

    /** The progress lines would erase a prompt on {@code /dev/tty}, so the command must fail instead of waiting for a reply. */
    private static List<String> withoutTerminal(List<String> words) {
        return StatusLine.isAvailable() && Files.isExecutable(Path.of(SETSID))
                ? Stream.concat(Stream.of(SETSID), words.stream()).toList()
                : words;
    }

    /** If the input is incomplete, the pipe stays open and the command is ended. It must not take a part for the whole. */
    private static void feed(CommandInput.Repeatable source, Process process, CompletableFuture<String> failure) {
        OutputStream pipe = process.getOutputStream();
        byte[] buffer = new byte[BUFFER_BYTES];
        for (long position = 0; process.isAlive(); ) {
            int count;
            try {
                count = source.read(position, buffer);
            } catch (IOException e) {
                failure.complete(RollcallException.reason(e));
                BlockCommands.terminate(process);
                return;
            }
            try {
                if (count < 0) {
                    pipe.close();
                    return;
                }
                pipe.write(buffer, 0, count);
                pipe.flush();
            } catch (IOException needsNoMore) {
                return;
            }
            position += count;
        }
    }

    /** Starts one attempt of {@code --ready}. It has no input, and its output is shown only if the roll gives up. */
    RunningWork ready(String line, String id, Ec2Instance instance) {
        Process process = start(
                id,
                withoutTerminal(List.of("/bin/sh", "-c", filled(line, id, instance))),
                builder -> builder.redirectInput(Redirect.from(new File("/dev/null")))
                        .redirectOutput(Redirect.PIPE)
                        .redirectErrorStream(true));
        AtomicReference<String> last = new AtomicReference<>("");
        PrintStream keepsLastLine = new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8) {
            @Override
            public void write(byte[] bytes, int offset, int length) {
                new String(bytes, offset, length, StandardCharsets.UTF_8)
                        .lines()
                        .map(String::strip)
                        .filter(text -> !text.equals(":"))
                        .forEach(last::set);
            }
        };
        PrefixedLines copy = new PrefixedLines("", process.getInputStream(), keepsLastLine, time);
        return watch(process, exit -> {
            copy.awaitEnd(time);
            String reason = Objects.requireNonNull(last.get());
            return Optional.of("it exited with " + exit
                            + Printable.escape(reason.substring(0, Math.min(reason.length(), MOST_REASON_CHARS))))
                    .filter(_ -> exit != 0);
        });
    }

    private Process start(String id, List<String> words, Consumer<ProcessBuilder> streams) {
        try {
            return ChildProcess.startWith(words, streams.andThen(builder -> variables.accept(builder.environment())))
                    .process();
        } catch (RollcallException e) {
            throw new RollcallException(ExitCode.TEMPORARY, e.getMessage() + " for " + id, e);
        }
    }

    private RunningWork watch(Process process, IntFunction<Optional<String>> problem) {
        CompletableFuture<Optional<RollcallException>> ended = new CompletableFuture<>();
        time.start("command", () -> {
            int exit = process.onExit().join().exitValue();
            ended.complete(problem.apply(exit).map(text -> new RollcallException(ExitCode.TEMPORARY, text)));
        });
        return new Started(process, ended);
    }
}
