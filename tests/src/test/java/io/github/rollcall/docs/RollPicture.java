package io.github.rollcall.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.StrictAws;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Writes {@code docs/roll.svg}, which shows a terminal in the middle of a real roll. AWS and SSH are simulated.
 * It is not part of the suite. Run it after a change to the roll's output: {@code tests/run -Dtest=RollPicture}.
 */
class RollPicture {
    private static final int COLUMNS = 132;
    private static final int HOSTS = 12;
    private static final String COMMAND = "rollcall roll tg/web --parallel 25% --drain 30s \\\n"
            + "    --ready 'ssh {ip} curl -fsSo /dev/null localhost' -- ssh {ip} sudo ./deploy";

    /** The deployments have different durations, so that the turns are at different steps. */
    private static final String SSH = """
            #!/bin/sh
            [ "$2" = sudo ] || exit 0
            echo "$1" >>started
            sleep $((${1##*.} % 3 * 16 + 4))
            echo 'release 2.1 is running'
            """;

    @Test
    void draw(@TempDir Path folder) throws IOException, InterruptedException {
        String tool =
                String.join("' '", ToolRunner.withoutJbang("RollcallCommand").words());
        Programs.write(folder.resolve("rollcall"), "#!/bin/sh\nexec '" + tool + "' \"$@\"\n");
        Programs.write(folder.resolve("ssh"), SSH);
        Path started = Files.createFile(folder.resolve("started"));
        try (StrictAws aws = fleet();
                Run roll = ToolRunner.command("script", "--quiet", "--flush", "--return", "--command")
                        .args("stty cols " + COLUMNS + " rows 50; cd " + folder + "; " + COMMAND, "/dev/null")
                        .aws(aws.url())
                        .env("PATH", folder + ":" + System.getenv("PATH"))
                        .env("SHELL", "/bin/sh")
                        .env("TERM", "xterm")
                        .startWithOpenInput()) {
            await().atMost(ToolRunner.LONG_PATIENCE)
                    .failFast(() -> assertThat(roll.isAlive()).as("%s", roll).isTrue())
                    .until(() -> Files.readAllLines(started).size() >= 5);
            // The display follows the start of the command.
            Thread.sleep(Duration.ofSeconds(2));
            TerminalScreen screen = new TerminalScreen(COLUMNS)
                    .print("$ " + COMMAND.replace("\n", "\r\n") + "\r\n")
                    .print(roll.out());

            System.out.println(screen.text());
            Files.writeString(ToolRunner.root().resolve("docs/roll.svg"), screen.svg(2));
        }
    }

    private static StrictAws fleet() {
        StrictAws aws = StrictAws.inRealTime();
        Balancer web = aws.targetGroup("web");
        Random random = new Random(1);
        for (int number = 1; number <= HOSTS; number++) {
            String id = "i-0%016x".formatted(random.nextLong());
            aws.instance(id).addresses("10.0.1." + (10 + number)).tag(Map.of("Name", "web-" + number));
            web.with(id);
        }
        return aws;
    }
}
