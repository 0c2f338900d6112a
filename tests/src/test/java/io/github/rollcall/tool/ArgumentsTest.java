package io.github.rollcall.tool;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.InProcess.Run;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Go-style flags, carriage returns, and unknown options whose value may be a secret. */
class ArgumentsTest {
    private static final List<String> TOOLS =
            List.of("lbmanager", "elb-presence", "clustercron", "etcd-presence", "etcd-aws-cluster", "rollcall");

    @Command(name = "echo")
    static final class Echo extends Tool {
        @Option(names = "--prefix")
        String prefix = "";

        @Option(names = "-n")
        String number = "";

        @Option(names = "--name")
        String name = "";

        @Parameters(index = "0")
        String kind;

        @Parameters(index = "1..*", paramLabel = COMMAND)
        List<String> command = new ArrayList<>();

        @Mixin
        EtcdOptions etcd;

        @Override
        public Integer call() {
            System.out.print(prefix + "|" + number + name + "|" + kind + "|" + command + "|"
                    + etcd.endpoints().get(0).getHost() + environment().getOrDefault("X", ""));
            return ExitCode.OK;
        }
    }

    private static String echo(String commandLine) {
        Run run = InProcess.of(Echo::new).args(commandLine.split(" ")).run();
        assertThat(run.exit()).as("%s", run).isZero();
        return run.out();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "-prefix web -etcd-host http://e:4001 elb; web||elb|[]|e",
                "-prefix=a=b -etcd-host=e:4001 elb; a=b||elb|[]|e",
                "--prefix -prefixed elb; -prefixed||elb|[]|127.0.0.1",
                "-vv -name elb; |ame|elb|[]|127.0.0.1",
                "elb job -prefix x; ||elb|[job, -prefix, x]|127.0.0.1",
                "-- elb -prefix; ||elb|[-prefix]|127.0.0.1"
            })
    void aLongOptionMayHaveOneDash(String commandLine, String parsed) {
        assertThat(echo(commandLine)).isEqualTo(parsed);
    }

    @Test
    void aCarriageReturnIsDroppedExceptInTheCommand() {
        assertThat(echo("--prefix web\r -q\r elb\r")).isEqualTo("web||elb|[]|127.0.0.1");
        assertThat(echo("elb \r")).isEqualTo("||elb|[]|127.0.0.1");
        assertThat(echo("elb job a\r")).isEqualTo("||elb|[job, a\r]|127.0.0.1");
        assertThat(InProcess.of(Echo::new).args("elb").env("X", "x\r").run().out())
                .endsWith("x");
    }

    @ParameterizedTest
    @CsvSource({
        "lbmanager -config-path /mine -etcd-host http://127.0.0.1:9 announce --dry-run elb/us-east-1/a/single/i-12345678",
        "lbmanager announce -config-path=/mine -dry-run elb/us-east-1/a/single/i-12345678"
    })
    void lbmanagerTakesTheOriginalsFlags(String commandLine) {
        List<String> words = List.of(commandLine.split(" "));
        Run run = InProcess.script(words.get(0))
                .args(words.subList(1, words.size()).toArray(String[]::new))
                .run();

        assertThat(run.out()).as("%s", run).contains("/mine/elb/us-east-1/a/single/i-12345678");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--login hunter2",
                "--login=hunter2",
                "-login hunter2",
                "-login=hunter2",
                "-phunter2",
                "-p hunter2",
                "-vphunter2",
                "--login:hunter2",
                "--login\thunter2",
                "--loginHunter2",
                "--login -Xhunter2",
                "--login --hunter2",
                "--login -- hunter2",
                "-v --login a hunter2",
                "-slogin=hunter2"
            })
    void theValueOfAnUnknownOptionIsNeverShown(String words) {
        for (String tool : TOOLS) {
            Run run = InProcess.script(tool).args(words.split(" ")).args("-vv").run();

            assertThat(run.exit()).as("%s", run).isEqualTo(ExitCode.USAGE);
            assertThat(run.out() + run.err()).contains("Unknown option: '-").doesNotContainIgnoringCase("unter2");
        }
    }

    @Test
    void aMissingValueDoesNotShowTheNextOptionsValue() {
        Run run = InProcess.of(Echo::new)
                .args("--prefix", "--name=hunter2", "elb")
                .run();

        assertThat(run.err()).contains("--prefix needs a value").doesNotContain("hunter2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-aws-secret-key", "-aws-access-key", "--aws-secret-key", "--secret-key", "--access-key"})
    void theOriginalsKeyFlagsNameTheVariables(String flag) {
        for (String tool : TOOLS) {
            Stream.of(flag + " hunter2", flag + "=hunter2").forEach(words -> {
                Run run = InProcess.script(tool).args(words.split(" ")).run();

                assertThat(run.exit()).as("%s", run).isEqualTo(ExitCode.USAGE);
                assertThat(run.err())
                        .contains("'" + flag + "' is not supported", "AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY")
                        .doesNotContain("hunter2");
            });
        }
    }
}
