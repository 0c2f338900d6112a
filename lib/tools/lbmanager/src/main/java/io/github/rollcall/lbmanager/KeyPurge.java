package io.github.rollcall.lbmanager;

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.PrefixWatcher;
import io.github.rollcall.lbmanager.keys.KeyIndex;
import io.github.rollcall.lbmanager.reconcile.MemberNames;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import java.io.Console;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;

/**
 * Deletes all keys, which makes lbmanager empty the load balancers that it manages. It uses only etcd, so it needs no AWS
 * credentials.
 */
@NullMarked
public final class KeyPurge {
    private final Log log = Log.of("lbmanager");
    private final EtcdConnection etcd;
    private final String configPath;

    /**
     * Creates the command. It makes no request yet.
     *
     * @param configPath the path of the keys, without a final slash
     */
    public KeyPurge(EtcdConnection etcd, String configPath) {
        this.etcd = etcd;
        this.configPath = configPath;
    }

    /** Prints the number of keys, and logs the members that would be deregistered. It returns the exit code 0. */
    public int dryRun(PrintStream out) {
        consequences().forEach(log::warn);
        out.println(Survey.purge(etcd, configPath, /* dryRun= */ true));
        return ExitCode.OK;
    }

    /** Deletes the keys without asking. It returns the exit code 0. */
    public int run(PrintStream out) {
        out.println(Survey.purge(etcd, configPath, /* dryRun= */ false));
        return ExitCode.OK;
    }

    /**
     * Deletes the keys. If a person typed the command on a terminal, it first shows the consequences and asks. It never
     * asks in a script.
     *
     * @return 0, or {@link ExitCode#TEMPORARY} if the user did not confirm
     */
    @SuppressWarnings("SystemConsoleNull") // Java 25 has no console if a stream is redirected.
    public int confirmAndRun(PrintStream out) {
        Console console = System.console();
        if (console == null || !TypedCommand.isThisProcess()) {
            return run(out);
        }
        return confirmAndRun(out, question -> {
            System.err.print(question);
            System.err.flush();
            return Objects.requireNonNullElse(console.readLine(), "");
        });
    }

    int confirmAndRun(PrintStream out, UnaryOperator<String> ask) {
        List<String> consequences = consequences();
        if (!consequences.isEmpty()) {
            String question = String.join("\n", consequences) + "\nDelete all keys below " + configPath + "? [y/N] ";
            if (!Set.of("y", "yes").contains(ask.apply(question).strip().toLowerCase(Locale.ROOT))) {
                log.info("cancelled; no keys were deleted");
                return ExitCode.TEMPORARY;
            }
        }
        return run(out);
    }

    /** Returns one sentence per load balancer that has keys. */
    private List<String> consequences() {
        KeyIndex desired = new KeyIndex(configPath);
        new PrefixWatcher(etcd, configPath + "/", Duration.ofMinutes(1), desired::apply, reason -> {}).readOnce();
        return desired.balancers().stream()
                .sorted()
                .map(id -> "lbmanager would deregister the members of " + id + ": "
                        + MemberNames.of(desired.members(id).members())
                        + ", and any member that was added without a key")
                .toList();
    }
}
