package io.github.rollcall.command.change;

import io.github.rollcall.aws.internal.Ec2Instance;
import io.github.rollcall.script.internal.Commands;
import io.github.rollcall.script.internal.ScriptOptions;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.IpAddress;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The command of a roll for one host. */
@NullMarked
record RollCommand(String id, List<String> words, ScriptOptions options) implements Runnable {
    private static final String ADDRESS = "{ip}";

    /** Fills in the placeholders, and fails if the program cannot start. It cannot check a script's interpreter. */
    static RollCommand of(List<String> template, String id, Ec2Instance instance, ScriptOptions options) {
        List<String> words = template.stream()
                .map(word -> word.contains(ADDRESS) ? word.replace(ADDRESS, address(id, instance)) : word)
                .map(word -> word.replace("{}", id))
                .toList();
        String program = words.getFirst();
        if (isMissing(program)) {
            throw new RollcallException(
                    ExitCode.TEMPORARY,
                    "cannot start " + Printable.quote(program)
                            + ": not found or not executable; check its path and its mode");
        }
        return new RollCommand(id, words, options);
    }

    private static String address(String id, Ec2Instance instance) {
        return Optional.ofNullable(IpAddress.canonical(id))
                .or(() -> instance.ips().stream().findFirst())
                .orElseThrow(() -> new RollcallException(
                        ExitCode.TEMPORARY, "EC2 lists no private address of " + id + " for " + ADDRESS));
    }

    private static boolean isMissing(String program) {
        String path = program.contains("/") ? "" : System.getenv().getOrDefault("PATH", "/bin:/usr/bin");
        try {
            return Stream.of(path.split(":", -1))
                    .map(folder -> Path.of(folder, program))
                    .noneMatch(file -> Files.isRegularFile(file) && Files.isExecutable(file));
        } catch (InvalidPathException _) {
            // Java cannot look into a folder whose name the locale cannot represent, but the command may be there.
            return false;
        }
    }

    @Override
    public void run() {
        try {
            Commands.run(words, options);
        } catch (RollcallException e) {
            throw new RollcallException(ExitCode.TEMPORARY, e.getMessage() + " for " + id, e);
        }
    }

    @Override
    public String toString() {
        return Printable.escape(String.join(" ", words));
    }
}
