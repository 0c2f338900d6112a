package io.github.rollcall.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The commands for a workstation pass the same arguments in zsh, the shell of macOS, as in sh. An interactive zsh does not split
 * variables into words, does not recognize comments, and refuses a pattern that matches no file.
 */
class PastedIntoZshTest {
    /** Stands in for every program that uses the network. It records its arguments, and prints a plausible response. */
    private static final String RECORDER = """
            #!/bin/sh
            echo "${0##*/}$(printf ' <%s>' "$@")" >> calls
            case $* in
              *Instances*InstanceId*) printf 'i-1\\ti-2\\ti-3\\n' ;;
              *TargetGroupArn*) echo arn:web ;;
              *describe-target-health*) echo 2 ;;
              *LaunchTemplateData*) echo existing | base64 ;;
              *elb-presence.yaml) echo ' url=https://example.com/v2 digest=2' ;;
              *' - s3:'*) cat > /dev/null ;;
            esac
            """;

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "README.md",
                "compose.md",
                "etcd-cluster.md",
                "fleet.md",
                "lifecycle.md",
                "nightly-job.md",
                "upgrade.md",
                "web-group.md"
            })
    void zshPassesTheSameArgumentsAsSh(String page) throws IOException {
        String zsh = Servers.program("zsh", "zsh");
        assumeTrue(
                ToolRunner.command("sh", "-c", "command -v \"$0\"", zsh).run().exit() == 0, "zsh is not installed");
        String commands = Page.named(page).blocks().stream()
                .filter(block -> !block.startsWith("#!"))
                .map(PastedIntoZshTest::withoutOutput)
                .filter(block -> block.lines().anyMatch(line -> line.matches("(aws| +ssh|jbang|\\./jbang) .*")))
                .collect(Collectors.joining());

        List<String> expected = calls(commands, "in-sh", "sh", "-s");

        assertThat(expected).isNotEmpty();
        assertThat(calls(commands, "in-zsh", zsh, "--no-rcs", "--interactive", "--no-monitor", "--no-zle", "-s"))
                .containsExactlyInAnyOrderElementsOf(expected);
    }

    private static String withoutOutput(String block) {
        return block.startsWith("$ ")
                ? block.replaceAll("(?m)^(?!\\$ ).*\\n", "").replaceAll("(?m)^\\$ ", "")
                : block;
    }

    /** Types the commands into a shell, in a folder with the files that the guides create, and returns the recorded calls. */
    private List<String> calls(String commands, String name, String... shell) throws IOException {
        Path home = folder.resolve(name);
        for (String program :
                List.of("bin/aws", "bin/curl", "bin/jbang", "bin/openssl", "bin/ssh", "jbang", "tests/run")) {
            Programs.write(inFolder(home.resolve(program)), RECORDER);
        }
        Programs.write(home.resolve("bin/sleep"), "#!/bin/sh\n");
        Programs.write(home.resolve("bin/seq"), "#!/bin/sh\necho 1; echo 2\n");
        for (String file :
                List.of("setup.sh", "user-data.yaml", "elb-presence.yaml", "site/cloud-init/elb-presence.yaml")) {
            Files.writeString(inFolder(home.resolve(file)), " url=https://example.com/v1 digest=1\n");
        }
        Files.writeString(home.resolve("SHA256SUMS"), "1  install-1.sh\n");
        Files.createFile(inFolder(home.resolve("mirror/install-1.sh")));

        Run run = ToolRunner.command(shell)
                .env("PATH", home.resolve("bin") + ":/usr/bin:/bin")
                .env("HOME", home.toString())
                .start(home, commands);

        assertThat(run.exit()).as("%s", run).isZero();
        return Files.readAllLines(home.resolve("calls"));
    }

    private static Path inFolder(Path file) throws IOException {
        return Files.createDirectories(file.getParent()).resolve(file.getFileName());
    }
}
