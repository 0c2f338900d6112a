package io.github.rollcall.check.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how {@code --check-unit} derives its command from a unit. {@code CheckUnitBootTest} runs it under systemd. */
class UnitCommandTest {
    private static LoadedUnit unit(String service) {
        return ExampleUnits.of("app@web-1.service", service);
    }

    private static List<List<String>> checks(LoadedUnit unit, String tool) {
        return unit.commands("ExecStart").stream()
                .flatMap(command -> UnitCommand.withCheck(unit.name(), command, tool).stream())
                .toList();
    }

    @Test
    void everyExampleUnitHasOneCheck() throws IOException {
        try (Stream<Path> files = Files.list(ToolRunner.root().resolve("examples/systemd"))) {
            for (Path file :
                    files.filter(path -> path.toString().endsWith(".service")).toList()) {
                LoadedUnit unit =
                        ExampleUnits.shipped(file.getFileName().toString().replace("@", "@app"), "");
                assertThat(Stream.of("elb-presence", "lbmanager", "etcd-presence", "etcd-aws-cluster", "clustercron")
                                .flatMap(tool -> checks(unit, tool).stream()))
                        .as("%s", file)
                        .singleElement()
                        .asString()
                        .contains("--check")
                        .doesNotContain("exec etcd");
            }
        }
    }

    @Test
    void theArgumentsStayUnchanged() {
        assertThat(checks(unit("ExecStart=-/opt/tool '100% a' $OPTIONS ; -- server"), "tool"))
                .containsExactly(List.of("/opt/tool", "--check", "--json", "100% a", "$OPTIONS", ";", "--", "server"));
    }

    @Test
    void aQuotedPathInAScriptIsTheTool() {
        assertThat(checks(unit("ExecStart=/bin/sh -c 'exec \"/my tools/tool\" -v'"), "tool")
                        .get(0)
                        .get(2))
                .endsWith("exec \"/my tools/tool\" --check --json -v >&3");
    }

    @Test
    void aScriptEndsWithTheTool() {
        assertThat(checks(
                                unit(
                                        "ExecStart=/bin/sh -c 'A=\"x; y\"; type b && /bin/tool \"c && d\" $$E && exec b; reboot'"),
                                "tool")
                        .get(0)
                        .get(2))
                .isEqualTo("exec 3>&1 >&2; A=\"x; y\"; type b && exec /bin/tool --check --json \"c && d\" $$E >&3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"x", "\"x\"", " B=x", "B="})
    void aLongAssignmentIsJudgedLikeAShortOne(String part) {
        String assignment = "A=" + part.repeat(20_000);

        assertThat(checks(unit("ExecStart=/bin/sh -c '" + assignment + "; /bin/tool'"), "tool"))
                .hasSize(1);
        assertThatThrownBy(() -> checks(unit("ExecStart=/bin/sh -c '" + assignment + " other; /bin/tool'"), "tool"))
                .hasMessageContaining("does not support");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/bin/sh -c 'rm -r /data; /bin/tool'",
                "/bin/sh -c 'A=$(reboot); /bin/tool'",
                "/bin/sh -c '/bin/tool > /etc/file'",
                "/bin/sh -c 'A=1 reboot; /bin/tool'",
                "/bin/sh -c 'test a || { reboot; }; /bin/tool'",
                "+/bin/tool"
            })
    void aCommandThatCouldHaveAnEffectOrAnotherMeaningIsRefused(String command) {
        assertThatThrownBy(() -> checks(unit("ExecStart=" + command), "tool")).hasMessageContaining("does not support");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/bin/other tool",
                "/bin/sh -c 'echo /bin/tool'",
                "/bin/my-tool",
                "/bin/sh -c 'echo \"; /bin/tool'"
            })
    void anotherProgramIsNeverRun(String command) {
        assertThat(checks(unit("ExecStart=" + command), "tool")).isEmpty();
    }

    @Test
    void theCopyHasTheSandboxButNoCommandsAndNoSharedRuntimeFolder() {
        LoadedUnit unit = ExampleUnits.with(
                unit("ExecStopPost=/bin/deregister\nEnvironment=A=%i \"B=c d\"\nEnvironmentFile=-/etc/default/app"),
                Map.of(
                        "Type", "notify",
                        "Restart", "always",
                        "RuntimeDirectory", List.of("app"),
                        "DynamicUser", true,
                        "PrivateNetwork", false,
                        "User", "app",
                        "Group", "",
                        "ProtectSystem", "strict"));

        assertThat(new UnitCopy(unit, "copy").run(List.of("tool")))
                .endsWith(
                        "--description=Check of app@web-1.service",
                        "--property=DynamicUser=yes",
                        "--property=User=app",
                        "--property=ProtectSystem=strict",
                        "--property=EnvironmentFile=-/etc/default/app",
                        "--property=TemporaryFileSystem=\"/run/app:mode=1777\"",
                        "--setenv=RUNTIME_DIRECTORY=/run/app",
                        "--setenv=A=web-1",
                        "--setenv=B=c d",
                        "--setenv=ROLLCALL_CHECKED_UNIT=NOT_SERVING",
                        "--",
                        "tool");
    }

    @ParameterizedTest
    @CsvSource({
        "ElbPresence, --check-unit=a --elb=web, --elb",
        "ClusterCron, --check-unit=a asg self true, all arguments",
        "LbManager, announce --check-unit=a@, template",
        "LbManager, --check-unit=a*, name of a service",
        "EtcdAwsCluster, --check-unit=a --leave, --leave",
        "EtcdPresence, --check-unit=, name of a service",
        "LbManager, purge --check-unit=a, --check-unit"
    })
    void aMistakeIsAUsageError(String tool, String arguments, String named) {
        InProcess.Run run = InProcess.script(tool).args(arguments.split(" ")).run();

        assertThat(run.exit()).as("%s", run).isEqualTo(64);
        assertThat(run.err()).contains(named);
    }
}
