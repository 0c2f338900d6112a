package io.github.rollcall.install.boot;

import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import io.github.rollcall.install.GitHubStandIn;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** The reader's computer: a folder with {@code ./jbang}, and this machine's AWS CLI and curl, which reach only the stand-ins. */
record Workstation(Path folder, URI aws, URI s3, GitHubStandIn github) implements Guide.Machine {
    static Workstation create(Path folder, URI aws, URI s3, GitHubStandIn github) throws IOException {
        Files.createDirectories(folder);
        Programs.write(folder.resolve("jbang"), "#!/bin/sh\nexec '%s/jbang' \"$@\"\n".formatted(ToolRunner.root()));
        return new Workstation(folder, aws, s3, github);
    }

    /** Returns the folder of the commands that a test adds to the PATH. */
    Path bin() {
        return folder.resolve("bin");
    }

    Map<String, String> environment() {
        Map<String, String> variables = new HashMap<>(Map.of(
                "AWS_ENDPOINT_URL", aws.toString(),
                "AWS_ENDPOINT_URL_S3", s3.toString(),
                "AWS_ACCESS_KEY_ID", "AKIAROLLCALLTEST",
                "AWS_SECRET_ACCESS_KEY", "test",
                "AWS_DEFAULT_REGION", "us-east-1",
                "AWS_CONFIG_FILE", "/dev/null",
                "AWS_SHARED_CREDENTIALS_FILE", "/dev/null",
                "AWS_EC2_METADATA_DISABLED", "true",
                "AWS_PAGER", ""));
        variables.putAll(github.curlEnvironment());
        return variables;
    }

    @Override
    public Run run(String commands) {
        ToolRunner shell = ToolRunner.command("sh", "-c", commands).env("PATH", bin() + ":" + System.getenv("PATH"));
        for (Map.Entry<String, String> variable : environment().entrySet()) {
            shell = shell.env(variable.getKey(), variable.getValue());
        }
        Run run = shell.start(folder, "");
        run.exit(ToolRunner.LONG_PATIENCE);
        return run;
    }

    @Override
    public String logs() {
        return "";
    }
}
