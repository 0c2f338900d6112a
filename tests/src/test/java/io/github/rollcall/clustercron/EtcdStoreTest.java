package io.github.rollcall.clustercron;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.aws.internal.s3.S3Options;
import io.github.rollcall.clustercron.coordination.JobStore;
import io.github.rollcall.clustercron.history.RunIdentity;
import io.github.rollcall.clustercron.slot.Slot;
import io.github.rollcall.clustercron.slot.SlotLength;
import io.github.rollcall.clustercron.store.EtcdJobStore;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.harness.EtcdProxy;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.script.internal.ClusterJobs;
import java.net.URI;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The jobs in a real etcd. */
class EtcdStoreTest extends StoreContract {
    private final EtcdServer etcd = EtcdServer.start();
    private final EtcdProxy proxy = EtcdProxy.before(etcd);
    private final EtcdConnection connection = EtcdServer.connect(proxy.url());

    @AfterEach
    void stop() {
        connection.close();
        proxy.close();
        etcd.close();
    }

    @Override
    String name() {
        return "etcd";
    }

    @Override
    InProcess withStore(InProcess tool) {
        return tool.env("ETCDCTL_ENDPOINTS", proxy.url().toString());
    }

    @Override
    URI awsUrl() {
        return Moto.shared().url();
    }

    @Override
    JobStore store() {
        return new EtcdJobStore(connection);
    }

    @Override
    ClusterJobs scripting(String instance) {
        return new ClusterJobs(this::aws, () -> identity(instance), () -> connection, new S3Options());
    }

    @Override
    void loseClaimResponse() {
        proxy.loseAnswer("kv/txn");
    }

    @Override
    void injectFault(Random random) {
        String path = List.of("kv/txn", "kv/txn", "lease/grant", "lease/revoke").get(random.nextInt(4));
        if (random.nextBoolean()) {
            proxy.loseAnswer(path);
        } else {
            proxy.loseRequest(path);
        }
    }

    @Test
    void aZonedSlotAlsoHasAKeyInUtc() {
        ZoneId berlin = ZoneId.of("Europe/Berlin");
        Instant now = Instant.now();
        Instant midnight = LocalDate.ofInstant(now.plusSeconds(1), berlin)
                .atStartOfDay(berlin)
                .toInstant();
        etcd.put("/clustercron/old/" + midnight, "{}");

        Slot taken = Slot.at(now, "old", SlotLength.parse("1d"), berlin);
        assertThat(store().claim(taken, RunIdentity.create("old", "i-1")).take())
                .contains("{}");

        run(store(), Slot.at(now, "new", SlotLength.parse("1d"), berlin), "i-1", () -> SUCCESS);
        assertThat(etcd.all("/clustercron/new/")).hasSize(2).containsKey("/clustercron/new/" + midnight);
    }
}
