package io.github.rollcall.containers;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.CheckReport;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Programs;
import io.github.rollcall.tool.Tool;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeployOptionsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            deploy                                        | SERVICE
            deploy a=b                                    | SERVICE
            deploy api --replicas 0                       | --replicas
            deploy api --timeout 0s                       | --timeout
            deploy api --leave alb/us-east-1/api/multiple | without a class
            deploy api --unverified api                   | --unverified
            deploy api --host-ip host                     | --host-ip
            deploy api --config-path lb                   | --config-path
            deploy api --project-name=                    | --project-name
            deploy api --env-file=                        | --env-file
            deploy api --file=-                           | --file
            deploy api --project-directory=               | --project-directory
            deploy api --json                             | --json requires --check
            deploy api --check --replicas 0               | --replicas
            deploy api web                                | once for each service
            """)
    void aBadValueIsNamed(String line, String name) {
        InProcess.Run run = InProcess.script("EtcdPresence")
                .env("PATH", "/nonexistent")
                .args(line.split(" "))
                .run();

        assertThat(run.exit()).as("%s", run).isEqualTo(64);
        assertThat(run.err()).contains(name, "etcd-presence deploy --help");
    }

    @Test
    void deployIsAnOrdinaryWordInTheOptionsOfTheDaemon() {
        Tool daemon = InProcess.tool("EtcdPresence");

        assertThat(daemon.commandFor("--container", "deploy", "--prefix", "deploy"))
                .isSameAs(daemon);
    }

    @Test
    void aMissingPluginIsNamedAlsoByTheCheck(@TempDir Path bin) throws IOException {
        Programs.write(bin.resolve("docker"), "#!/bin/sh\necho 'unknown flag: --format' >&2; exit 125\n");
        InProcess deploy =
                InProcess.script("EtcdPresence").env("PATH", bin.toString()).args("deploy", "api");

        InProcess.Run run = deploy.run();
        CheckReport report = CheckReport.of(deploy.args("--check", "--json").run());

        assertThat(List.of(run.exit(), report.exit())).containsOnly(78);
        assertThat(List.of(run.err(), report.row("set-up").detail()))
                .allSatisfy(text -> assertThat(text).contains("no working Compose plugin"));
    }

    @Test
    void aComposeThatHangsIsEnded(@TempDir Path bin) throws IOException {
        Programs.write(bin.resolve("docker"), "#!/bin/sh\nexec /bin/sleep 600\n");

        InProcess.Run run = InProcess.script("EtcdPresence")
                .env("PATH", bin.toString())
                .args("deploy", "api", "--timeout", "200ms")
                .run();

        assertThat(run.exit()).as("%s", run).isEqualTo(75);
        assertThat(run.err()).contains("did not finish within 200ms");
    }
}
