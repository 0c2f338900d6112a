package io.github.rollcall.aws;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.SignInServices;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** A workstation with a profile for each way of signing in. Any other identity, such as the instance role, would also work. */
abstract class SignInScene extends AwsScene {
    static final Duration VALID = Duration.ofHours(1);
    static final Duration EXPIRED = Duration.ofMinutes(-1);
    static final String SSO = "sso_account_id = 111|sso_role_name = Admin|";
    static final String PORTAL = "sso_start_url = " + SignInServices.START_URL + "|sso_region = eu-north-1|";
    static final String ROLE_KEY = "ASIA111Admin";

    SignInServices services;
    String config;

    @BeforeEach
    void configure() throws IOException {
        services = new SignInServices();
        config = "[sso-session corp]|" + PORTAL
                + "[profile session]|sso_session = corp|" + SSO
                + "[profile legacy]|" + PORTAL + SSO
                + "[profile console]|login_session = " + SignInServices.LOGIN_SESSION + "|"
                + "[profile chained]|role_arn = arn:aws:iam::123456789012:role/deploy|source_profile = session|";
        write(".aws/config", config);
    }

    @AfterEach
    void stopServices() {
        services.close();
    }

    /** Writes the token of a profile. */
    Path signIn(String profile, Duration validFor) throws IOException {
        return profile.equals("console")
                ? services.login(home.resolve(".aws/login/cache"), validFor)
                : services.ssoLogin(home, profile.equals("legacy") ? SignInServices.START_URL : "corp", validFor);
    }

    /** Returns true if the AWS CLI on the PATH can use the stand-in. From version 2.32 on, it has both commands for signing in. */
    static boolean hasCli(boolean signsIn) {
        String wanted = signsIn ? "2\\.(3[2-9]|[4-9]\\d)" : "(1\\.(29|[3-9]\\d)|2\\.(1[3-9]|[2-9]\\d))";
        return ToolRunner.command("sh", "-c", "aws --version").run().out().matches("(?s)aws-cli/" + wanted + "\\..*");
    }

    /** Returns a command that completes a sign-in at the stand-in. */
    String browser() throws IOException {
        return Programs.write(home.resolve("browser"), "#!/bin/sh\n/usr/bin/curl -sSL -o /dev/null \"$1\" &\n")
                .toString();
    }

    InProcess as(String profile) {
        InProcess probe = probe("-vv").env("AWS_PROFILE", profile).env("AWS_REGION", "us-east-1");
        for (Map.Entry<String, String> variable : services.variables().entrySet()) {
            probe = probe.env(variable.getKey(), variable.getValue());
        }
        return probe;
    }

    ToolRunner here(ToolRunner command) {
        ToolRunner runner = command.aws(URI.create(url()))
                .env("HOME", home.toString())
                .env("AWS_DEFAULT_REGION", "us-east-1")
                .env("AWS_ACCESS_KEY_ID", null)
                .env("AWS_SECRET_ACCESS_KEY", null)
                .env("AWS_CONFIG_FILE", null)
                .env("AWS_SHARED_CREDENTIALS_FILE", null);
        for (Map.Entry<String, String> variable : services.variables().entrySet()) {
            runner = runner.env(variable.getKey(), variable.getValue());
        }
        return runner;
    }

    /** Runs the probe, and returns the key with which it called the load balancer. */
    String keyOf(InProcess probe) {
        InProcess.Run run = probe.run();
        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.err()).doesNotContain(SignInServices.SECRET);
        return lastKey();
    }

    String lastKey() {
        return calls.get(calls.size() - 1).key();
    }
}
