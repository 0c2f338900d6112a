package io.github.rollcall.clustercron.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.clustercron.coordination.JobStore;
import io.github.rollcall.clustercron.history.RunIdentity;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.harness.EtcdProxy;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.internal.Retry;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The lock of {@code --no-overlap} in a real etcd. */
class OverlapLockTest {
    private static final Duration LONG = Duration.ofSeconds(90);
    private static final String KEY = "/clustercron/.jobs/import/lock";

    private final EtcdServer etcd = EtcdServer.start();

    @AfterEach
    void stop() {
        etcd.close();
    }

    private static OverlapLock lock(EtcdConnection connection, Duration ttl) {
        return new OverlapLock(connection, RunIdentity.create("import", "i-1"), ttl, Timeline.system());
    }

    private static Retry retry() {
        return JobStore.retry(LONG, Shutdown.byCode());
    }

    @Test
    void theLockIsRenewedWhileItsNodeLivesAndThenExpires() {
        EtcdProxy proxy = EtcdProxy.before(etcd);
        try (EtcdConnection dying = EtcdServer.connect(proxy.url());
                EtcdConnection direct = etcd.connect()) {
            OverlapLock first = lock(dying, Duration.ofSeconds(6));
            OverlapLock second = lock(direct, EtcdJobStore.TTL);
            assertThat(retry().get(first::acquire)).isTrue();
            // Eight renewals take longer than the TTL.
            await().atMost(LONG).until(() -> proxy.done("kv/txn") > 8);
            assertThat(retry().get(second::acquire)).isFalse();

            proxy.close();

            await().atMost(LONG).until(() -> retry().get(second::acquire));
            retry().run(second::release);
            assertThatThrownBy(first::release).isInstanceOf(RollcallException.class);
        }
    }

    @Test
    void aLostResponseDoesNotLockARunOutOfItsOwnLock() {
        try (EtcdProxy proxy = EtcdProxy.before(etcd);
                EtcdConnection connection = EtcdServer.connect(proxy.url())) {
            proxy.loseAnswer("lease/grant").loseAnswer("kv/txn").loseAnswer("lease/revoke");
            OverlapLock lock = lock(connection, EtcdJobStore.TTL);

            assertThat(retry().get(lock::acquire)).isTrue();
            retry().run(lock::release);

            assertThat(etcd.all(KEY)).isEmpty();
        }
    }
}
