package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Ports;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests what the tool's JVM and the tool's command get from the caller's environment, for each launcher. */
class CommandEnvironmentTest {
    private static Moto moto;
    private static String[] asMaster;

    enum Way {
        CHECKOUT,
        INSTALLED;

        ToolRunner clustercron() {
            return this == CHECKOUT ? ToolRunner.tool("clustercron") : ToolRunner.installed("clustercron");
        }
    }

    @BeforeAll
    static void registerAnInstance() {
        moto = Moto.start();
        String id = moto.instance().instanceId();
        String web = moto.classic();
        moto.elb.registerInstancesWithLoadBalancer(r -> r.loadBalancerName(web).instances(i -> i.instanceId(id)));
        asMaster = new String[] {"--instance-id", id, "-o", "elb", web};
    }

    @AfterAll
    static void stopMoto() {
        moto.close();
    }

    private static ToolRunner withAwkwardEnvironment(ToolRunner runner) {
        return runner.aws(moto.url())
                .env("JAVA_TOOL_OPTIONS", "-XX:+UseG1GC -Xms2g")
                .env("JDK_JAVA_OPTIONS", "--add-modules no.such.module")
                .env("_JAVA_OPTIONS", "-javaagent:/no/such/agent.jar")
                .env("app.mode", "prod")
                .env("with-dash", "two\nlines = 'quoted' $x")
                .env("EMPTY", "")
                .env("LARGE", "x".repeat(100_000))
                .env("LC_ALL", "")
                .env("HOME", null)
                .env("PWD", "/not/the/current/folder")
                .env("IFS", "x")
                .env("java", "mine")
                .env("here", "mine")
                .env("command", "mine")
                .env("n", "mine");
    }

    private static List<String> variables(Run run) {
        assertThat(run.exit()).as(run.errWithBuilding()).isZero();
        return List.of(run.out().split("\0"));
    }

    @ParameterizedTest
    @EnumSource
    void theCommandGetsExactlyTheCallersEnvironment(Way way) {
        Run direct = withAwkwardEnvironment(ToolRunner.command("env", "-0")).run();

        Run underTool = withAwkwardEnvironment(way.clustercron())
                .args(asMaster)
                .args("env", "-0")
                .run();

        assertThat(variables(underTool))
                .contains("app.mode=prod")
                .containsExactlyInAnyOrderElementsOf(variables(direct));
        assertThat(underTool.err()).doesNotContain("Picked up");
    }

    @ParameterizedTest
    @EnumSource
    void aProxyInTheJavaOptionsIsStillUsed(Way way) throws Exception {
        try (ServerSocket proxy = Ports.listen(10);
                Run run = way.clustercron()
                        .aws(moto.url())
                        .env(
                                "JAVA_TOOL_OPTIONS",
                                "-XX:+UseG1GC -Dhttp.proxyHost=127.0.0.1 -Dhttp.nonProxyHosts= '-Dhttp.proxyPort="
                                        + proxy.getLocalPort() + "'")
                        .args(asMaster)
                        .start()) {
            proxy.setSoTimeout((int) Duration.ofMinutes(2).toMillis());

            try (Socket client = proxy.accept()) {
                String request = new String(client.getInputStream().readNBytes(40), StandardCharsets.US_ASCII);
                assertThat(request).as("%s", run).startsWith("POST " + moto.url());
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void theToolsOwnVariableOverridesTheScriptsOptions(Way way) {
        Run run = way.clustercron()
                .env("ROLLCALL_JAVA_OPTIONS", "-Xmx200m  -XX:+UseG1GC -XX:+PrintCommandLineFlags\r")
                .args("--version")
                .run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.out()).contains("-XX:MaxHeapSize=209715200", "-XX:+UseG1GC", "clustercron ");
    }

    @ParameterizedTest
    @EnumSource
    void aSmallInitialHeapLeavesStdoutToTheJob(Way way) {
        Run run = way.clustercron()
                .aws(moto.url())
                .env("ROLLCALL_JAVA_OPTIONS", "-Xms8m")
                .args(asMaster)
                .args("echo", "job")
                .run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.out()).isEqualTo("job\n");
        assertThat(run.err()).doesNotContain("warning");
    }

    @ParameterizedTest
    @EnumSource
    void optionsThatOnlyLookLikeACollectorKeepTheDefault(Way way) {
        Run run = way.clustercron()
                .env("ROLLCALL_JAVA_OPTIONS", "-XX:+UseContainerSupport -XX:MaxGCPauseMillis=50")
                .args("--version")
                .run();

        assertThat(run.exit()).as("%s", run).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void anOptionThatJavaRejectsIsNotReportedAsNotMaster(Way way) {
        Run run = way.clustercron()
                .env("ROLLCALL_JAVA_OPTIONS", "-Xms128m -Xmx64m")
                .args("--version")
                .run();

        assertThat(run.exit()).as("%s", run).isEqualTo(78);
        assertThat(run.errWithBuilding()).contains("Java does not start with ROLLCALL_JAVA_OPTIONS", "heap");
        assertThat(run.out()).isEmpty();
    }

    /** Plain JBang starts the JVM with the script's options and the unchanged environment. */
    @Test
    void withoutALauncherAnotherCollectorDoesNotStopATool() {
        for (String script : List.of(
                "ClusterCron", "ElbPresence", "EtcdAwsCluster", "EtcdPresence", "LbManager", "RollcallCommand")) {
            Run run = ToolRunner.withoutJbang(script)
                    .env("JAVA_TOOL_OPTIONS", "-XX:+UseG1GC -Xms2g")
                    .args("--version")
                    .run();

            assertThat(run.exit()).as("%s", run).isZero();
        }
    }
}
