package io.github.rollcall.install.boot;

import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** The reader's computer: a folder that stands for the checkout, and this machine's AWS CLI with the stand-ins as its endpoints. */
record Workstation(Path folder, URI aws, URI s3) implements Guide.Machine {
    static Workstation create(Path folder, URI aws, URI s3) throws IOException {
        Files.createDirectories(folder);
        Files.createSymbolicLink(folder.resolve("examples"), ToolRunner.root().resolve("examples"));
        Programs.write(folder.resolve("jbang"), "#!/bin/sh\nexec '%s/jbang' \"$@\"\n".formatted(ToolRunner.root()));
        return new Workstation(folder, aws, s3);
    }

    Map<String, String> environment() {
        return Map.of(
                "AWS_ENDPOINT_URL", aws.toString(),
                "AWS_ENDPOINT_URL_S3", s3.toString(),
                "AWS_ACCESS_KEY_ID", "AKIAROLLCALLTEST",
                "AWS_SECRET_ACCESS_KEY", "test",
                "AWS_DEFAULT_REGION", "us-east-1",
                "AWS_CONFIG_FILE", "/dev/null",
                "AWS_SHARED_CREDENTIALS_FILE", "/dev/null",
                "AWS_EC2_METADATA_DISABLED", "true",
                "AWS_PAGER", "",
                "no_proxy", "*");
    }

    @Override
    public Run run(String commands) {
        ToolRunner shell = ToolRunner.command("sh", "-c", commands);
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
