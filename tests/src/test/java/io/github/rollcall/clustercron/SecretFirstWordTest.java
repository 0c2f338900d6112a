package io.github.rollcall.clustercron;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.InProcess.Run;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A first word that is meant for a shell can hold a password, which must be neither shown nor stored. */
class SecretFirstWordTest extends JobScene {
    private static final String SECRET = "hunter2";
    private static final String SLOT = "-v --job report --slot 438000h";

    private String[] withCommand(String options, String... command) {
        return Stream.concat(Stream.of(line(master, options, "")).takeWhile(w -> !w.equals("sh")), Stream.of(command))
                .toArray(String[]::new);
    }

    @Test
    void theRunFailsAndIsReportedWithoutThePassword() {
        InProcess job = tool().args(withCommand(SLOT + " -v --keep-output", "PGPASSWORD=a/" + SECRET, "no-such-dump"));

        Run run = job.run();

        assertThat(run.exit()).as("%s", run).isEqualTo(127);
        assertThat(run.err()).contains("cannot start 'no-such-dump': no such command");
        String name = onlyJob().get("job").getAsString();
        assertThat(state()).isEqualTo("failed");
        assertThat(job.run().exit()).as("the slot was released").isEqualTo(127);
        Run check = tool().args(withCommand(SLOT + " --check", "PGPASSWORD=a/" + SECRET, "no-such-dump"))
                .run();
        assertThat(check.exit()).isEqualTo(78);
        assertThat(check.out()).contains("'no-such-dump' does not exist");
        assertThat(control("history", name).out()).contains("cannot start 'no-such-dump'");
        List<Run> others = List.of(
                run,
                check,
                control("history", "--json", name),
                control("jobs", "--prometheus"),
                tool().args(withCommand(SLOT + " --explain", "PGPASSWORD=" + SECRET, "dump"))
                        .run(),
                tool().args(withCommand("-v", "PGPASSWORD=" + SECRET, "false")).run(),
                tool().args(withCommand("-v", "A=b", "PGPASSWORD=" + SECRET)).run(),
                tool().args(withCommand("-v", "dump -p " + SECRET)).run(),
                tool().args(withCommand("-v --job line --keep-output", "PGPASSWORD=" + SECRET + " dump"))
                        .run(),
                tool().args(withCommand("-v", "-p " + SECRET)).run(),
                tool().args(withCommand("--job named --no-overlap --keep-output", "dump -p " + SECRET))
                        .run());
        assertThat(others).allSatisfy(one -> assertThat(one.out() + one.err()).doesNotContain(SECRET));
        assertThat(etcd.all("/").toString()).contains(name, "named").doesNotContain(SECRET);
    }

    @Test
    void aWindowsLineEndingIsNoPartOfTheCommand() {
        assertThat(tool().args(withCommand(SLOT, "true\r")).run().exit()).isZero();
    }
}
