package io.github.rollcall.check.internal;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Runs the programs that {@code --check-unit} needs. */
@NullMarked
interface Runner {
    /** The exit code and the standard output of a command. */
    record Output(int exit, String text) {}

    /** Runs a command, and waits for it. With {@code PIPE}, the output includes stderr. */
    Output run(List<String> command, Redirect errors);

    /** Implements {@link #run} with a process. */
    static Output onThisHost(List<String> command, Redirect errors) {
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectError(errors).redirectErrorStream(errors.equals(Redirect.PIPE));
        builder.environment().put("SYSTEMD_COLORS", "0");
        try {
            Process process = builder.start();
            process.getOutputStream().close();
            String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return new Output(process.onExit().join().exitValue(), text);
        } catch (IOException e) {
            throw RollcallException.of(ExitCode.UNAVAILABLE, "--check-unit could not run, because it needs systemd", e);
        }
    }
}
