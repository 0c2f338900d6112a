package io.github.rollcall.etcdcluster.decide;

import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.etcd.internal.Runbooks;
import io.github.rollcall.etcdcluster.node.EffectiveVariables;
import io.github.rollcall.etcdcluster.node.EtcdPort;
import io.github.rollcall.etcdcluster.observe.ClusterView;
import io.github.rollcall.tool.ExitCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the user's variables for etcd that conflict with the output of a start. A start logs each finding as a warning,
 * and {@code --check} has a row for it. Neither changes the output, because running clusters depend on it. Pure.
 *
 * <p>{@code ETCD_INITIAL_CLUSTER} and its state and token are never reported, because choosing them is the purpose of the tool.
 */
@NullMarked
public final class EtcdVariables {
    private final Map<String, String> variables;
    private final List<Finding> findings = new ArrayList<>();

    private EtcdVariables(Map<String, String> variables) {
        this.variables = variables;
    }

    /** Returns one finding for each conflict. */
    public static List<Finding> conflicts(ClusterView view) {
        EtcdVariables given = new EtcdVariables(view.options().variables());
        if (EffectiveVariables.hasConfigFile(given.variables)) {
            // etcd then ignores the user's other variables too.
            return List.of(Finding.warning(
                    EffectiveVariables.CONFIG_FILE
                            + " is set, so etcd will ignore this tool's output, and a node without data is refused",
                    "see " + Runbooks.VARIABLES));
        }
        for (EtcdPort port : EtcdPort.values()) {
            given.checkTls(port, view);
        }
        EtcdEnvironment.commonLines(view).forEach(given::checkReplaced);
        ForcedStartRules.warning(view).ifPresent(given.findings::add);
        return given.findings;
    }

    private void checkTls(EtcdPort port, ClusterView view) {
        List<String> ignored = port.tlsSettings(variables);
        if (port.scheme(view.urls()).equals(EtcdPort.HTTPS) || ignored.isEmpty()) {
            return;
        }
        String open = "etcd's " + port + " port is open and unencrypted, despite " + String.join(", ", ignored);
        findings.add(
                view.options().scheme(port).isEmpty() && port.asksForTls(variables)
                        ? Finding.failed(
                                ExitCode.CONFIG,
                                open + ", because an existing cluster keeps its scheme",
                                "follow " + Runbooks.TLS + ", or set " + port.schemeVariable()
                                        + "=http to keep the port open")
                        : Finding.warning("with this tool's output, " + open, "see " + Runbooks.VARIABLES));
    }

    private void checkReplaced(String line) {
        String name = line.substring(0, line.indexOf('='));
        if (!value(name).isEmpty() && !line.equals(name + "=" + value(name))) {
            findings.add(Finding.warning(
                    name + " has no effect, because this tool's output replaces it with " + line,
                    "see " + Runbooks.VARIABLES));
        }
    }

    private String value(String name) {
        return variables.getOrDefault(name, "");
    }
}
