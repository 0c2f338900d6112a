package io.github.rollcall.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.harness.EtcdProxy;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.EtcdWatcher;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** {@link LeasedKeys}: what it guarantees, on real etcd. {@link LeasedKeysRulesTest} has the cases that need time to pass. */
@Order(2)
class LeasedKeysTest extends EtcdScene {
    private static final Duration TTL = Duration.ofSeconds(3);
    private static final Duration LOOK = Duration.ofSeconds(1);
    private static final Map<String, String> KEYS = Map.of("/p/web/80/host", "10.0.0.1", "/p/web/80/port", "8080");
    private static final Duration SOON = Duration.ofSeconds(10);

    private final EtcdServer etcd = etcd();

    private EtcdConnection client() {
        return connect(etcd.url());
    }

    /** Lost after two seconds of silence: for what holds for a lost one, too. */
    private static LeasedKeys lease(EtcdConnection client) {
        return new LeasedKeys(client, "web", TTL, LOOK, () -> {}, () -> {});
    }

    /** Lost after ten seconds of silence. */
    private static LeasedKeys longLease(EtcdConnection client) {
        return new LeasedKeys(client, "web", Duration.ofSeconds(15), LOOK, () -> {}, () -> {});
    }

    private void awaitKeys(Map<String, String> keys) {
        await().pollInterval(Duration.ofMillis(20))
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(etcd.all("/p/")).isEqualTo(new TreeMap<>(keys)));
    }

    private static void awaitOrder(LeasedKeys lease) {
        await().until(() -> lease.id() != 0 && lease.isInSync());
    }

    /** The same, once it has put these. */
    private static LeasedKeys held(LeasedKeys lease, Map<String, String> keys) {
        lease.setDesired(keys);
        awaitOrder(lease);
        return lease;
    }

    private void revoke(long id) {
        client().ask(c -> c.getLeaseClient().revoke(id));
    }

    @Test
    void memoryThatRunsOutIsToldToTheProcess() {
        CompletableFuture<Throwable> told = new CompletableFuture<>();
        OutOfMemoryError full = new OutOfMemoryError("for a test");
        LeasedKeys lease = new LeasedKeys(client(), "web", TTL, LOOK, () -> {}, () -> {
            // The process's handler would also get what other tests do.
            Thread.currentThread().setUncaughtExceptionHandler((thread, thrown) -> told.complete(thrown));
            throw full;
        });

        lease.setDesired(KEYS);

        assertThat(told).succeedsWithin(SOON).isSameAs(full);
    }

    @Test
    void keysComeInOneTransactionAndARefreshWritesNothing() {
        EtcdWatcher watcher = closed(EtcdWatcher.of(etcd, "/p/"));
        EtcdProxy proxy = closed(EtcdProxy.before(etcd));
        LeasedKeys lease = longLease(connect(proxy.url()));

        lease.setDesired(KEYS);
        awaitOrder(lease);
        long revision = etcd.revision();
        int renewals = proxy.done("lease/keepalive");
        await().until(() -> proxy.done("lease/keepalive") >= renewals + 2);

        assertThat(watcher.now()).isEqualTo(new TreeMap<>(KEYS));
        assertThat(watcher.events()).hasSize(2);
        assertThat(watcher.events().stream().map(EtcdWatcher.Event::revision).distinct())
                .hasSize(1);
        assertThat(etcd.revision()).isEqualTo(revision);
        assertThat(lease.losses()).isZero();
    }

    @Test
    void aChangeLeavesNoDesiredKeyAbsentAndTheSameWritesNothing() {
        LeasedKeys lease = held(longLease(client()), Map.of("/p/a", "1", "/p/b", "2", "/p/c", "3"));
        EtcdWatcher watcher = closed(EtcdWatcher.of(etcd, "/p/"));

        lease.setDesired(Map.of("/p/a", "1", "/p/b", "22", "/p/d", "4"));
        awaitKeys(Map.of("/p/a", "1", "/p/b", "22", "/p/d", "4"));
        awaitOrder(lease);

        await().until(() -> watcher.events().size() == 4);
        assertThat(watcher.deleted()).containsExactly("/p/c");
        long revision = etcd.revision();
        lease.setDesired(new TreeMap<>(Map.of("/p/a", "1", "/p/b", "22", "/p/d", "4")));
        assertThat(lease.isInSync()).isTrue();
        await().during(LOOK.multipliedBy(2)).until(() -> etcd.revision() == revision);

        lease.setDesired(Map.of());
        awaitKeys(Map.of());
        await().until(() -> lease.id() == 0);
        lease.setDesired(KEYS);
        awaitKeys(KEYS);
    }

    @Test
    void moreKeysThanATransactionTakesAreThereAsWell() throws Exception {
        Map<String, String> many =
                IntStream.range(0, 333).boxed().collect(Collectors.toMap(n -> "/p/" + n, n -> "v" + n));
        LeasedKeys lease = lease(client());
        lease.setDesired(many);
        awaitKeys(many);
        Map<String, String> others =
                IntStream.range(150, 500).boxed().collect(Collectors.toMap(n -> "/p/" + n, n -> "v" + n % 200));
        lease.setDesired(others);
        awaitKeys(others);

        assertThat(lease.close(SOON).get()).isTrue();
        awaitKeys(Map.of());
    }

    @Test
    void aWriteInDoubtIsNotDoneAfterItsSuccessor() {
        EtcdProxy proxy = closed(EtcdProxy.before(etcd));
        LeasedKeys lease = held(longLease(connect(proxy.url())), Map.of("/p/a", "1"));
        IntStream.range(0, 200).forEach(n -> proxy.loseRequest("kv/txn"));
        lease.setDesired(Map.of("/p/a", "2"));
        await().until(() -> lease.retryAt() != null);
        assertThat(lease.retryAt())
                .isBetween(Instant.now().minusSeconds(5), Instant.now().plusSeconds(11));
        long before = lease.id();
        await().until(() -> lease.id() != before);
        lease.setDesired(Map.of("/p/a", "3"));
        proxy.heal();
        awaitKeys(Map.of("/p/a", "3"));
        awaitOrder(lease);

        EtcdTransaction late = client().transaction().put("/p/a", "2", before);

        assertThatThrownBy(late::commit).hasMessageContaining("requested lease not found");
    }

    @Test
    void aLostLeaseIsReplaced() {
        LeasedKeys lease = held(longLease(client()), KEYS);
        long lost = lease.id();
        EtcdWatcher watcher = closed(EtcdWatcher.of(etcd, "/p/"));

        revoke(lost);

        await().until(() -> lease.id() != lost && lease.id() != 0);
        awaitKeys(KEYS);
        await().until(() -> watcher.deleted().equals(KEYS.keySet()));
        assertThat(lease.losses()).isOne();
    }

    @Test
    void whatIsPutOrRemovedIsTold() throws InterruptedException {
        AtomicReference<LeasedKeys> itself = new AtomicReference<>();
        BlockingQueue<Boolean> told = new LinkedBlockingQueue<>();
        itself.set(new LeasedKeys(
                client(),
                "web",
                Duration.ofSeconds(15),
                LOOK,
                () -> itself.get().setDesired(Map.of()),
                () -> told.add(itself.get().isInSync())));
        held(itself.get(), KEYS);
        assertThat(told.poll(SOON.toSeconds(), TimeUnit.SECONDS)).isTrue();

        // It asks for another change while a look goes on.
        client().deleteAll("/p/web/80/port");

        assertThat(told.poll(SOON.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(told).isEmpty();
    }

    @Test
    void aSuccessorTakesTheKeysOverAndKeepsThemWhenTheOldOneEnds() throws Exception {
        LeasedKeys old = held(longLease(client()), KEYS);
        EtcdWatcher watcher = closed(EtcdWatcher.of(etcd, "/p/"));
        LeasedKeys successor = held(longLease(client()), KEYS);

        old.setDesired(Map.of("/p/other", "1"));
        await().until(() -> etcd.all("/p/other").size() == 1);
        assertThat(old.close(SOON).get()).isTrue();
        await().during(TTL).until(() -> etcd.all("/p/").equals(KEYS));

        assertThat(watcher.deleted()).containsExactly("/p/other");
        assertThat(successor.close(SOON).get()).isTrue();
        awaitKeys(Map.of());
    }

    @Test
    void aDeadCopyLeavesNothingAndAQuickSuccessorNoGap() {
        EtcdConnection dying = client();
        LeasedKeys old = held(longLease(dying), KEYS);
        EtcdWatcher watcher = closed(EtcdWatcher.of(etcd, "/p/"));
        // As with kill -9: nothing more is said to etcd.
        dying.close();

        EtcdConnection client = client();
        LeasedKeys successor = held(longLease(client), KEYS);
        // As when its time is over.
        revoke(old.id());
        await().during(LOOK.multipliedBy(3)).until(() -> etcd.all("/p/").equals(KEYS));
        assertThat(watcher.deleted()).isEmpty();
        client.close();

        awaitKeys(Map.of());
    }

    @Test
    void etcdAwayForLessThanTheTtlIsNoticedByNobody() {
        LeasedKeys lease = held(longLease(client()), KEYS);
        long id = lease.id();
        long revision = etcd.revision();

        etcd.kill();
        etcd.startAgain();

        // Renewed every five seconds, lost after ten.
        await().during(Duration.ofSeconds(11)).until(() -> etcd.all("/p/").equals(KEYS));
        assertThat(lease.id()).isEqualTo(id);
        assertThat(etcd.revision()).isEqualTo(revision);
    }

    @Test
    void etcdFrozenForLongerThanTheTtlHasTheKeysAgainAfterwards() {
        LeasedKeys lease = held(lease(client()), KEYS);

        etcd.freeze();
        await().during(TTL.multipliedBy(2)).atMost(Duration.ofSeconds(30)).until(() -> !lease.isInSync());
        etcd.thaw();

        awaitOrder(lease);
        await().during(TTL.multipliedBy(2)).until(() -> etcd.all("/p/").equals(KEYS));
    }

    @Test
    void etcdThatHasLostItsDataHasTheKeysAgain() {
        LeasedKeys lease = held(lease(client()), KEYS);

        etcd.kill();
        etcd.loseData();
        etcd.startAgain();

        awaitKeys(KEYS);
    }

    @Test
    void whatIsNoLongerWantedGoesAlsoWhenEtcdWasAwayMeanwhile() {
        LeasedKeys lease = held(lease(client()), KEYS);
        etcd.kill();

        lease.setDesired(Map.of());
        etcd.startAgain();

        // Not only when the lease, to which a restart gives its full time again, has ended.
        awaitKeys(Map.of());
        await().until(lease::isInSync);
    }

    @Test
    void anEndWhileEtcdIsSilentIsOverInTimeAndSaysThatKeysMayBeLeft() throws Exception {
        LeasedKeys lease = held(lease(client()), KEYS);
        etcd.freeze();

        assertThat(lease.close(Duration.ofSeconds(1)).get()).isFalse();

        etcd.thaw();
        awaitKeys(Map.of());
    }

    @Test
    void withThreeMembersTheLeaderMayDieAndTheQuorumBeLost() {
        List<EtcdServer> members = EtcdServer.startCluster(3);
        members.forEach(this::closed);
        LeasedKeys lease =
                held(lease(connect(members.stream().map(EtcdServer::url).toArray(URI[]::new))), KEYS);
        EtcdServer leader =
                members.stream().filter(EtcdServer::isLeader).findFirst().orElseThrow();
        List<EtcdServer> rest = members.stream().filter(m -> m != leader).toList();

        leader.kill();
        await().during(TTL.multipliedBy(2))
                .atMost(Duration.ofSeconds(30))
                .ignoreExceptions()
                .until(() -> rest.get(0).all("/p/").equals(KEYS));
        rest.get(1).kill();
        await().atMost(Duration.ofSeconds(30)).until(() -> !lease.isInSync());
        leader.startAgain();

        await().ignoreExceptions().until(() -> leader.all("/p/").equals(KEYS));
        awaitOrder(lease);
    }
}
