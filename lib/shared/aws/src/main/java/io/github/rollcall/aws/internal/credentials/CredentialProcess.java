package io.github.rollcall.aws.internal.credentials;

import io.github.rollcall.tool.CallerEnvironment;
import io.github.rollcall.tool.DaemonThreads;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.TextFiles;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.NullMarked;

/**
 * Runs the {@code credential_process} of a profile with limits on its time and output. The command line and the output
 * never appear in a message, because they may contain secrets.
 */
@NullMarked
final class CredentialProcess {
    /** The process may need this long to start, in addition to the time for its own call to AWS. */
    private static final Duration START_UP = Duration.ofSeconds(20);

    /** At a terminal, the process may wait this long for an MFA code or for a sign-in in the browser. */
    private static final Duration FOR_THE_OPERATOR = Duration.ofMinutes(5);

    /** This command keeps the terminal from suspending the tool if the process uses it from the background. */
    private static final String PREAMBLE = "trap '' TTIN TTOU; ";

    private final boolean hasOperator = ControllingTerminal.isInForeground();
    private final CredentialSource.Command source;
    private final Duration limit;

    CredentialProcess(CredentialSource.Command source, Duration timeout) {
        this.source = source;
        limit = timeout.plus(hasOperator ? FOR_THE_OPERATOR : START_UP);
    }

    ExpiringCredentials run() {
        Process process = start();
        try {
            FutureTask<ExpiringCredentials> result = new FutureTask<>(() -> result(process));
            new DaemonThreads("credential-process").newThread(result).start();
            return result.get(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw failure(ExitCode.UNAVAILABLE, "did not finish within " + Durations.format(limit));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw failure(ExitCode.TEMPORARY, "was interrupted");
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RollcallException known
                    ? known
                    : failure(ExitCode.UNAVAILABLE, "could not be read");
        } finally {
            List<ProcessHandle> children = process.descendants().toList();
            process.destroyForcibly();
            children.forEach(ProcessHandle::destroyForcibly);
        }
    }

    private Process start() {
        ProcessBuilder builder = new ProcessBuilder("/bin/sh", "-c", PREAMBLE + source.commandLine())
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        if (hasOperator && ControllingTerminal.isStandardError()) {
            // Its stdin stays empty, because a process may read it to the end. A prompt reads from /dev/tty.
            builder.redirectError(ProcessBuilder.Redirect.INHERIT);
        }
        CallerEnvironment.restore(builder.environment());
        try {
            return builder.start();
        } catch (IOException e) {
            throw failure(ExitCode.UNAVAILABLE, "could not be started: " + RollcallException.reason(e));
        }
    }

    private ExpiringCredentials result(Process process) throws IOException, InterruptedException {
        process.getOutputStream().close();
        byte[] output = process.getInputStream().readNBytes(ExpiringCredentials.LARGEST_DOCUMENT + 1);
        if (output.length > ExpiringCredentials.LARGEST_DOCUMENT) {
            throw failure(ExitCode.REFUSED, "printed more than 64 KiB");
        }
        int exit = process.waitFor();
        if (exit != 0) {
            throw failure(ExitCode.REFUSED, "exited with " + exit, "run it in a shell to see its error");
        }
        return ExpiringCredentials.parse(
                TextFiles.decode(output), problem -> failure(ExitCode.REFUSED, "printed " + problem));
    }

    private RollcallException failure(int exit, String what, String... remedies) {
        List<String> advice = new ArrayList<>(List.of(remedies));
        // The AWS CLI uses no shell, so it passes these characters on.
        if (exit == ExitCode.REFUSED
                && source.commandLine().replaceAll("'[^']*'", "").matches(".*[&;|<>()$`].*")) {
            advice.add(
                    "if a name in the command contains a shell character such as & or $, put that name in single quotes");
        }
        return RollcallException.withRemedy(
                exit,
                "no AWS credentials: the credential_process of profile " + Printable.quote(source.profile()) + " "
                        + what,
                String.join("; ", advice),
                null);
    }
}
