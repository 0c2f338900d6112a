package io.github.rollcall.clustercron;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.compatibility.Release;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRun;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A first word that is meant for a shell can hold a password, which must be neither shown nor stored. */
class SecretFirstWordTest extends JobScene {
    private static final String SECRET = "hunter2";
    private static final String SLOT = "-v --slot 438000h";

    private String[] withCommand(String options, String... command) {
        return Stream.concat(Stream.of(line(master, options, "")).takeWhile(w -> !w.equals("sh")), Stream.of(command))
                .toArray(String[]::new);
    }

    @Test
    void theRunFailsAndIsReportedWithoutThePassword() {
        InProcess job = tool().args(withCommand(SLOT + " -v --keep-output", "PGPASSWORD=a/" + SECRET, "dump"));

        Run run = job.run();

        assertThat(run.exit()).as("%s", run).isEqualTo(127);
        assertThat(run.err()).contains("cannot start 'PGPASSWORD': no such command", "env NAME=VALUE", "sh -c");
        String name = onlyJob().get("job").getAsString();
        assertThat(name).matches("PGPASSWORD-\\p{XDigit}+");
        assertThat(state()).isEqualTo("failed");
        assertThat(job.run().exit()).as("the slot was released").isEqualTo(127);
        Run check = tool().args(withCommand(SLOT + " --check", "PGPASSWORD=a/" + SECRET, "dump"))
                .run();
        assertThat(check.exit()).isEqualTo(78);
        assertThat(check.out()).contains("'PGPASSWORD' does not exist", "env NAME=VALUE");
        assertThat(control("history", name).out()).contains("cannot start 'PGPASSWORD'");
        List<Run> others = List.of(
                run,
                check,
                control("history", "--json", name),
                control("jobs", "--prometheus"),
                tool().args(withCommand(SLOT + " --explain", "PGPASSWORD=" + SECRET, "dump"))
                        .run(),
                tool().args(withCommand("-v", "dump -p " + SECRET)).run(),
                tool().args(withCommand("-v", "-p " + SECRET)).run(),
                tool().args(withCommand("--job named --no-overlap --keep-output", "dump -p " + SECRET))
                        .run());
        assertThat(others).allSatisfy(one -> assertThat(one.out() + one.err()).doesNotContain(SECRET));
        assertThat(etcd.all("/").toString()).contains(name, "named").doesNotContain(SECRET);
    }

    @Test
    void windowsLineEndingsAreNamedByTheRunAndTheCheck() {
        Run run = tool().args(withCommand(SLOT, "true\r")).run();
        Run check = tool().args(withCommand(SLOT + " --check", "true\r")).run();

        assertThat(run.exit()).as("%s", run).isEqualTo(127);
        assertThat(check.exit()).as("%s", check).isEqualTo(78);
        assertThat(List.of(run.err(), check.out())).allSatisfy(text -> assertThat(text)
                .contains("'true\\r'", "carriage return")
                .doesNotContain("white space"));
        assertThat(onlyJob().get("job").getAsString()).matches("true-\\p{XDigit}+");
    }

    @Test
    @Tag(Tier.LONG)
    void onlyALeakedNameDiffersFromVersion090AndItCanBeForgotten() throws IOException {
        ToolRunner earlier = Release.V0_9_0
                .tool("ClusterCron")
                .env("ETCDCTL_ENDPOINTS", etcd.url().toString());
        Path program = Files.createDirectory(folder.resolve("my app")).resolve("a=b c");
        Programs.write(program, "#!/bin/sh\n");
        String[] spaced = withCommand(SLOT, program.toString());
        assertThat(earlier.args(spaced).run().exit()).isZero();
        assertThat(tool().args(spaced).run().err()).contains("the slot is taken", "by=" + master + " started=2");

        String[] inShell = withCommand(SLOT, "A=b", "true");
        assertThat(tool().env("CLUSTERCRON_COMMAND", "A=b true")
                        .args(inShell)
                        .run()
                        .exit())
                .isZero();
        assertThat(earlier.env("CLUSTERCRON_COMMAND", "A=b true")
                        .args(inShell)
                        .run()
                        .err())
                .contains("the slot is taken");

        String[] leaking = withCommand(SLOT, "PGPASSWORD=" + SECRET, "dump");
        ToolRun old = earlier.args(leaking).run();
        assertThat(old.exit()).isEqualTo(127);
        String oldName = old.err().replaceFirst("(?s).*(PGPASSWORD=" + SECRET + "-\\p{XDigit}+).*", "$1");
        assertThat(control("pause", oldName).err()).isEmpty();
        Run now = tool().args(leaking).run();
        assertThat(now.exit()).isEqualTo(127);
        assertThat(now.err()).contains(oldName.replace("=" + SECRET, ""));
        assertThat(control("forget", oldName).exit()).isZero();
        assertThat(etcd.all("/").toString()).doesNotContain(SECRET);
    }
}
