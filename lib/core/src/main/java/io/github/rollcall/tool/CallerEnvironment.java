package io.github.rollcall.tool;

import io.github.rollcall.tool.internal.HostNetwork;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The environment with which a tool's launcher was called.
 *
 * <p>A launcher is a shell script, so the JVM does not get that environment unchanged. The shell drops names such as
 * {@code app.mode} and sets variables of its own. The launcher also sets the locale and hides the Java options that are
 * meant for other programs. It records the original state in these variables:
 *
 * <ul>
 *   <li>{@code ROLLCALL_CALLER_PID} is the launcher's process ID, which the JVM takes over. The other variables are
 *       ignored in any other process.
 *   <li>{@code ROLLCALL_CALLER_JAVA_TOOL_OPTIONS} and two similar variables hold the hidden Java options.
 *   <li>{@code ROLLCALL_CALLER_PARTS} is the number of variables {@code ROLLCALL_CALLER_1}, {@code ROLLCALL_CALLER_2} and so
 *       on. Together they hold the launcher's {@code /proc/PID/environ} in Base64. The number is 0 if that file could not be
 *       read.
 * </ul>
 *
 * <p>A variable with an unusual name, such as {@code app.mode}, can be lost if {@code /proc} is not mounted, the environment
 * exceeds 384 KiB, or the value is not UTF-8.
 */
@NullMarked
public final class CallerEnvironment {
    private static final String PREFIX = "ROLLCALL_CALLER_";

    /** The JVM reads these variables in this order, and a later one overrides an earlier one. */
    private static final List<String> JAVA_OPTIONS = List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

    /** The prefixes of the system properties for TLS, proxies and AWS. The script {@code jbang} lists the first two. */
    private static final List<String> NETWORK_PROPERTIES = List.of(
            // Without aws.profile, for example, the tool would act under another identity.
            "aws.",
            "javax.net.ssl.",
            "jdk.tls.",
            "java.security.properties",
            "http.proxy",
            "http.nonProxyHosts",
            "https.",
            "socksProxy",
            "socksNonProxyHosts",
            "java.net.socks.",
            "java.net.useSystemProxies",
            "jdk.http.auth.");

    private CallerEnvironment() {}

    /**
     * Changes a copy of this process's environment back to the environment of the launcher's caller.
     *
     * @param environment the result of {@link ProcessBuilder#environment()}, before any other change
     */
    public static void restore(Map<String, String> environment) {
        if (!isFromOurLauncher(environment)) {
            environment.keySet().removeIf(name -> name.startsWith(PREFIX));
            Utf8.restoreLocale(environment);
            return;
        }
        Map<String, String> original = snapshot(environment).orElseGet(() -> reconstruct(environment));
        original.keySet().removeIf(name -> name.startsWith(PREFIX));
        environment.keySet().removeIf(name -> !original.containsKey(name));
        Map<String, String> inherited = new HashMap<>(environment);
        original.forEach((name, value) -> {
            // An entry that is not written again keeps its bytes, even if they are not valid in the JVM's encoding.
            if (!value.equals(inherited.get(name))) {
                environment.put(name, value);
            }
        });
    }

    /**
     * Sets the system properties for TLS and proxies that the hidden Java options contain. A property that is already set
     * keeps its value. The launcher does not pass them as arguments, because other users could read a password there.
     */
    public static void applyNetworkProperties() {
        networkProperties(System.getenv()).forEach(System.getProperties()::putIfAbsent);
        HostNetwork.preferReachableAddresses();
    }

    /** Returns the system properties for TLS and proxies that the hidden Java options contain. */
    static Map<String, String> networkProperties(Map<String, String> environment) {
        Map<String, String> properties = new LinkedHashMap<>();
        for (String variable : JAVA_OPTIONS) {
            String options = environment.get(PREFIX + variable);
            if (options == null || !isFromOurLauncher(environment)) {
                continue;
            }
            for (String option : split(options)) {
                if (NETWORK_PROPERTIES.stream().anyMatch(prefix -> option.startsWith("-D" + prefix))) {
                    String[] parts = option.substring("-D".length()).split("=", 2);
                    properties.put(parts[0], parts.length == 2 ? parts[1] : "");
                }
            }
        }
        return properties;
    }

    private static boolean isFromOurLauncher(Map<String, String> environment) {
        String launcher = environment.get(PREFIX + "PID");
        return launcher != null
                && launcher.equals(String.valueOf(ProcessHandle.current().pid()));
    }

    /** Decodes the launcher's copy of its initial environment, if the copy is present and complete. */
    private static Optional<Map<String, String>> snapshot(Map<String, String> environment) {
        byte[] bytes;
        try {
            int parts = Integer.parseInt(environment.getOrDefault(PREFIX + "PARTS", "0"));
            if (parts <= 0) {
                return Optional.empty();
            }
            StringBuilder encoded = new StringBuilder();
            for (int i = 1; i <= parts; i++) {
                String part = environment.get(PREFIX + i);
                if (part == null) {
                    return Optional.empty();
                }
                encoded.append(part);
            }
            bytes = Base64.getDecoder().decode(encoded.toString());
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
        Map<String, String> variables = new HashMap<>();
        for (String entry : new String(bytes, environmentCharset()).split("\0", -1)) {
            int equals = entry.indexOf('=');
            if (equals > 0) {
                variables.putIfAbsent(entry.substring(0, equals), entry.substring(equals + 1));
            }
        }
        return Optional.of(variables);
    }

    /** Returns the encoding in which the JDK reads and writes environment variables. */
    private static Charset environmentCharset() {
        return Charset.forName(System.getProperty("sun.jnu.encoding", StandardCharsets.UTF_8.name()));
    }

    /** Undoes the changes that the launcher recorded individually. This is the fallback on systems without /proc. */
    private static Map<String, String> reconstruct(Map<String, String> environment) {
        Map<String, String> original = new HashMap<>(environment);
        Utf8.restoreLocale(original);
        for (String variable : JAVA_OPTIONS) {
            original.compute(variable, (name, current) -> environment.get(PREFIX + name));
        }
        return original;
    }

    /** Splits options as the JVM does: at white space that is not inside single or double quotes. */
    private static List<String> split(String options) {
        List<String> words = new ArrayList<>();
        StringBuilder word = new StringBuilder();
        char openQuote = 0;
        for (int i = 0; i < options.length(); i++) {
            char c = options.charAt(i);
            if (openQuote != 0 && c == openQuote) {
                openQuote = 0;
            } else if (openQuote == 0 && (c == '"' || c == '\'')) {
                openQuote = c;
            } else if (openQuote == 0 && Character.isWhitespace(c)) {
                words.add(word.toString());
                word.setLength(0);
            } else {
                word.append(c);
            }
        }
        words.add(word.toString());
        return words;
    }
}
