package io.github.rollcall.install;

import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.Tool;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/**
 * A program that writes a tool's completion for bash, and prints the help of each subcommand. It runs on the tool's class path, beside
 * the tool's own library, so it uses only public classes.
 */
@NullMarked
final class CommandDescriber {
    /** Starts the output for one subcommand. The subcommand's name and a line break follow. */
    static final String SEPARATOR = "\f";

    private CommandDescriber() {}

    /** The arguments are the tool's name, its main class, and the file for the completion. */
    public static void main(String... args) throws Exception {
        Class<?> main = Class.forName(args[1]);
        CommandLine root = withAllSubcommands(main);
        // picocli turns off the completion of file names, which users need for the command that a tool runs.
        String completion = AutoComplete.bash(args[0], root).replace("compopt +o default", "compopt -o default");
        Files.writeString(Path.of(args[2]), completion);
        for (CommandLine.Help visible : root.getHelp().subcommands().values()) {
            if (CommandLine.defaultFactory().create(main) instanceof Tool tool) {
                String name = visible.commandSpec().name();
                System.out.println(SEPARATOR + name);
                Tool.run(tool, Map.of(), Shutdown.byCode(), name, "--help");
            }
        }
    }

    /** To start faster, a tool can keep its subcommands in a nested command of its own name. See {@link Tool#commandFor}. */
    private static CommandLine withAllSubcommands(Class<?> main) {
        CommandLine root = new CommandLine(main);
        for (Class<?> nested : main.getDeclaredClasses()) {
            Command command = nested.getAnnotation(Command.class);
            if (command != null && command.name().equals(root.getCommandName())) {
                for (Class<?> subcommand : command.subcommands()) {
                    root.addSubcommand(subcommand);
                }
            }
        }
        return root;
    }
}
