package io.github.rollcall.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Programs;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What cannot be tried by running a tool: signals where no process can be started that would send them, for example. */
class ChildProcessTest {
    private final ChildProcess command = ChildProcess.startGroup(List.of("sh", "-c", "sleep 300 & wait"), false);

    @AfterEach
    void end() {
        command.kill();
    }

    @Test
    void anAssignmentAsTheFirstWordIsNotShownInFull() {
        assertThatThrownBy(() -> ChildProcess.start(List.of("PGPASSWORD=example", "server")))
                .hasMessageContaining("PGPASSWORD")
                .hasMessageNotContaining("example");
    }

    @Test
    void aCarriageReturnAfterTheProgramIsNamed() {
        assertThatThrownBy(() -> ChildProcess.start(List.of("true\r")))
                .hasMessageContainingAll("'true\\r'", "carriage return")
                .hasMessageNotContaining("white space");
        assertThatThrownBy(() -> ChildProcess.start(List.of("PGPASSWORD=example\r")))
                .hasMessageNotContaining("example");
    }

    @Test
    void pollingForTheExitStartsOneThread() throws InterruptedException {
        ThreadGroup group = new ThreadGroup("polling");
        Thread poller = new Thread(group, () -> {
            for (int poll = 0; poll < 20; poll++) {
                command.ended().isDone();
            }
        });
        poller.start();
        poller.join();

        assertThat(group.activeCount()).isEqualTo(1);
    }

    @Test
    void aCallerThatStopsWaitingDoesNotAffectOtherCallers() {
        CompletableFuture<Integer> earlier = command.ended();
        command.ended().cancel(true);

        command.kill();

        assertThat(earlier.join()).isEqualTo(137);
        assertThat(command.ended().join()).isEqualTo(137);
    }

    @Test
    void signalThatCannotBePassedOnEndsNothing() {
        String log = InProcess.logOf(
                () -> assertThat(command.sendByJdk("USR1", "no helper")).isFalse());

        assertThat(log).contains("SIGUSR1 could not be passed on", "no helper");
        assertThat(command.endsWithin(Duration.ofMillis(200))).isFalse();
    }

    @Test
    void termEndsTheCommandAlsoWhereNoProcessCanBeStarted() {
        assertThat(command.sendByJdk("TERM", "no helper")).isTrue();

        assertThat(command.ended().join()).isEqualTo(143);
    }

    @Test
    void whatTheSystemDoesNotExecuteIsTheShells126(@TempDir Path folder) throws IOException {
        Path script = Programs.write(folder.resolve("job"), "#!/etc/passwd\n");

        assertThatThrownBy(() -> ChildProcess.start(List.of(script.toString())))
                .isInstanceOfSatisfying(
                        RollcallException.class, f -> assertThat(f.exit()).isEqualTo(126));
    }
}
