package io.github.rollcall.check.internal;

import io.github.rollcall.check.internal.LoadedUnit.Command;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Turns a command of a unit into one that runs the tool with {@code --check}, and that starts nothing else. Pure. */
@NullMarked
final class UnitCommand {
    private static final Pattern SHELL = Pattern.compile("(.*/)?(ba|da)?sh");

    /** One command of a shell script, and the operator that ends it. */
    private static final Pattern SIMPLE_COMMAND = Pattern.compile(
            "((?:[^;&|\\n'\"\\\\]++|\\\\.|'[^']*+'|\"(?:[^\"\\\\]++|\\\\.)*+\")*+)(&&|\\|\\||[;&|\\n]|\\z)",
            Pattern.DOTALL);

    /** These commands only test something or set variables, so they may run beside the service. */
    private static final Pattern HARMLESS = Pattern.compile(
            "}|(\\{\\s+)?((\\[|test|type|command -v|set|export|unset|cd)\\s.*|"
                    // The repetitions are possessive, because a group that can backtrack needs stack space for each
                    // match.
                    + "(?:\\w++=(?:[^\\s'\"]++|'[^']*+'|\"[^\"]*+\")*+\\s*+)*+)",
            Pattern.DOTALL);

    private static final Pattern SIDE_EFFECT = Pattern.compile("[`<>]|\\$\\(");

    private UnitCommand() {}

    /** Returns the words of the check, or empty if the command does not run the tool. systemd still replaces their variables. */
    static Optional<List<String>> withCheck(String unit, Command command, String tool) {
        return replacing(unit, command, tool, program -> List.of(program, "--check", "--json"));
    }

    /** Like {@link #withCheck}, but the command only prints the tool's name and arguments, with the values of their variables. */
    static Optional<List<String>> withEcho(String unit, Command command, String tool) {
        return replacing(unit, command, tool, program -> List.of("/bin/echo", tool));
    }

    private static Optional<List<String>> replacing(
            String unit, Command command, String tool, Function<String, List<String>> replacement) {
        List<String> words = new ArrayList<>(command.words());
        if (words.get(0).equals(tool) || words.get(0).endsWith("/" + tool)) {
            String program = words.remove(0);
            words.addAll(0, replacement.apply(program));
        } else if (words.size() > 2
                && SHELL.matcher(words.get(0)).matches()
                && words.get(1).matches("-[eu]*c[eu]*")) {
            Optional<String> script = script(unit, words.get(2), tool, replacement);
            if (script.isEmpty()) {
                return Optional.empty();
            }
            words.set(2, script.get());
        } else {
            return Optional.empty();
        }
        if (!command.flags().stream().allMatch(Command.IGNORE_FAILURE::equals)) {
            throw unsupported(unit, "a prefix other than - for " + tool);
        }
        return Optional.of(words);
    }

    /** Returns the error for a unit whose check could differ from the real start, or could have an effect. */
    private static RollcallException unsupported(String unit, String what) {
        return RollcallException.withRemedy(
                ExitCode.CONFIG,
                unit + " uses " + what + ", which --check-unit does not support",
                "run only the tool instead, with --check before its other options",
                null);
    }

    /** Cuts the script after the tool, because what follows is the service itself. Only the tool writes to stdout. */
    private static Optional<String> script(
            String unit, String script, String tool, Function<String, List<String>> replacement) {
        // The installer puts a path with special characters into double quotes.
        String program = "(?:[^\\s=]*/)?" + Pattern.quote(tool) + "|\"[^\"]*/" + Pattern.quote(tool) + "\"";
        Pattern call = Pattern.compile("(?:exec\\s+)?(" + program + ")(\\s.*)?", Pattern.DOTALL);
        Optional<String> obstacle = Optional.empty();
        Matcher command = SIMPLE_COMMAND.matcher(script);
        for (int start = 0;
                start < script.length()
                        && command.region(start, script.length()).lookingAt();
                start = command.end()) {
            String text = command.group(1).strip();
            Matcher found = call.matcher(text);
            boolean isTool = found.matches();
            boolean isHarmless = !SIDE_EFFECT.matcher(text).find()
                    && (isTool
                            || (HARMLESS.matcher(text).matches()
                                    && !command.group(2).matches("[&|]")));
            obstacle = isHarmless ? obstacle : obstacle.or(() -> Optional.of(text));
            if (isTool) {
                if (obstacle.isPresent()) {
                    throw unsupported(unit, "the shell command '" + obstacle.get() + "'");
                }
                String arguments = found.group(2) == null ? "" : found.group(2);
                return Optional.of("exec 3>&1 >&2; " + script.substring(0, start) + " exec "
                        + String.join(" ", replacement.apply(found.group(1))) + arguments + " >&3");
            }
        }
        return Optional.empty();
    }
}
