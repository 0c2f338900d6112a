package io.github.rollcall.tool;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests how the variables that a launcher records are decoded. */
class CallerEnvironmentTest {
    private final Map<String, String> environment = new HashMap<>(Map.of(
            "ROLLCALL_CALLER_PID", String.valueOf(ProcessHandle.current().pid()),
            "ROLLCALL_LC_ALL", "C",
            "LC_ALL", "C.UTF-8",
            "java", "the launcher's"));

    private void snapshot(String environ) {
        String encoded = Base64.getEncoder().encodeToString(environ.getBytes(UTF_8));
        environment.put("ROLLCALL_CALLER_PARTS", "2");
        environment.put("ROLLCALL_CALLER_1", encoded.substring(0, 5));
        environment.put("ROLLCALL_CALLER_2", encoded.substring(5));
    }

    @Test
    void theSnapshotReplacesTheWholeEnvironment() {
        snapshot("app.mode=a=b\n\0java=mine\0EMPTY=\0ROLLCALL_CALLER_PID=1\0");

        CallerEnvironment.restore(environment);

        assertThat(environment).isEqualTo(Map.of("app.mode", "a=b\n", "java", "mine", "EMPTY", ""));
    }

    @Test
    void aSnapshotInheritedFromAnotherProcessIsIgnored() {
        snapshot("stale=yes\0");
        environment.put("ROLLCALL_CALLER_PID", "0");
        environment.put("ROLLCALL_CALLER_JAVA_TOOL_OPTIONS", "-Dhttps.proxyHost=stale");

        assertThat(CallerEnvironment.networkProperties(environment)).isEmpty();
        CallerEnvironment.restore(environment);
        assertThat(environment).isEqualTo(Map.of("LC_ALL", "C", "java", "the launcher's"));
    }

    @Test
    void withADamagedSnapshotLocaleAndJavaOptionsAreRestored() {
        snapshot("lost=yes\0");
        environment.put("ROLLCALL_CALLER_2", "!");
        environment.put("ROLLCALL_CALLER__JAVA_OPTIONS", "-Xmx4g");

        CallerEnvironment.restore(environment);

        assertThat(environment).isEqualTo(Map.of("LC_ALL", "C", "java", "the launcher's", "_JAVA_OPTIONS", "-Xmx4g"));
    }

    @Test
    void onlyTlsProxyAndAwsPropertiesAreTaken() {
        environment.put(
                "ROLLCALL_CALLER_JAVA_TOOL_OPTIONS",
                " -XX:+UseG1GC -Daws.region=x\t-Djavax.net.ssl.trustStore='/a b/it\"s' -Dhttps.proxyHost=first");
        environment.put("ROLLCALL_CALLER__JAVA_OPTIONS", "\"-Dhttps.proxyHost=last\" -Dhttp.nonProxyHosts");

        assertThat(CallerEnvironment.networkProperties(environment))
                .isEqualTo(Map.of(
                        "javax.net.ssl.trustStore",
                        "/a b/it\"s",
                        "aws.region",
                        "x",
                        "https.proxyHost",
                        "last",
                        "http.nonProxyHosts",
                        ""));
    }
}
