package io.github.rollcall.etcdcluster.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.install.boot.Runbook;
import java.io.IOException;
import java.nio.file.Files;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Starts a copy of the etcd guide's cluster as the manual says. lbmanager and its announcer get the options of the guide's user data. */
public class StagingCopyTest {
    private static final String NAME = "etcd.example.com";
    private static final String COPY_NAME = "staging.example.com";

    private final Moto moto = Moto.shared();
    private final String zone = moto.zone("example.com");

    @Test
    void theCopyLeavesTheAddressesOfProductionAlone() throws IOException {
        Runbook steps = new Runbook("etcd-recovery.md", "Start a copy of a running cluster");
        // These groups have one node, so the guard is lowered as the guide says.
        String original = Files.readString(ToolRunner.root().resolve("docs/guides/etcd-cluster.md"))
                .replace("--min-members 2", "--min-members 1");
        String path = steps.next("--config-path ").substring("--config-path ".length());
        String edited = original.replace(steps.next("/etcd-dns"), path).replace(steps.next(NAME), COPY_NAME);
        try (RestoreLab production = new RestoreLab(EtcdLab.cluster(1));
                RestoreLab copy = production.withPrefix(EtcdLab.of(1), "staging")) {
            String retired = "/etcd-dns/" + key(original, "10.0.0.1");
            production.group.write(retired);
            manage(production, original);
            String backup = production.writeAndBackUp();
            production.group.nodes().get(0).etcd().transaction().delete(retired).commit();
            announce(production, original, "10.0.0.2");

            String restore = steps.next("--restore s3").replace("s3://BUCKET/KEY", production.url(backup));
            copy.start(copy.group.nodes(), restore.split(" "));
            copy.group.awaitQuorum();
            announce(copy, edited, "10.1.0.1");

            assertThat(moto.addresses(zone, NAME)).containsExactly("10.0.0.2");
            assertThat(moto.addresses(zone, COPY_NAME)).containsExactly("10.1.0.1");

            manage(copy, original);
            assertThat(moto.addresses(zone, NAME))
                    .as("with production's path, the copy does the damage that the manual warns about")
                    .containsExactly("10.0.0.1");
        }
    }

    private void announce(RestoreLab lab, String userData, String address) {
        try (InProcess.Run announcer = lbmanager(lab)
                .args("announce", key(userData, address))
                .args(setting(userData, "OPTIONS").split(" "))
                .start()) {
            announcer.says("ready");
            manage(lab, userData);
        }
    }

    private void manage(RestoreLab lab, String userData) {
        InProcess.Run run = lbmanager(lab)
                .args(setting(userData, "ROLLCALL_OPTIONS").split(" "))
                .args("--once")
                .run();
        assertThat(run.exit()).as("%s", run).isZero();
    }

    private InProcess lbmanager(RestoreLab lab) {
        return InProcess.script("LbManager")
                .aws(moto.url())
                .env("ETCDCTL_ENDPOINTS", lab.group.nodes().get(0).clientUrl());
    }

    private String key(String userData, String address) {
        return setting(userData, "KEY").replace("ZONE_ID", zone).replace("$address", address);
    }

    public static String setting(String userData, String variable) {
        Matcher line = Pattern.compile("\\b" + variable + "=([^'\\n]+)").matcher(userData);
        assertThat(line.find()).as(variable).isTrue();
        return line.group(1);
    }
}
