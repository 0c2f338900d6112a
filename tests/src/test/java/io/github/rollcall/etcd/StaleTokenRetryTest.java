package io.github.rollcall.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.harness.EtcdProxy;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.JwtEtcd;
import io.grpc.Status;
import java.io.OutputStream;
import java.net.PasswordAuthentication;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that each kind of call is repeated if etcd's users or roles change while it is made. */
class StaleTokenRetryTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final EtcdServer server = EtcdServer.start(JwtEtcd.options());
    private final JwtEtcd secured = new JwtEtcd(server);
    private final EtcdProxy proxy = EtcdProxy.before(server);

    @AfterEach
    void stop() {
        proxy.close();
        server.close();
    }

    private void addARoleAfterEachOfThreeLogins() {
        for (int i = 0; i < 3; i++) {
            proxy.meanwhile("auth/authenticate", secured::addRole);
        }
    }

    private EtcdConnection connect(PasswordAuthentication user) {
        return new EtcdConnection(List.of(proxy.url()), new PemFiles(null, null, null), user, TIMEOUT, true);
    }

    @Test
    void aWriteIsAppliedOnce() {
        secured.enableAuth();
        addARoleAfterEachOfThreeLogins();

        try (EtcdConnection etcd = connect(new PasswordAuthentication("root", JwtEtcd.ROOT_PASSWORD.toCharArray()))) {
            assertThat(etcd.transaction().ifAbsent("/a").put("/a", "1").commit().succeeded())
                    .isTrue();
        }

        assertThat(proxy.done("auth/authenticate")).isEqualTo(4);
    }

    /** etcd also refuses a caller with a certificate if the roles change during the request. */
    @Test
    void aClientWithoutAPasswordRepeatsTheCall() {
        proxy.refuse("kv/range", Status.Code.UNKNOWN, "auth: revision in header is old");

        try (EtcdConnection etcd = connect(null)) {
            assertThat(etcd.get("/a")).isEmpty();
        }
    }

    @Test
    void maintenanceCallsAndSnapshotsAreRepeated() {
        for (int i = 0; i < 3; i++) {
            proxy.refuse("kv/range", Status.Code.UNKNOWN, "auth: revision in header is old");
            proxy.refuse("maintenance/snapshot", Status.Code.UNKNOWN, "auth: invalid auth token");
        }
        // The proxy cannot pass a snapshot on, so another error shows that the fourth request has arrived.
        proxy.refuse("maintenance/snapshot", Status.Code.UNKNOWN, "etcdserver: the fourth request");

        try (EtcdMaintenance member = new EtcdMaintenance(new EtcdOptions(), proxy.url(), TIMEOUT)) {
            assertThat(member.confirmedRevision()).isPositive();
            assertThatThrownBy(() -> member.snapshot(OutputStream.nullOutputStream()))
                    .hasMessageContaining("the fourth request");
        }
    }
}
