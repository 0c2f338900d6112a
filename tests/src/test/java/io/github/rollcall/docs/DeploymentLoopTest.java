package io.github.rollcall.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the web guide's deployment loop against stand-ins. {@code WebGroupGuideTest} runs it on hosts that serve requests. */
@Tag("elb-presence")
class DeploymentLoopTest {
    /** Prints the number of healthy targets for the next host, or fails. */
    private static final String AWS = """
            #!/bin/sh
            [ "$2" = describe-target-health ] || exec echo arn:web
            echo >> reads
            echo "$HEALTHY" | cut -d ' ' -f "$(wc -l < reads)" | grep -v error
            """;

    private static final String SSH = "#!/bin/sh\nHOST=$1 exec bash -c \"$2\"\n";

    /** Prints the host and the step instead of running a command. */
    private static final String SUDO = """
            #!/bin/sh
            case $* in
              'systemctl disable --now elb-presence@nginx') step=out ;;
              'timeout 600 systemctl enable --now elb-presence@nginx') step=in ;;
              'systemctl restart nginx') step=restart ;;
              *) step=$* ;;
            esac
            printf '%s ' "$HOST:$step"
            [ "$HOST:$step" != "$FAILING" ]
            """;

    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource(textBlock = """
            # healthy, failing step, output
            2 2,     none,      a:out a:copy a:restart a:in b:out b:copy b:restart b:in
            2 2,     a:out,     a:out stopped: check a
            2 2,     a:copy,    a:out a:copy stopped: check a
            2 2,     a:restart, a:out a:copy a:restart stopped: check a
            2 2,     a:in,      a:out a:copy a:restart a:in stopped: check a
            1 2,     none,      stopped: fewer than two healthy targets
            error 2, none,      stopped: fewer than two healthy targets
            2 1,     none,      a:out a:copy a:restart a:in stopped: fewer than two healthy targets
            """)
    void theLoopStopsAtTheFirstFailure(String healthy, String failing, String output) throws IOException {
        Programs.write(folder.resolve("aws"), AWS);
        Programs.write(folder.resolve("ssh"), SSH);
        Programs.write(folder.resolve("sudo"), SUDO);
        String loop = Page.named("web-group.md").blocks().stream()
                .filter(block -> block.contains("for host in HOSTS"))
                .findFirst()
                .orElseThrow()
                .replace("HOSTS", "a b")
                .replace("COMMANDS", "sudo copy | cat && sudo systemctl restart nginx");

        Run run = ToolRunner.command("sh", "-c", loop)
                .env("PATH", folder + ":/usr/bin:/bin")
                .env("HEALTHY", healthy)
                .env("FAILING", failing)
                .start(folder, "");

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.out().strip()).isEqualTo(output);
    }
}
