package io.github.rollcall.etcdcluster.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.etcdcluster.watch.LocalMember.Serving;
import io.github.rollcall.harness.EtcdServer;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the recognition of the local member, and the lock that members take before they leave. */
class LocalMemberTest {
    private static final InstanceIdentity ME =
            new InstanceIdentity("i-0123456789abcdef0", "127.0.0.1", "us-east-1", null);

    @Test
    void anEtcdWithAnotherNameAndAddressIsNotTheMember() {
        try (EtcdServer etcd = EtcdServer.start();
                EtcdConnection connection = etcd.connect();
                LocalMember local = new LocalMember(new EtcdOptions(), etcd.url(), ME)) {
            assertThat(local.check()).isInstanceOf(Serving.class);

            // A distribution's own etcd advertises localhost.
            int port = URI.create(connection
                            .cluster()
                            .members()
                            .members()
                            .get(0)
                            .peerUrls()
                            .get(0))
                    .getPort();
            connection
                    .cluster()
                    .updatePeerUrls(connection.cluster().status().memberId(), List.of("http://localhost:" + port));

            assertThat(local.check()).isInstanceOf(LocalMember.Down.class);
        }
    }

    @Test
    void theLeaveLockIsHeldUntilItsHolderHasLeft() {
        List<EtcdServer> cluster = EtcdServer.startCluster(2);
        try (EtcdConnection first = cluster.get(0).connect();
                EtcdConnection second = cluster.get(1).connect()) {
            Serving one = serving(cluster.get(0));
            Serving two = serving(cluster.get(1));
            LeaveLock ofOne = new LeaveLock(first);
            LeaveLock ofTwo = new LeaveLock(second);

            assertThat(ofTwo.tryAcquire(two)).isTrue();
            assertThat(ofOne.tryAcquire(one)).isFalse();
            ofTwo.release();
            assertThat(ofOne.tryAcquire(one)).isTrue();
            assertThat(ofOne.tryAcquire(one)).as("after a restart").isTrue();

            cluster.get(0).put(LeaveLock.KEY, "1234");
            assertThat(ofTwo.tryAcquire(two))
                    .as("the holder is no longer a member")
                    .isTrue();
        } finally {
            cluster.forEach(EtcdServer::close);
        }
    }

    private static Serving serving(EtcdServer etcd) {
        try (LocalMember local = new LocalMember(new EtcdOptions(), etcd.url(), ME)) {
            return (Serving) await().until(local::check, Serving.class::isInstance);
        }
    }
}
