package io.github.rollcall.aws;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.Bundles;
import io.github.rollcall.harness.SignInServices;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.tests.Packed;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Signs in with real processes: the AWS CLI on the PATH as the control, and each way of starting a tool. */
class SignInProcessTest extends SignInScene {
    private static final String[] ELECTION = {
        "--instance-id", "i-1", "--aws-retries", "0", "--aws-timeout", "60s", "elb", "web"
    };

    private static void assumeCli(boolean signsIn) {
        assumeTrue(hasCli(signsIn), "the AWS CLI is missing or too old");
    }

    private ToolRunner cli() {
        return here(ToolRunner.command("aws"));
    }

    private String keyOfCli(ToolRunner cli) {
        ToolRunner.Run run = cli.args("elb", "describe-load-balancers").run();
        assertThat(run.exit()).as("%s", run).isZero();
        return lastKey();
    }

    @ParameterizedTest
    @CsvSource({"session, /token, false", "console, /v1/token, true"})
    void theCliAndAToolRefreshOneTokenInTurn(String profile, String path, boolean needsVersion2) throws IOException {
        assumeCli(needsVersion2);
        services.issueFor(Duration.ofMinutes(4));
        signIn(profile, EXPIRED);

        String key = keyOf(as(profile));
        assertThat(keyOfCli(cli().env("AWS_PROFILE", profile))).isEqualTo(key);
        assertThat(keyOf(as(profile))).isEqualTo(key);
        assertThat(services.paths()).filteredOn(path::equals).hasSizeGreaterThanOrEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource({"session, sso login, ASIA111Admin", "console, login, ASIACONSOLE"})
    void aToolRefreshesWhatTheRealLoginHasWritten(String profile, String command, String key) throws IOException {
        assumeCli(true);
        services.issueFor(Duration.ofSeconds(1));
        ToolRunner.Run login = cli().env("BROWSER", browser())
                .args(command.split(" ", -1))
                .args("--profile", profile, "--region", "us-east-1")
                .run();
        assertThat(login.exit()).as("%s", login).isZero();
        services.issueFor(VALID);

        assertThat(keyOf(as(profile))).isEqualTo(key);
        assertThat(keyOfCli(cli().env("AWS_PROFILE", profile))).isEqualTo(key);
    }

    @ParameterizedTest
    @CsvSource({
        "both, false, AKIAVARIABLE",
        "both, true, ASIA111Admin",
        "process, true, AKIAPROCESS",
        "keys, true, AKIAFILE"
    })
    void sourcesRankAsInTheCli(String profile, boolean isOption, String key) throws IOException {
        assumeCli(false);
        String process = "credential_process = cat " + write("keys", document("AKIAPROCESS")) + "|";
        write(
                ".aws/config",
                config + "[profile both]|sso_session = corp|" + SSO + process + "[profile process]|sso_session = corp|"
                        + process + "[profile keys]|login_session = " + SignInServices.LOGIN_SESSION);
        write(".aws/credentials", "[both]|" + keys("AKIAFILE") + "[keys]|" + keys("AKIAFILE"));
        signIn("session", VALID);
        String[] option = isOption ? new String[] {"--profile", profile} : new String[0];
        String variable = isOption ? "legacy" : profile;

        assertThat(keyOf(as(variable)
                        .env("AWS_ACCESS_KEY_ID", "AKIAVARIABLE")
                        .env("AWS_SECRET_ACCESS_KEY", SECRET)
                        .args(option)))
                .isEqualTo(key);
        assertThat(keyOfCli(cli().env("AWS_PROFILE", variable)
                        .env("AWS_ACCESS_KEY_ID", "AKIAVARIABLE")
                        .env("AWS_SECRET_ACCESS_KEY", SECRET)
                        .args(option)))
                .isEqualTo(key);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anInstalledCommandAndABundleRefreshBothSignIns(boolean isBundle, @TempDir Path unpacked) throws IOException {
        ToolRunner tool = here(
                isBundle
                        ? Bundles.command(
                                "clustercron", Bundles.unpack("clustercron", Packed.bundles("clustercron"), unpacked))
                        : ToolRunner.installed("clustercron"));
        for (String profile : new String[] {"session", "console"}) {
            signIn(profile, EXPIRED);
            faults.add(new Fault(400, "LoadBalancerNotFound"));
            ToolRunner.Run run = tool.args("--profile", profile).args(ELECTION).run();
            assertThat(run.exit()).as("%s", run).isEqualTo(78);
        }
        assertThat(calls).map(Call::key).containsExactly(ROLE_KEY, SignInServices.CONSOLE_KEY);
    }

    private ToolRunner java(Predicate<String> hasJar) {
        String jars = ToolRunner.classPath("ClusterCron").stream()
                .filter(jar -> hasJar.test(String.valueOf(jar.getFileName())))
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator));
        String java = System.getProperty("java.home") + "/bin/java";
        return here(ToolRunner.command(java, "-XX:TieredStopAtLevel=1", "-verbose:class", "-cp", jars, "ClusterCron"));
    }

    @Test
    void otherCredentialsLoadNoClassOfTheModules() throws IOException {
        write(".aws/credentials", "[default]|" + keys("AKIAFILE"));
        faults.add(new Fault(400, "LoadBalancerNotFound"));

        String loaded = java(jar -> true).args(ELECTION).run().out();

        assertThat(lastKey()).isEqualTo("AKIAFILE");
        assertThat(loaded.lines())
                .anyMatch(line -> line.contains(".services.elasticloadbalancing."))
                .noneMatch(line -> line.matches(".*\\.services\\.(sso|ssooidc|signin)\\..*"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"chained", "console"})
    void aProgramWithoutTheModulesGetsARemedy(String profile) throws IOException {
        signIn(profile, EXPIRED);

        ToolRunner.Run run = java(jar -> !jar.matches("(sso|ssooidc|signin)-.*"))
                .env("AWS_PROFILE", profile)
                .args(ELECTION)
                .run();

        assertThat(run.exit()).as(run.err()).isEqualTo(77);
        assertThat(run.err())
                .contains("//DEPS io.github.rollcall:rollcall-aws:", "export-credentials --profile " + profile + " ");
        assertThat(calls).isEmpty();
    }
}
