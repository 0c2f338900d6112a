package io.github.rollcall.lbmanager.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.keys.DesiredMembers;
import io.github.rollcall.lbmanager.keys.KeyIndex;
import io.github.rollcall.lbmanager.reconcile.ManagedRecord;
import io.github.rollcall.lbmanager.reconcile.NewMembers;
import io.github.rollcall.loadbalancer.Member;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests lbmanager's records in a real etcd. Each test has its own configuration path. */
class ManagerStateStoreTest {
    private static final LoadBalancerId WEB = new LoadBalancerId(LoadBalancerId.Kind.ELB, "us-east-1", "web");

    private static EtcdServer server;
    private static EtcdConnection etcd;

    @BeforeAll
    static void startEtcd() {
        server = EtcdServer.start();
        etcd = server.connect();
    }

    @AfterAll
    static void stopEtcd() {
        etcd.close();
        server.close();
    }

    private static ManagerStateStore store(String path) {
        return new ManagerStateStore(etcd, path, UnaryOperator.identity());
    }

    @Test
    void aRecordKeepsItsOwnedMembersUntilItIsRemoved() {
        ManagerStateStore store = store("/records");
        Set<Member> owned = Set.of(new Member("i-1", null), new Member("i-2", null));

        ManagedRecord record = new ManagedRecord(
                owned,
                Set.of(new Member("i-7", null)),
                Set.of(new Member("i-8", null)),
                NewMembers.NONE.with(owned, Instant.ofEpochMilli(1_234)),
                Set.of(new Member("i-2", null)));
        store.save(WEB, record);
        assertThat(store.isManaged(WEB)).isTrue();
        assertThat(store.managed()).isEqualTo(Map.of(WEB, record));

        store.removeManaged(WEB);
        assertThat(store.isManaged(WEB)).isFalse();
        assertThat(store.managed()).isEmpty();
    }

    @Test
    void aValueThatIsNoRecordIsIgnored() {
        server.put("/rollcall/lbmanager/damaged/managed/" + WEB, "{}");

        assertThat(store("/damaged").managed()).isEmpty();
    }

    @Test
    void aSupersededKeyIsDeletedUnlessItWasWrittenAgain() {
        ManagerStateStore store = store("/keys");
        String folder = WEB + "/single/";
        List.of("i-1", "i-2", "i-3").forEach(id -> server.put("/keys/" + folder + id, ""));
        List<DesiredMembers.Key> stale =
                KeyIndex.membersIn(store.readKeys(folder)).stale();
        server.put("/keys/" + folder + "i-1", "");

        store.deleteUnchanged(stale);

        assertThat(store.readKeys(folder)).containsOnlyKeys(folder + "i-1", folder + "i-3");
    }

    @Test
    void theClusterIdIsEmptyUntilItIsSet() {
        assertThat(store("/cluster").cluster()).isEmpty();

        store("/cluster").setCluster("reset of 1");

        assertThat(store("/cluster").cluster()).isEqualTo("reset of 1");
    }
}
