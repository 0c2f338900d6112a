package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code examples/operator/playbook.sh} with a play that needs no connection to its hosts. */
@Tag(Tier.SLOW)
class PlaybookScriptTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
            # host,   exit code, tasks that ran
            10.0.0.1, 0,         1
            10.0.0.3, 78,        0
            10.0.0.4, 1,         0
            """)
    void onlyAHostThatAPlayMatchesSucceeds(String host, int exit, int tasks, @TempDir Path folder) throws IOException {
        Ansible.DEBIAN.assumeFetched();
        Ansible.DEBIAN.providePlaybookCommand(folder);
        Files.writeString(folder.resolve("inventory"), "[web]\n10.0.0.1\n10.0.0.2\n[db]\n10.0.0.3\n");
        Files.writeString(
                folder.resolve("site.yml"), "- {hosts: web, gather_facts: false, tasks: [debug: {msg: deployed}]}");

        Run run = ToolRunner.command(ToolRunner.root() + "/examples/operator/playbook.sh")
                .env("PATH", folder.resolve("bin") + ":/usr/bin:/bin")
                .args(host, "-c", "local", "-i", "inventory", "site.yml")
                .start(folder, "");

        assertThat(run.exit(ToolRunner.LONG_PATIENCE)).as("%s", run).isEqualTo(exit);
        assertThat(run.out().lines().filter(line -> line.contains("deployed"))).hasSize(tasks);
    }
}
