package io.github.rollcall.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.DockerServer;
import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Checks that every option, subcommand, metric, route and JSON field that the previous release had still exists. */
@Order(3)
class InterfacesTest {
    private static final String COMMAND_LINE = ".* (option|subcommand) .*";
    private static final Map<String, String> SCRIPTS = Map.of(
            "elb-presence", "ElbPresence",
            "lbmanager", "LbManager",
            "etcd-presence", "EtcdPresence",
            "etcd-aws-cluster", "EtcdAwsCluster",
            "clustercron", "ClusterCron",
            "rollcall", "RollcallCommand",
            "install", "Install",
            "publish", "Publish");

    /** Returns the command that starts a tool of this checkout. */
    private static ToolRunner current(String tool) {
        return ToolRunner.withoutJbang(SCRIPTS.get(tool));
    }

    @Test
    void everyReleasedOptionAndSubcommandExists() throws IOException {
        Interfaces now = new Interfaces();
        SCRIPTS.keySet().forEach(tool -> now.addCommand(tool, new CommandLine(InProcess.tool(tool)).getCommandSpec()));
        now.addCommand(
                "clustercron", new CommandLine(InProcess.tool("clustercron").commandFor("jobs")).getCommandSpec());
        now.addCommand(
                "etcd-presence",
                new CommandLine(InProcess.tool("etcd-presence").commandFor("deploy")).getCommandSpec());
        SortedSet<String> missing = released();
        missing.removeIf(line -> !line.matches(COMMAND_LINE));
        assertThat(missing).isNotEmpty();

        missing.removeAll(now.lines());

        assertThat(missing).as("released interfaces that are missing").isEmpty();
    }

    @Test
    void everyReleasedMetricRouteAndJsonFieldExists(@TempDir Path home) throws IOException {
        assumeTrue(DockerServer.whyNot() == null, DockerServer.whyNot());
        SortedSet<String> missing = released();
        missing.removeIf(line -> line.matches(COMMAND_LINE));
        assertThat(missing).isNotEmpty();

        try (Fleet fleet = new Fleet(InterfacesTest::current, home);
                OptionalFeatures features = new OptionalFeatures(fleet)) {
            fleet.startDaemons();
            features.runJobs();
            EtcdLab lab = features.backUpAndWatch();
            Interfaces now = new Interfaces();
            features.observeLists(lab, now);
            features.observeCheck(now);
            try (CordonSample cordons = CordonSample.of(Format.newest())) {
                now.addJson("rollcall status --json", cordons.status(InProcess.script("RollcallCommand")));
            }
            await().untilAsserted(() -> {
                fleet.observe(now);
                features.observeWatch(now);
                missing.removeAll(now.lines());
                assertThat(missing).as("released interfaces that are missing").isEmpty();
            });
        }
    }

    private static SortedSet<String> released() throws IOException {
        SortedSet<String> released = new TreeSet<>(Files.readAllLines(Interfaces.PREVIOUS));
        assertThat(released)
                .as("each break is an interface of the previous release")
                .containsAll(Breaks.ofTools());
        released.removeAll(Breaks.ofTools());
        return released;
    }
}
