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

/** Tests how deploy.sh acts on the exit codes of etcd-presence, which {@code ReplacementRule} explains. */
@Tag(Tier.LONG)
class DeployTrafficTest {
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
        for (String command : List.of("date", "hostname", "etcd-presence", "systemctl", "systemd-run")) {
            Files.createSymbolicLink(
                    world.resolve(command), ToolRunner.root().resolve("tests/src/test/resources/compose/host"));
        }
        Files.writeString(world.resolve("polls"), "0\n");
    }

    /** Prepares a deployment with the exit codes for each caller. Without codes for lbmanager, the host has no such unit. */
    private ToolRunner deploy(String asLbmanager, String asDeployer) throws IOException {
        Files.writeString(world.resolve("unit"), asLbmanager.isEmpty() ? "" : UNIT + "MainPID=self\n");
        Files.writeString(world.resolve("as-lbmanager"), asLbmanager + "\n");
        Files.writeString(world.resolve("as-deployer"), asDeployer + "\n");
        return DeployInterruptionTest.deploy(world).env("LABEL", "rollcall.80.announce=\"alb/us-east-1/api/multiple\"");
    }

    private String assertResult(ToolRunner deployment, String result, int polls) throws IOException {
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
        return run.err();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            textBlock =
                    """
            a slow NLB,                     '',       14 14 13 0, deployed,    4
            a broken release,               '',       14,         rolled back, 4
            server errors,                  '',       13,         rolled back, 4
            the route is lost,              '',       14 12,      rolled back, 4
            the access is lost,             '',       14 11,      rolled back, 4
            AWS responds only once,         '',       12 14 12,   rolled back, 4
            a repair,                       '',       10,         unverified,  2
            no command,                     '',       127,        unverified,  2
            an older command,               '',       64,         unverified,  2
            no access,                      '',       11,         unverified,  2
            no route,                       '',       12,         unverified,  2
            one of two groups is denied,    '',       15 15 11,   unverified,  3
            no root,                        1,        14,         rolled back, 5
            only the unit has access,       14 0,     11,         deployed,    2
            the unit has no route,          12,       12,         rolled back, 4
            root has another account,       14 69 14, 10,         rolled back, 4
            """)
    void theOldReplicasStayUntilANewOneIsInService(
            String scene, String asLbmanager, String asDeployer, String result, int polls) throws IOException {
        assertResult(deploy(asLbmanager, asDeployer), result, polls);
    }

    @ParameterizedTest
    @CsvSource({"LABEL, ''", "LABEL, rollcall.announce=elb/us-east-1/web/multiple", "VERIFY_TRAFFIC, no"})
    void withNothingToVerifyItDoesNotAsk(String variable, String value) throws IOException {
        assertResult(deploy("", "14").env(variable, value), "deployed", 0);
    }

    @Test
    void itWarnsBeforeTheFirstChangeAndIgnoresTheDeployersProfile() throws IOException {
        assertThat(assertResult(deploy("", "11").env("AWS_PROFILE", "own"), "unverified", 2))
                .contains("reason 11 with c001 c002; the instance's role needs");
        assertThat(Files.readAllLines(world.resolve("asked")))
                .startsWith("profile=", "--status", "--replaces", "c001,c002");
    }

    @Test
    void aRollbackNamesTheReasonAndTheVariable() throws IOException {
        assertThat(assertResult(deploy("", "14"), "rolled back", 4))
                .containsPattern("5 more minutes: reason 14 .*VERIFY_TRAFFIC=no")
                .containsOnlyOnce("health check of c100");
    }

    @ParameterizedTest
    @CsvSource({"=active, =activating", "path=/opt/lbmanager, path=/usr/bin/docker"})
    void aUnitThatDoesNotRunLbmanagerItselfIsNotUsed(String usual, String actual) throws IOException {
        ToolRunner deployment = deploy("12", "12");
        Files.writeString(world.resolve("unit"), UNIT.replace(usual, actual));

        assertResult(deployment, "unverified", 2);
    }

    @ParameterizedTest
    @CsvSource({"0, com.docker.compose.service=api", "127, /opt/lbmanager status --config-path /prod"})
    void itAsksWithTheSettingsOfTheUnit(String code, String arguments) throws IOException {
        deployWithOlderCommand("0 i-1:32100");
        ToolRunner deployment = deploy(code, "11");
        Process lbmanager =
                new ProcessBuilder("sh", "-c", "read line", "-config-path", "/prod", "--profile", "lb", "--ha").start();
        try {
            Files.writeString(world.resolve("unit"), UNIT + "MainPID=" + lbmanager.pid() + "\n");
            assertResult(deployment, "deployed", 2);
        } finally {
            lbmanager.destroy();
        }

        assertThat(Files.readAllLines(world.resolve("asked")))
                .containsSequence(
                        "--property=Environment=A=1 \"B=$(touch evaluated) *\"",
                        "--property=EnvironmentFile=-/etc/default/lbmanager",
                        "--property=EnvironmentFile=-/etc/our settings")
                .endsWith((arguments + " --profile lb").split(" "));
    }

    @Test
    void helpAndAMistypedVariableDoNotCallDocker() throws IOException {
        ToolRunner.Run help = ToolRunner.command(ToolRunner.root() + "/examples/compose/deploy.sh", "--help")
                .env("PATH", world + ":/usr/bin:/bin")
                .env("WORLD", world.toString())
                .run();

        assertThat(help.exit()).isZero();
        assertThat(help.out()).contains("JOIN_SECONDS", "DRAIN_SECONDS", "VERIFY_TRAFFIC");
        assertThat(deploy("", "0").env("VERIFY_TRAFFIC", "off").run().exit()).isEqualTo(64);
        assertThat(world.resolve("count")).hasContent("0");
    }

    @Test
    void theOnlyHealthyReplicasAreNotRolledBack() throws IOException {
        Files.writeString(world.resolve("c001"), "crashing\n");
        Files.writeString(world.resolve("c002"), "marked\n");

        assertThat(deploy("", "13").run().exit()).isEqualTo(75);
        assertThat(DeployInterruptionTest.containers(world).values())
                .containsExactly("crashing", "marked", "healthy", "healthy");
    }

    @Test
    void aStopOfTheLocalLbmanagerDoesNotRollBackAGoodRelease() throws IOException {
        Files.writeString(world.resolve("later-unit"), UNIT.replace("=active", "=inactive") + "MainPID=0\n");

        assertResult(deploy("14 0", "11"), "deployed", 2);
    }

    /**
     * Prepares a deployment on the host i-1, which has lbmanager and an older etcd-presence. Each response is an exit code, followed by
     * {@code failed} or by members. A member is in service, unless another health follows {@code =}. An exit code alone prints no table.
     */
    private ToolRunner deployWithOlderCommand(String responses) throws IOException {
        int poll = 1;
        for (String response : responses.split("; ", -1)) {
            List<String> words = List.of(response.split(" ", -1));
            String failure = words.contains("failed") ? "AWS failed" : "";
            List<Status.Member> members = new ArrayList<>();
            for (String word : words.subList(failure.isEmpty() ? 1 : 2, words.size())) {
                String[] parts = (word + "=in service").split("=", -1);
                members.add(new Status.Member(parts[0], true, true, Status.Level.OK, parts[1], ""));
            }
            StatusTable table = new StatusTable(List.of(
                    new Status.Subject("alb/us-east-1/api", Status.Level.OK, "multiple", members, failure, null),
                    new Status.Subject(
                            "alb/us-east-1/api2", Status.Level.ERROR, "multiple", List.of(), "AWS failed", null)));
            Files.writeString(
                    world.resolve("status" + poll++), words.get(0) + "\n" + (words.size() > 1 ? table.text() : ""));
        }
        return deploy("64", "64");
    }

    /** An old replica has port 32001, and a new one has 32100. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(
            textBlock =
                    """
            a slow NLB,             0 i-1:32001; 69 failed; 0 i-1:32100,     deployed,    3
            members by address,     0 10.0.0.7:32001; 0 [fd00::7]:32100,     deployed,    2
            another group is gone,  78 i-1:32001; 78 failed; 78 i-1:32100,   deployed,    3
            AWS is down,            69 failed,                               rolled back, 4
            etcd is down,           69,                                      rolled back, 4
            no health,              75 i-1:32001= i-1:32100=,                rolled back, 4
            a stalled registration, 0 i-1:32001 i-1:32100=initial i-2:32100, rolled back, 4
            a repair,               69 i-1:32001=unused i-2:32001,           unverified,  2
            an unknown health,      0 i-1:32001=unknown,                     rolled back, 4
            no permission,          77 failed,                               unverified,  2
            """)
    void lbmanagerTakesThePlaceOfAnOlderCommand(String scene, String responses, String result, int polls)
            throws IOException {
        assertResult(deployWithOlderCommand(responses), result, polls);
    }

    @ParameterizedTest
    @CsvSource({
        "route53/us-east-1/Z1/example.com/multiple, '', deployed, 2",
        "alb/us-east-1/api/multiple, yes, deployed, 2",
        "alb/us-east-1/unmanaged/multiple, '', unverified, 2",
        "'alb/us-east-1/api/multiple,/lbManager/alb/us-east-1/api2/multiple/ip', '', rolled back, 4"
    })
    void lbmanagerMustShowEveryTargetWithNewMembers(String targets, String lacksPorts, String result, int polls)
            throws IOException {
        ToolRunner deployment = deployWithOlderCommand("69 i-1:32100 10.9.0.100:80")
                .env("LABEL", "rollcall.80.announce=" + targets)
                .env("NO_PORTS", lacksPorts);

        assertResult(deployment, result, polls);
    }

    /** Outside EC2, etcd-presence finds no metadata service, or gets lbmanager's instance ID but no address. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(
            textBlock =
                    """
            no metadata service,       69, '',        0 10.0.0.7:32001, 75
            the same with a good release, 69, '',     0 10.0.0.7:32100, 0
            a foreign metadata service, 77, '',       0 10.0.0.7:32001, 75
            no access to Docker,       78, '',        0 10.0.0.7:32001, 75
            other members,             10, '',        0 10.0.0.7:32001, 75
            no address,                10, --host-ip, 0 10.0.0.7:32001, 75
            no address in an outage,   10, --host-ip, 69 failed,        75
            a denied target without etcd, 11, '',     69,               0
            a repair without etcd,     10, '',        69,               0
            """)
    void lbmanagerIsAskedWheneverTheCommandCannotVerify(
            String scene, String code, String reason, String table, int exit) throws IOException {
        deployWithOlderCommand(table + "; " + table);

        ToolRunner.Run run = deploy(code, code.equals("11") ? code : "69")
                .env("REASON", reason)
                .run();

        assertThat(run.exit()).as("%s", run).isEqualTo(exit);
        assertThat(DeployInterruptionTest.containers(world))
                .hasSize(2)
                .containsEntry(exit == 0 ? "c100" : "c001", "healthy");
    }

    private static ToolRunner relabel(ToolRunner deployment, String label) {
        return deployment
                .env("OLD_LABEL", "rollcall.80.announce=\"alb/us-east-1/api/multiple\"")
                .env("LABEL", label);
    }

    @ParameterizedTest
    @CsvSource({
        "rollcall.80.announce=\"alb/us-east-1/apl/multiple\"",
        "rollcall.80.anounce=\"alb/us-east-1/api/multiple\"",
        "rollcall.80.announce=\"abl/us-east-1/api/multiple\"",
        "rollcall.80.announce=\"elb/us-east-1/api/multiple\"",
        "rollcall.80.announce: alb/us-east-1/api/multiple=\"\""
    })
    void aMistakeIsRolledBackWithoutWaiting(String label) throws IOException {
        ToolRunner deployment = relabel(deploy("", "14"), label).env("REASON", "the release has a mistake: ");

        assertThat(assertResult(deployment, "rolled back", 2))
                .contains("has a mistake", "still serve")
                .doesNotContain("5 m", "warning");
    }

    @ParameterizedTest
    @CsvSource({
        "rollcall.80.anounce=\"alb/us-east-1/api/multiple\", 0, rolled back, 2",
        "rollcall.80.announce=\"alb/us-east-1/apl/multiple\", 78, rolled back, 4",
        "rollcall.80.announce=\"alb/us-east-1/theirs/multiple/ip\", 78, unverified, 2",
        "rollcall.80.announce=\"alb/us-east-1/denied/multiple\", 77, unverified, 2",
        "rollcall.80.announce=\"elb/us-east-1/web/multiple\", 0, deployed, 2"
    })
    void lbmanagerAlsoKeepsTheOldReplicasAfterAMistake(String label, int code, String result, int polls)
            throws IOException {
        assertResult(relabel(deployWithOlderCommand(code + " i-1:32001"), label), result, polls);
    }

    @ParameterizedTest
    @CsvSource({
        "''",
        "rollcall.80.announce=\"\"",
        "rollcall.enable=\"true\"",
        "rollcall.80.announce=\"none\"",
        "rollcall.80.announce=\"0\"",
        "'#extensions=\"map[x-rollcall.announce:alb/us-east-1/api/multiple]\"'",
        "com.example.note=\"was in alb/us-east-1/api/multiple\"",
        "rollcall.80.announce=\"\\n\"",
        "'rollcall.80.announce=\",\"'",
        "rollcall.80.announce=\"# off for now\\n\"",
        "rollcall.80.announce=\"#alb/us-east-1/api/multiple\"",
        "rollcall.80.announce.old=\"alb/us-east-1/api/multiple\"",
        "_rollcall.80.announce=\"alb/us-east-1/api/multiple\"",
        "disabled.rollcall.80.announce=\"alb/us-east-1/api/multiple\""
    })
    void aReleaseWithoutALabelIsDeployedWithAWarning(String label) throws IOException {
        assertThat(assertResult(relabel(deploy("", "14"), label), "deployed", 1))
                .contains("warning: the new replicas have no");
    }

    @ParameterizedTest
    @CsvSource({"alb/us-east-1/apl/multiple, unverified, 2", "abl/us-east-1/x/multiple, deployed, 1"})
    void aTargetThatWasAlwaysWrongDoesNotBlockARemoval(String wrong, String result, int polls) throws IOException {
        ToolRunner deployment = deployWithOlderCommand("78 i-1:32001")
                .env("OLD_LABEL", "rollcall.80.announce=\"alb/us-east-1/api/multiple," + wrong + "\"")
                .env("LABEL", "rollcall.80.announce=\"" + wrong + "\"");

        assertResult(deployment, result, polls);
    }

    private ToolRunner adopt(String codes) throws IOException {
        return deploy("", codes).env("OLD_LABEL", "").env("IGNORES_MARKER", "yes");
    }

    @Test
    void aReplicaThatWasNeverAnnouncedNeedsNoMarker() throws IOException {
        assertResult(adopt("0"), "deployed", 1);
    }

    @ParameterizedTest
    @CsvSource({"10, 1", "11, 1", "13, 75", "14, 75"})
    void anUnconfirmedFirstLabelKeepsAllReplicasUntilTheUserDecides(String code, int exit) throws IOException {
        ToolRunner.Run run = adopt(code).run();

        assertThat(run.exit()).as("%s", run).isEqualTo(exit);
        assertThat(run.err()).contains("VERIFY_TRAFFIC=no").doesNotContain("still serve");
        assertThat(DeployInterruptionTest.containers(world).values()).hasSize(4).containsOnly("healthy");
        assertThat(adopt(code).env("VERIFY_TRAFFIC", "no").run().exit()).isZero();
        assertThat(DeployInterruptionTest.containers(world)).containsOnlyKeys("c102", "c103");
    }

    @Test
    void aRollbackSaysHowToRestoreARegistrationByHand() throws IOException {
        assertThat(adopt("0").env("NEW_STATE", "crashing").run().err())
                .contains("etcdctl put /lbManager/alb/us-east-1/api/multiple/INSTANCE_ID:3000")
                .doesNotContain("still serve");
    }

    @ParameterizedTest
    @CsvSource({"10, multiple, none of them in service", "14, single, restart"})
    void aRollbackDoesNotClaimTrafficThatTheOldReplicasLack(String code, String memberClass, String text)
            throws IOException {
        ToolRunner deployment =
                relabel(deploy("", code), "rollcall.announce=\"alb/us-east-1/api/" + memberClass + "\"");

        assertThat(deployment.env("NEW_STATE", "crashing").run().err())
                .contains(text)
                .doesNotContain("still serve");
    }

    @Test
    void aMistypedNameIsFoundWithoutTheCommand() throws IOException {
        ToolRunner deployment = relabel(deploy("", "127"), "rollcall.80.anounce=\"alb/us-east-1/api/multiple\"");

        assertThat(assertResult(deployment, "rolled back", 2)).contains("the label rollcall.80.anounce must");
    }

    @ParameterizedTest
    @CsvSource({
        "10, api does not exist, 1, 4",
        "'', api does not exist, 0, 2",
        "'', api-2 is out of service, 1, 4",
        "'', refused by AWS, 0, 2"
    })
    void aLiveReplicaWithoutAHealthCheckStaysIfAwsRejectsItsReplacement(
            String asLbmanager, String reason, int exit, int replicas) throws IOException {
        Files.writeString(world.resolve("c001"), "unchecked\n");
        Files.writeString(world.resolve("c002"), "unchecked\n");

        deployWithOlderCommand("78 failed");
        ToolRunner deployment = deploy(asLbmanager, "10").env("OLD_LABEL", "").env("REASON", reason);

        assertThat(deployment.run().exit()).isEqualTo(exit);
        assertThat(DeployInterruptionTest.containers(world)).hasSize(replicas);
    }

    /** The second run gets exit code 11, because some old replicas are now announced in the missing target too. */
    @Test
    void aMistypedFirstLabelIsAlsoRefusedInASecondRun() throws IOException {
        Files.writeString(world.resolve("c001"), "unchecked\n");
        Files.writeString(world.resolve("c002"), "unchecked\n");
        deployWithOlderCommand("78 failed");

        for (String code : List.of("10", "11")) {
            ToolRunner deployment = deploy(code, code).env("OLD_LABEL", "");
            ToolRunner.Run run = deployment.env("REASON", "api does not exist").run();

            assertThat(run.exit()).as("%s", run).isEqualTo(1);
            assertThat(run.err()).doesNotContain("put /lbManager/alb/us-east-1/api");
            assertThat(DeployInterruptionTest.containers(world)).containsKeys("c001", "c002");
        }
    }

    @ParameterizedTest
    @CsvSource({"'#alb/us-east-1/old/multiple,'", "'# '", "'#comment\\n'"})
    void aTargetAfterACommentIsStillVerified(String comment) throws IOException {
        String label = "rollcall.80.announce=\"" + comment + "alb/us-east-1/api/multiple\"";

        assertResult(deploy("", "14").env("LABEL", label), "rolled back", 4);
    }
}
