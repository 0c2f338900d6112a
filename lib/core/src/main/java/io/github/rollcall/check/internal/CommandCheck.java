package io.github.rollcall.check.internal;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.internal.SearchPath;
import io.github.rollcall.tool.internal.ShellText;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Checks that a command could be started, without running it. */
@NullMarked
public final class CommandCheck {
    private CommandCheck() {}

    /** Looks up a program as execvp(3) does, for the user who runs the check. */
    public static Finding executable(String name) {
        List<Path> found;
        try {
            found = SearchPath.of(System.getenv()).candidates(name);
        } catch (InvalidPathException e) {
            return Finding.notChecked("the name or PATH is not valid in this locale");
        }
        if (found.isEmpty()) {
            Optional<ShellText> text = ShellText.of(name, SearchPath.of(System.getenv()));
            return Finding.failed(
                    ExitCode.CONFIG,
                    text.map(ShellText::quoted).orElse(Printable.quote(name)) + ": no such command",
                    text.map(ShellText::remedy).orElse("install it, or give its absolute path"));
        }
        return found.stream()
                .filter(SearchPath::isExecutable)
                .findFirst()
                .map(file -> Finding.ok(file + " is executable"))
                .orElseGet(() -> Finding.failed(
                        ExitCode.CONFIG, found.get(0) + " is not executable", "check its type and permissions"));
    }
}
