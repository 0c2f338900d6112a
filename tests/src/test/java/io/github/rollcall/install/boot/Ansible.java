package io.github.rollcall.install.boot;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A version of Ansible that {@code tests/servers} has fetched. */
enum Ansible {
    /** Debian's version, which is 2.14 on Debian 12. */
    DEBIAN("ansible", Servers.unpacked("ansible-core-whole").resolve("usr")),
    /** The version that ansible-lint from conda-forge uses, which is 2.20 or later. */
    NEWEST("ansible-lint", Servers.cache().resolve("conda/ansible-lint"));

    private final String download;
    private final String prefix;

    Ansible(String download, Path prefix) {
        this.download = download;
        this.prefix = prefix.toString();
    }

    /** Skips the test if this version is missing. */
    void assumeFetched() {
        assumeTrue(Files.exists(Path.of(prefix, "bin/ansible-playbook")), "no Ansible: run tests/servers " + download);
    }

    /** Returns one of Ansible's commands, which keeps its own files in {@code home}. */
    ToolRunner command(String name, Path home) {
        return command(Path.of(prefix, "bin", name), home);
    }

    /** Writes {@code home/bin/ansible-playbook}, which keeps its files in {@code home} and leaves no ssh process running. */
    void providePlaybookCommand(Path home) throws IOException {
        String python = this == DEBIAN ? "PYTHONPATH=" + prefix + "/lib/python3/dist-packages /usr/bin/python3" : "";
        Programs.write(
                Files.createDirectories(home.resolve("bin")).resolve("ansible-playbook"),
                "#!/bin/sh\nexec env HOME=%s LC_ALL=C.UTF-8 ANSIBLE_SSH_ARGS=-C %s %s/bin/ansible-playbook \"$@\"\n"
                        .formatted(home, python, prefix));
    }

    /** Returns the command that runs a program with this version's modules, and with {@code home/bin} on its PATH. */
    ToolRunner command(Path file, Path home) {
        String program = file.toString();
        String path = home.resolve("bin") + ":" + System.getenv("PATH");
        ToolRunner command = this == DEBIAN
                ? ToolRunner.command("/usr/bin/python3", program)
                        .env("PYTHONPATH", prefix + "/lib/python3/dist-packages")
                        .env("PATH", path)
                : ToolRunner.command(program).env("PATH", prefix + "/bin:" + path);
        return command.env("HOME", home.toString())
                .env("ANSIBLE_HOME", home.resolve(".ansible").toString())
                .env("LC_ALL", "C.UTF-8")
                .env("ANSIBLE_NOCOLOR", "1");
    }
}
