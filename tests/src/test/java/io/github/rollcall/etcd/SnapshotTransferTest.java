package io.github.rollcall.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.etcdcluster.snapshot.SnapshotDigest;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.tool.RollcallException;
import java.io.FileOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Tests a snapshot that is larger than the buffers between the network and its writer. */
@Tag("servers")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SnapshotTransferTest {
    private final EtcdServer etcd = EtcdServer.start();

    @BeforeAll
    void fill() {
        for (int i = 0; i < 6; i++) {
            etcd.put("key" + i, String.valueOf(i).repeat(700_000));
        }
    }

    @AfterAll
    void stopEtcd() {
        etcd.close();
    }

    @Test
    void otherCallsSucceedWhileTheWriterStalls() throws IOException {
        try (EtcdMaintenance member = connect()) {
            SnapshotDigest digest = new SnapshotDigest();

            member.snapshot(stalling(
                    digest, () -> assertThat(member.confirmedRevision()).isEqualTo(7)));

            assertThat(digest.verified()).isPresent();
        }
    }

    @Test
    void aFullDiskLeavesTheConnectionUsable() throws IOException {
        try (EtcdMaintenance member = connect();
                OutputStream full = new FileOutputStream("/dev/full")) {
            assertThatThrownBy(() -> member.snapshot(stalling(full, () -> {}))).isInstanceOf(IOException.class);

            SnapshotDigest digest = new SnapshotDigest();
            member.snapshot(digest);

            assertThat(digest.verified()).isPresent();
        }
    }

    @Test
    void closingTheConnectionFailsTheSnapshot() {
        try (EtcdMaintenance member = connect()) {
            assertThatThrownBy(() -> member.snapshot(stalling(new SnapshotDigest(), member::close)))
                    .isInstanceOf(RollcallException.class);
        }
    }

    /** A daemon that stops closes its connections while other threads still use them. */
    @Test
    void callsOnAClosedConnectionFailAsUnavailable() {
        EtcdMaintenance member = connect();
        member.report();
        member.close();

        assertUnavailable(member::report);
        assertUnavailable(() -> member.snapshot(new SnapshotDigest()));
    }

    private static void assertUnavailable(ThrowingCallable call) {
        assertThat(catchThrowableOfType(RollcallException.class, call).exit()).isEqualTo(69);
    }

    @Test
    void keepAlivePingsAreAnsweredWhileTheWriterStalls() throws IOException {
        try (EtcdServer pinging = EtcdServer.start("--grpc-keepalive-interval=1s", "--grpc-keepalive-timeout=8s");
                EtcdMaintenance member = new EtcdMaintenance(new EtcdOptions(), pinging.url(), Duration.ofMinutes(1))) {
            for (int i = 0; i < 12; i++) {
                pinging.put("key" + i, "x".repeat(1_000_000));
            }
            SnapshotDigest digest = new SnapshotDigest();

            member.snapshot(stalling(digest, () -> pause(Duration.ofSeconds(10))));

            assertThat(digest.verified()).isPresent();
        }
    }

    private static void pause(Duration time) {
        await().pollDelay(time).forever().until(() -> true);
    }

    private EtcdMaintenance connect() {
        return new EtcdMaintenance(new EtcdOptions(), etcd.url(), Duration.ofMinutes(1));
    }

    /** Before the first write, the stream lets the buffers fill, and runs the action. */
    private static OutputStream stalling(OutputStream target, Runnable action) {
        return new FilterOutputStream(target) {
            private boolean hasStalled;

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                if (!hasStalled) {
                    hasStalled = true;
                    pause(Duration.ofSeconds(2));
                    action.run();
                }
                target.write(bytes, offset, length);
            }
        };
    }
}
