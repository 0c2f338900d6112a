package io.github.rollcall.docs;

import static java.nio.file.attribute.PosixFilePermission.OWNER_READ;
import static java.nio.file.attribute.PosixFilePermission.OWNER_WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The user data of etcd-presence and the etcd guide choose the same address from the output of {@code hostname -I}. */
class PastedHostAddressTest {
    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource({
        "10.0.1.7, 10.0.1.7",
        "10.0.1.7 172.17.0.1 2001:db8::7, 10.0.1.7",
        "10.169.254.7 169.254.3.4 2001:db8::7, 10.169.254.7",
        "2001:db8::7 2001:db8::8, 2001:db8::7",
        "169.254.3.4 2001:db8::7, 2001:db8::7",
        "169.254.3.4 172.17.0.1 2001:db8::7 fd00::1, 2001:db8::7",
        "169.254.3.4 172.17.0.1, 169.254.3.4"
    })
    void aLinkLocalFirstAddressGivesWayToTheFirstIpv6Address(String addresses, String expected) throws IOException {
        Programs.write(
                folder.resolve("hostname"),
                "#!/bin/sh\nif [ \"$1\" = -I ]; then echo '" + addresses + " '; else echo web; fi\n");
        Programs.write(folder.resolve("openssl"), "#!/bin/sh\necho \"$@\"\n");
        String userData = Files.readString(ToolRunner.root().resolve("examples/cloud-init/etcd-presence.yaml"));
        String setup = Page.named("etcd-cluster.md").block("#!/bin/sh");

        output(between(userData, "#!/bin/sh -e\n", "url=").replaceAll("(?m)^ +", ""));

        Path settings = folder.resolve("etc/default/etcd-presence");
        assertThat(settings).content().contains("PRESENCE=--all --prefix web --host-ip " + expected + "\n");
        assertThat(Files.getPosixFilePermissions(settings)).containsExactlyInAnyOrder(OWNER_READ, OWNER_WRITE);
        assertThat(output(between(setup, "/run/ca.key)\n", "rm /run/ca.key")))
                .contains("subjectAltName=IP:" + expected + ",IP:127.0.0.1,DNS:etcd.example.com ");
    }

    private static String between(String text, String start, String end) {
        assertThat(text).containsSubsequence(start, end);
        int from = text.indexOf(start) + start.length();
        return text.substring(from, text.indexOf(end, from));
    }

    /** Runs the commands in the temporary folder, which takes the place of the root directory in their paths. */
    private String output(String commands) throws IOException {
        Files.createDirectories(folder.resolve("etc/default"));
        Run run = ToolRunner.command("sh", "-ec", commands.replaceAll(" /(?!dev/null)", " ./"))
                .env("PATH", folder + ":/usr/bin:/bin")
                .start(folder, "");
        assertThat(run.exit()).as("%s", run).isZero();
        return run.out();
    }
}
