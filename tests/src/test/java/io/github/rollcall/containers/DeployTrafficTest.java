package io.github.rollcall.containers;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.lbmanager.internal.replica.StatusTable;
import io.github.rollcall.process.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when deploy.sh removes the old replicas. The host is i-1. An old replica has port 32001, and a new one has 32100. */
@Tag(Tier.SLOW)
class DeployTrafficTest {
    private static final String API = "alb/us-east-1/api";
    private static final String UNIT =
            """
            ExecStart={ path=/opt/lbmanager ; argv[]=/opt/lbmanager --ha $ROLLCALL_OPTIONS ; ignore_errors=no ; pid=7 }
            Environment=A=1 "B=$(touch evaluated) *"
            EnvironmentFiles=/etc/default/lbmanager (ignore_errors=yes)
            EnvironmentFiles=/etc/our settings (ignore_errors=no)
            User=lbmanager
            DynamicUser=yes
            ActiveState=active
            UnitFileState=enabled
            """;

    @TempDir
    private Path world;

    @BeforeEach
    void createHost() throws IOException {
        DeployInterruptionTest.fill(world);
        for (String command : List.of("date", "hostname", "systemctl", "systemd-run")) {
            Files.createSymbolicLink(
                    world.resolve(command), ToolRunner.root().resolve("tests/src/test/resources/compose/host"));
        }
        Files.writeString(world.resolve("polls"), "0\n");
        Files.writeString(world.resolve("unit"), UNIT);
        Files.writeString(
                world.resolve("words"),
                "/opt/lbmanager\n--ha\n--config-path\n/a b\n--policy\nowned\n--key=/k\n--accept-reset\n");
    }

    /**
     * Prepares a deployment. Each response is an exit code, followed by {@code failed} or by members. A member is in service, unless
     * another health follows {@code =}. An exit code alone prints no table.
     */
    private ToolRunner deploy(String responses) throws IOException {
        int poll = 0;
        for (String response : responses.split("; ", -1)) {
            List<String> words = List.of(response.split(" ", -1));
            String failure = words.contains("failed") ? "AWS failed" : "";
            List<Status.Member> members = new ArrayList<>();
            for (String word : words.subList(failure.isEmpty() ? 1 : 2, words.size())) {
                String[] parts = (word + "=in service").split("=", -1);
                members.add(new Status.Member(parts[0], true, true, Status.Level.OK, parts[1], ""));
            }
            StatusTable table = new StatusTable(List.of(
                    new Status.Subject(API, Status.Level.OK, "multiple", members, failure, null),
                    new Status.Subject(API + "2", Status.Level.ERROR, "multiple", List.of(), "AWS failed", null)));
            Files.writeString(
                    world.resolve("status" + poll++), words.get(0) + "\n" + (words.size() > 1 ? table.text() : ""));
        }
        return DeployInterruptionTest.deploy(world).env("LABEL", label(API + "/multiple"));
    }

    private static String label(String targets) {
        return "rollcall.80.announce=\"" + targets + "\"";
    }

    private void assertResult(ToolRunner deployment, String result, int polls) throws IOException {
        ToolRunner.Run run = deployment.run();
        boolean isRolledBack = result.equals("rolled back");

        assertThat(run.exit()).as("%s", run).isEqualTo(isRolledBack ? 75 : 0);
        assertThat(run.err().contains("not verified")).as("%s", run).isEqualTo(result.equals("unverified"));
        assertThat(DeployInterruptionTest.containers(world))
                .isEqualTo(
                        isRolledBack
                                ? Map.of("c001", "healthy", "c002", "healthy")
                                : Map.of("c100", "healthy", "c101", "healthy"));
        assertThat(world.resolve("polls")).hasContent("" + polls);
        assertThat(world.resolve("volume")).doesNotExist();
        assertThat(world.resolve("outages")).doesNotExist();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            textBlock =
                    """
            a slow NLB,             0 i-1:32001; 69 failed; 0 i-1:32100,     deployed,    3
            members by address,     0 10.0.0.7:32001; 0 [fd00::7]:32100,     deployed,    2
            another group is gone,  78 i-1:32001; 78 failed; 78 i-1:32100,   deployed,    3
            AWS is down,            69 failed,                               rolled back, 3
            etcd is down,           69,                                      rolled back, 3
            no health,              75 i-1:32001= i-1:32100=,                rolled back, 3
            a stalled registration, 0 i-1:32001 i-1:32100=initial i-2:32100, rolled back, 3
            a repair,               0 i-1:32001=unused i-2:32001,            unverified,  1
            no permission,          77 failed,                               unverified,  1
            """)
    void theOldReplicasStayUntilANewOneIsInService(String scene, String responses, String result, int polls)
            throws IOException {
        assertResult(deploy(responses), result, polls);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "'', deployed, 0",
        "elb/us-east-1/web/multiple route53/us-east-1/Z1/example.com/multiple, deployed, 0",
        "'alb/us-east-1/api/multiple,/lbManager/alb/us-east-1/api2/multiple/ip', rolled back, 3"
    })
    void everyTargetWithNewMembersCounts(String targets, String result, int polls) throws IOException {
        assertResult(deploy("69 i-1:32100").env("LABEL", label(targets)), result, polls);
    }

    @Test
    void aReplicaWithoutAPublishedPortIsFoundByItsAddress() throws IOException {
        assertResult(deploy("0 10.9.0.100:80").env("NO_PORTS", "yes"), "deployed", 1);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"no systemd", "no root", "inactive", "activating"})
    void withoutAMeansToAskItDeploysAndSaysSo(String scene) throws IOException {
        switch (scene) {
            case "no systemd" -> Files.delete(world.resolve("unit"));
            case "no root" -> Files.delete(world.resolve("words"));
            default -> Files.writeString(world.resolve("unit"), UNIT.replace("=active", "=" + scene));
        }

        assertResult(deploy("69"), "unverified", 0);
    }

    @Test
    void itAsksWithTheSettingsOfTheUnit() throws IOException {
        assertResult(deploy("0 i-1:32100"), "deployed", 1);

        assertThat(Files.readAllLines(world.resolve("asked")))
                .containsSequence(
                        "--property=Environment=A=1 \"B=$(touch evaluated) *\"",
                        "--property=EnvironmentFile=-/etc/default/lbmanager",
                        "--property=EnvironmentFile=-/etc/our settings",
                        "--")
                .endsWith("/opt/lbmanager", "status", "--config-path", "/a b", "--key=/k");
    }

    @Test
    void theOnlyHealthyReplicasAreNotRolledBack() throws IOException {
        Files.writeString(world.resolve("c001"), "crashing\n");
        Files.writeString(world.resolve("c002"), "marked\n");

        assertThat(deploy("69 failed").run().exit()).isEqualTo(75);
        assertThat(DeployInterruptionTest.containers(world).values())
                .containsExactly("crashing", "marked", "healthy", "healthy");
    }
}
