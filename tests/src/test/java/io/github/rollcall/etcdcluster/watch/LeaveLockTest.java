package io.github.rollcall.etcdcluster.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.etcd.EtcdMaintenance;
import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.SimulatedEtcd;
import io.github.rollcall.etcdcluster.watch.LocalMember.Serving;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LeaveLockTest extends SimulatedEtcd {
    @Test
    void aNodeThatHasJoinedAgainHoldsTheLockUnderItsNewId() {
        LeaveLock lock = new LeaveLock(etcd);
        assertThat(lock.tryAcquire(member(0xa))).isTrue();
        lock.abandon();

        // The cluster lists only the new ID, so the old ID would not keep another member from leaving.
        server.list(new EtcdMember(0xb, "i-1", List.of("http://127.0.0.1:2380"), List.of(), false));
        assertThat(lock.tryAcquire(member(0xb))).isTrue();

        assertThat(server.content()).containsEntry(LeaveLock.KEY, "b");
        assertThat(new LeaveLock(etcd).tryAcquire(member(0xc))).isFalse();
    }

    private static Serving member(long id) {
        return new Serving(new EtcdMaintenance.Report(1, id, 1, 1, "3.5.30", 1, 1, false), List.of(), Set.of());
    }
}
