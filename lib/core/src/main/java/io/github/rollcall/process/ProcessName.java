package io.github.rollcall.process;

import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Names a daemon's process after its tool. A deployment's {@code killall java} would otherwise stop the daemon cleanly, and systemd would
 * not start it again. Other supervisors and users' own programs may rely on the name {@code java}, so they keep it.
 */
@NullMarked
final class ProcessName {
    /** Two tools take the names of their scripts, so that {@code pkill etcd} and {@code pgrep etcd} still find only etcd. */
    private static final Map<String, String> NAMES = Map.of(
            "elb-presence", "elb-presence",
            "lbmanager", "lbmanager",
            "etcd-presence", "EtcdPresence",
            "etcd-aws-cluster", "EtcdAwsCluster");

    private ProcessName() {}

    /** Renames this process if it is a daemon of Rollcall that systemd has started. */
    static void takeFrom(String tool) {
        of(tool, System.getenv(), ProcessHandle.current().pid()).ifPresent(name -> {
            try {
                Files.writeString(Path.of("/proc/self/comm"), name);
            } catch (IOException e) {
                Log.of(tool).debug("cannot set the name of the process: " + RollcallException.reason(e));
            }
        });
    }

    /** {@code INVOCATION_ID} is not used, because the children of cron, init scripts and other supervisors can inherit it. */
    static Optional<String> of(String tool, Map<String, String> environment, long pid) {
        boolean isUnderSystemd = String.valueOf(pid).equals(environment.get("SYSTEMD_EXEC_PID"))
                || !environment.getOrDefault("NOTIFY_SOCKET", "").isEmpty();
        return isUnderSystemd ? Optional.ofNullable(NAMES.get(tool)) : Optional.empty();
    }
}
