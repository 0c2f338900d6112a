package io.github.rollcall.etcdcluster.node;

import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Reads etcd's variables as etcd does. */
@NullMarked
public final class EffectiveVariables {
    public static final String CONFIG_FILE = "ETCD_CONFIG_FILE";
    public static final String FORCE_NEW_CLUSTER = "ETCD_FORCE_NEW_CLUSTER";

    /** etcd parses a boolean with Go's {@code strconv.ParseBool}. */
    private static final Set<String> ON = Set.of("1", "t", "T", "true", "True", "TRUE");

    private EffectiveVariables() {}

    /** Returns the value that etcd would use, or an empty string. With a configuration file, etcd ignores its variables. */
    static String value(Map<String, String> variables, String name) {
        return hasConfigFile(variables) ? "" : variables.getOrDefault(name, "");
    }

    /** Returns true if etcd would read a configuration file, and ignore its variables and this tool's output. */
    public static boolean hasConfigFile(Map<String, String> variables) {
        return !variables.getOrDefault(CONFIG_FILE, "").isEmpty();
    }

    /** Returns true if etcd would read the variable as true. */
    static boolean isOn(Map<String, String> variables, String name) {
        return ON.contains(value(variables, name));
    }

    public static boolean forcesNewCluster(Map<String, String> variables) {
        return isOn(variables, FORCE_NEW_CLUSTER);
    }
}
