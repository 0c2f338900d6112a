package io.github.rollcall.process;

import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Names a daemon's process after its tool. A deployment's {@code killall java} would otherwise stop the daemon cleanly, and systemd would
 * not start it again. Other supervisors and users' own programs may rely on the name {@code java}, so they keep it.
 */
@NullMarked
final class ProcessName {
    private static final Set<String> DAEMONS = Set.of("elb-presence", "lbmanager", "etcd-presence", "etcd-aws-cluster");

    private ProcessName() {}

    /** Renames this process if it is a daemon of Rollcall that systemd has started. Linux keeps the first 15 characters. */
    static void takeFrom(String tool) {
        if (applies(tool, System.getenv(), ProcessHandle.current().pid())) {
            try {
                Files.writeString(Path.of("/proc/self/comm"), tool);
            } catch (IOException e) {
                Log.of(tool).debug("cannot set the name of the process: " + RollcallException.reason(e));
            }
        }
    }

    /** {@code INVOCATION_ID} is not used, because the children of cron, init scripts and other supervisors can inherit it. */
    static boolean applies(String tool, Map<String, String> environment, long pid) {
        boolean isUnderSystemd = String.valueOf(pid).equals(environment.get("SYSTEMD_EXEC_PID"))
                || !environment.getOrDefault("NOTIFY_SOCKET", "").isEmpty();
        return isUnderSystemd && DAEMONS.contains(tool);
    }
}
