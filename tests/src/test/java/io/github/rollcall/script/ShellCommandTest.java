package io.github.rollcall.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;

/** Runs scripts through {@code ./jbang}, with only the dependencies that {@code rollcall-all} brings. */
class ShellCommandTest {
    private static final String DEPS = "//DEPS io.github.rollcall:rollcall-parent:" + ToolRunner.version()
            + "@pom\n//DEPS io.github.rollcall:rollcall-all:" + ToolRunner.version() + "\n";

    private final Moto moto = Moto.shared();

    @TempDir
    private Path folder;

    @Test
    void theShellRunsTheManualsScript() throws IOException {
        ManualBlocks.save("// unhealthy.jsh", folder.resolve("unhealthy.jsh"));

        Run run = ToolRunner.tool("shell")
                .aws(moto.url())
                .args("unhealthy.jsh", "tg/" + moto.targetGroup(TargetTypeEnum.INSTANCE))
                .start(folder, "");

        assertThat(run.exit()).as("%s", run).isEqualTo(1);
        assertThat(run.err()).contains("has no members").hasLineCount(1);
        assertThat(run.out()).isEmpty();
    }

    @Test
    void aCommandActsInTheAccountAndRegionOfTheScript() throws IOException {
        Path config = Files.writeString(
                folder.resolve("config"),
                "[profile staging]\naws_access_key_id=AKIASTAGING\naws_secret_access_key=x\n");
        Files.writeString(folder.resolve("task.jsh"), "rc.run(\"env\")\n");

        Run run = ToolRunner.tool("shell")
                .aws(moto.url())
                .env("AWS_CONFIG_FILE", config.toString())
                .args("--profile", "staging", "--region", "eu-west-1", "task.jsh")
                .start(folder, "");

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.out().lines())
                .contains("AWS_PROFILE=staging", "AWS_REGION=eu-west-1")
                .noneMatch(line -> line.startsWith("AWS_ACCESS_KEY_ID="));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aJshFileHasTheEntryPointWithoutTheWordShell(boolean hasDependencies) throws IOException {
        String dependencies = hasDependencies ? DEPS : "";
        Path script = Files.writeString(
                folder.resolve("task.jsh"), dependencies + "System.out.println(rc)\nrc.run(\"sh\", \"-c\", args[0])\n");

        // The sed of macOS takes a -- after its script for the name of a file.
        Programs.write(
                folder.resolve("bin/sed"),
                "#!/bin/sh\nfor word; do [ \"$word\" != -- ] || echo 'sed: --' >&2; done\nexec /bin/sed \"$@\"\n");

        Run run = ToolRunner.tool(script.toString())
                .env("PATH", folder.resolve("bin") + ":" + System.getenv("PATH"))
                .args("exit 3")
                .run();

        assertThat(run.errWithBuilding()).doesNotContain("sed: ");
        assertThat(run.exit()).as("%s", run).isEqualTo(3);
        assertThat(run.out()).isEqualTo("Rollcall " + ToolRunner.version() + "\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"task.jsh", "task.java"})
    void aScriptOfAnotherVersionIsToldToRaiseIt(String name) throws IOException {
        Path script = Files.writeString(folder.resolve(name), DEPS.replace(ToolRunner.version(), "0.0.1"));

        Run run = ToolRunner.tool(script.toString()).run();

        assertThat(run.exit()).as("%s", run).isEqualTo(78);
        assertThat(run.errWithBuilding())
                .contains("requires Rollcall 0.0.1", "//DEPS lines to " + ToolRunner.version());
    }

    @Test
    void aJshFileThatFailsExitsWithTheErrorsCode() throws IOException {
        Path script = Files.writeString(
                folder.resolve("my task.jsh"),
                DEPS + "import io.github.rollcall.script.*\nRollcall.open().members(args[0])\nSystem.out.println(1)\n");

        Run run = ToolRunner.tool(script.toString())
                .aws(moto.url())
                .args("elb/missing")
                .run();

        assertThat(run.exit()).as("%s", run).isEqualTo(78);
        assertThat(run.err()).hasLineCount(1);
        assertThat(run.out()).isEmpty();
    }

    @Test
    void aJavaFileThatFailsExitsWithTheErrorsCode() throws IOException {
        Path script =
                Files.copy(ToolRunner.root().resolve("examples/library/script.java"), folder.resolve("patch.java"));

        Run run = ToolRunner.tool(script.toString())
                .aws(moto.url())
                .args("elb/missing")
                .run();

        assertThat(run.exit()).as("%s", run).isEqualTo(78);
        assertThat(run.err()).startsWith("rollcall: error: ").hasLineCount(1);
    }

    @Test
    void aJavaFileExitsAlthoughItClosesNothing() throws IOException {
        Path script = Files.writeString(folder.resolve("Forgetful.java"), DEPS + """
                        class Forgetful {
                            public static void main(String[] args) {
                                var rc = io.github.rollcall.script.Rollcall.open();
                                System.out.println(rc.keys() + " " + rc.members(args[0]) + " " + rc.differences());
                            }
                        }
                        """);
        try (EtcdServer etcd = EtcdServer.start()) {
            Run run = ToolRunner.tool(script.toString())
                    .aws(moto.url())
                    .env("ETCDCTL_ENDPOINTS", etcd.url().toString())
                    .args("elb/" + moto.classic())
                    .run();

            assertThat(run.exit()).as("%s", run).isZero();
            assertThat(run.out()).isEqualTo("[] [] []\n");
        }
    }
}
