package io.github.rollcall.harness.aws;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.tool.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code tests/run --aws} and {@code --aws-fleet} against moto. The classes are already compiled, so Maven is replaced. */
@NullMarked
class AcceptanceCommandTest {
    private final AwsProxy aws = AwsProxy.before(Moto.shared());
    private ToolRunner command;

    @BeforeEach
    void replaceMaven(@TempDir Path checkout) throws IOException {
        Path tests = Files.createDirectories(checkout.resolve("tests/target")).getParent();
        for (String path : List.of(
                "lib",
                "scripts",
                "pom.xml",
                "tests/aws",
                "tests/modules",
                "tests/lint",
                "tests/console.sh",
                "tests/src",
                "tests/core.txt")) {
            Files.createSymbolicLink(checkout.resolve(path), ToolRunner.root().resolve(path));
        }
        Files.writeString(
                tests.resolve("target/aws.classpath"),
                System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")));
        Programs.write(checkout.resolve("mvn"), "#!/bin/sh\n");
        Path script = Programs.write(
                tests.resolve("run"), Files.readString(ToolRunner.root().resolve("tests/run")));
        command = ToolRunner.command(script.toString())
                .env("PATH", checkout + ":" + System.getenv("PATH"))
                .aws(aws.url());
    }

    @AfterEach
    void stopProxy() {
        aws.close();
    }

    @Test
    void withoutATerminalTheFleetNeedsAConfirmation() {
        ToolRunner.Run run = finish(command.args("--aws-fleet"), ExitCode.USAGE);

        assertThat(run.err()).contains("Account:  123456789012", "confirm with --yes");
        assertThat(aws.bodies(AwsProxy.ANY)).allMatch(body -> body.matches("Action=(Describe|Get).*"));
    }

    @Test
    @Tag(Tier.LONG)
    void missingCredentialsAreExplained() {
        ToolRunner.Run run = finish(
                command.args("--aws-fleet", "--yes")
                        .env("AWS_ACCESS_KEY_ID", null)
                        .env("AWS_SECRET_ACCESS_KEY", null)
                        .env("AWS_EC2_METADATA_DISABLED", "true"),
                ExitCode.REFUSED);

        assertThat(run.err()).containsPattern("error: .*credentials").doesNotContain("\tat ");
        assertThat(aws.calls(AwsProxy.ANY)).isZero();
    }

    /** Unlike AWS, moto reports a DNS change as complete immediately. */
    @Test
    @Tag(Tier.LONG)
    void theContractTestsEndWithTheirTable() {
        ToolRunner.Run run = finish(command.args("--aws", "-Dtest=AwsContractTest#aDnsChange*+autoScalingOmits*"), 1);

        assertThat(run.out().strip())
                .startsWith("### Rollcall's assumptions on a stand-in")
                .hasLineCount(6)
                .contains("IsPendingAtFirst` | differs |", "UnknownInstancesAndGroups` | holds |");
    }

    @Test
    @Tag(Tier.LONG)
    void aSkippedContractTestIsNotMeasuredAndDoesNotFailTheRun() {
        aws.refuse("GetFederationToken", AwsProxy.ALWAYS);

        ToolRunner.Run run = finish(command.args("--aws", "-Dtest=!Aws*,!S3ContractTest"), 0);

        assertThat(run.out().lines())
                .filteredOn(line -> line.startsWith("| `"))
                .hasSize(4)
                .allMatch(line -> line.contains("| not measured |") && line.contains("-Drollcall.aws.role"));
    }

    private static ToolRunner.Run finish(ToolRunner command, int exitCode) {
        ToolRunner.Run run = command.start();
        assertThat(run.exit(ToolRunner.LONG_PATIENCE)).as("%s", run).isEqualTo(exitCode);
        return run;
    }
}
