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

/** Lets Ansible report another version. The play has no version of Rollcall, so it always stops before it reaches a host. */
@Tag(Tier.SLOW)
class AnsibleVersionTest {
    private static final String PLAYBOOK = """
            import sys, ansible.release
            ansible.release.__version__ = sys.argv.pop(1)
            from ansible.cli.playbook import main
            main(['ansible-playbook'] + sys.argv[1:])
            """;

    @ParameterizedTest
    @CsvSource({
        "2.17.0, Use 2.17.5",
        "2.17.4, Use 2.17.5",
        "2.17.5, Set rollcall_host_version",
        "2.17.10, Set rollcall_host_version"
    })
    void theRoleRefusesVersionsThatKeepTheTimeOfAFile(String version, String message, @TempDir Path folder)
            throws IOException {
        Ansible.DEBIAN.assumeFetched();
        Files.writeString(folder.resolve("play.yml"), "- {hosts: all, gather_facts: false, roles: [rollcall_host]}");

        Run play = Ansible.DEBIAN
                .command(Files.writeString(folder.resolve("playbook.py"), PLAYBOOK), folder)
                .env("ANSIBLE_ROLES_PATH", ToolRunner.root() + "/examples/ansible/roles")
                .args(version, "--check", "-c", "local", "-i", "host,", "play.yml")
                .start(folder, "");

        assertThat(play.exit(ToolRunner.LONG_PATIENCE)).as("%s", play).isEqualTo(2);
        assertThat(play.out()).contains(message);
    }
}
