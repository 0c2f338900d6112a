package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lints the role {@code rollcall_host} and its playbook. The deprecated role is frozen, so it is left out. */
class AnsibleLintTest {
    @Test
    void theRoleAndItsPlaybookPassTheProductionProfile(@TempDir Path folder) {
        Ansible.NEWEST.assumeFetched();
        // ansible-lint writes a cache beside the files.
        Run copy = ToolRunner.command("cp", "-r", ToolRunner.root() + "/examples/ansible", folder.toString())
                .run();
        assertThat(copy.exit()).as("%s", copy).isZero();

        Run lint = Ansible.NEWEST
                .command("ansible-lint", folder)
                .args("--offline", "--strict", "--profile", "production", "roles/rollcall_host", "hosts.yml")
                .start(folder.resolve("ansible"), "");

        assertThat(lint.exit(Duration.ofMinutes(10))).as("%s", lint).isZero();
    }
}
