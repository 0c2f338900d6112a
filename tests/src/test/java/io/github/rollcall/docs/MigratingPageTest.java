package io.github.rollcall.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Runs the commands of etcdctl in the table of {@code docs/migrating.md}. */
class MigratingPageTest {
    private static final String KEY = "/lbManager/elb/us-east-1/web/multiple/i-1";

    @Test
    void theReplacementsOfSetAndRmWriteAndDeleteAKey() throws IOException {
        try (EtcdServer etcd = EtcdServer.start()) {
            runAsPrinted(etcd, "put");
            assertThat(etcd.all(KEY)).isEqualTo(Map.of(KEY, ""));

            runAsPrinted(etcd, "del");
            assertThat(etcd.all(KEY)).isEmpty();
        }
    }

    private static void runAsPrinted(EtcdServer etcd, String subcommand) throws IOException {
        Matcher command = Pattern.compile("etcdctl " + subcommand + " [^`]+")
                .matcher(Files.readString(ToolRunner.root().resolve("docs/migrating.md")));
        assertThat(command.find()).as("the page shows etcdctl %s", subcommand).isTrue();

        ToolRunner.Run run = ToolRunner.command("sh", "-c", command.group().replace("KEY", KEY))
                .env("PATH", EtcdLab.pathWithEtcd())
                .env("ETCDCTL_ENDPOINTS", etcd.url().toString())
                .env("ETCDCTL_DIAL_TIMEOUT", "60s")
                .env("ETCDCTL_COMMAND_TIMEOUT", "60s")
                .run();

        assertThat(run.exit()).as("%s", run).isZero();
    }
}
