package io.github.rollcall.lbmanager;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code purge} from an interactive shell on a real pseudo-terminal. */
class PurgeOnATerminalTest {
    /** Types one line into bash, answers a question with its first argument, and prints what the terminal has shown. */
    private static final String TERMINAL = """
            import os, pty, re, sys
            pid, terminal = pty.fork()
            if pid == 0:
                os.execvp('bash', ['bash', '--norc', '--noediting'])
            os.write(terminal, (sys.argv[2] + '; echo exit=$?; exit\\n').encode())
            shown = b''
            while not re.search(rb'exit=\\d+\\s', shown):
                shown += os.read(terminal, 4096)
                if shown.endswith(b'[y/N] '):
                    os.write(terminal, (sys.argv[1] + '\\n').encode())
            print(shown.decode())
            """;

    private static final String QUESTION = "Delete all keys below /lbManager? [y/N]";

    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource({
        "purge, n, true, 75",
        "timeout --foreground 600 purge, y, true, 0",
        "bash cleanup.sh, n, false, 0",
        "bash -m cleanup.sh, n, false, 0"
    })
    void onlyATypedCommandAsks(String line, String answer, boolean asks, int exit) throws IOException {
        // Like an installed command, this launcher replaces itself with the JVM.
        String java = Stream.of(ToolRunner.withoutJbang("LbManager").words())
                .map(word -> "'" + word + "'")
                .collect(Collectors.joining(" "));
        Programs.write(folder.resolve("purge"), "#!/bin/sh\nexec " + java + " purge\n");
        Files.writeString(folder.resolve("cleanup.sh"), "purge\nexit $?\n");
        try (EtcdServer etcd = EtcdServer.start()) {
            etcd.put("/lbManager/elb/us-east-1/web/multiple/i-1", "");

            ToolRunner.Run run = ToolRunner.command("python3", "-c", TERMINAL, answer, "PATH=.:$PATH; " + line)
                    .env("ETCDCTL_ENDPOINTS", etcd.url().toString())
                    // Without its start-up files, bash would cut the user's history to 500 lines.
                    .env("HISTFILE", "")
                    .start(folder, "");

            assertThat(run.exit()).as("%s", run).isZero();
            assertThat(run.out()).contains("exit=" + exit);
            assertThat(run.out().contains(QUESTION)).as(run.out()).isEqualTo(asks);
            assertThat(etcd.all("/lbManager/")).hasSize(exit == 0 ? 0 : 1);
        }
    }
}
