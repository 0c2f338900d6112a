package io.github.rollcall.etcd;

import static io.github.rollcall.harness.MemoryEtcd.TIMED_OUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.etcd.internal.LeasedLock;
import io.github.rollcall.etcd.internal.LeasedLock.Acquired;
import io.github.rollcall.etcd.internal.LeasedLock.HeldBy;
import io.github.rollcall.etcd.internal.LeasedLock.Outcome;
import io.github.rollcall.tool.RollcallException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that a {@link LeasedLock} never has two holders. */
class LockRulesTest extends SimulatedEtcd {
    private static final String KEY = "/lock";
    private static final Outcome ACQUIRED = new Acquired();

    private final List<Outcome> renewals = new ArrayList<>();

    private LeasedLock lock(String holder) {
        return new LeasedLock(etcd, KEY, holder, TTL, host);
    }

    private LeasedLock held(String holder) {
        LeasedLock lock = lock(holder);
        assertThat(lock.tryAcquire()).isEqualTo(ACQUIRED);
        return lock;
    }

    private String holder() {
        return etcd.get(KEY).map(EtcdEntry::value).orElse("nobody");
    }

    @Test
    void theHolderKeepsTheLockUntilItReleases() {
        LeasedLock second = lock("second");
        assertThat(second.isHeld()).isFalse();
        LeasedLock first = held("first");
        assertThat(second.tryAcquire()).isEqualTo(new HeldBy("first"));
        assertThat(first.isHeld()).isTrue();
        assertThat(second.isHeld()).isFalse();

        second.release();
        assertThat(etcd.get(KEY).map(EtcdEntry::value)).contains("first");
        first.release();
        assertThat(first.isHeld()).isFalse();
        assertThat(second.tryAcquire()).isEqualTo(ACQUIRED);
    }

    @Test
    void aHolderGivesUpBeforeAnotherCanAcquire() {
        LeasedLock first = held("first");
        LeasedLock second = lock("second");
        pass(21);
        assertThat(first.isHeld()).isFalse();
        assertThat(second.tryAcquire()).isEqualTo(new HeldBy("first"));
        pass(9);
        assertThat(second.tryAcquire()).isEqualTo(ACQUIRED);
        assertThat(holder()).isEqualTo("second");
        assertThat(first.tryAcquire()).isEqualTo(new HeldBy("second"));
    }

    @Test
    void theHolderOfAnAbandonedLockLosesIt() {
        LeasedLock first = held("first");
        assertThat(lock("second").tryAcquire("first"::equals)).isEqualTo(ACQUIRED);
        assertThat(holder()).isEqualTo("second");
        assertThat(first.tryAcquire()).isEqualTo(new HeldBy("second"));
        assertThat(first.isHeld()).isFalse();
    }

    @Test
    void aLockThatChangesHandsMeanwhileIsNotTaken() {
        held("first");
        server.afterNext("Txn", () -> server.write(KEY, "third"));
        assertThat(lock("second").tryAcquire("first"::equals)).isEqualTo(new HeldBy("third"));
    }

    @Test
    void aLostResponseDoesNotLockTheHolderOut() {
        LeasedLock lock = lock("first");
        server.loseResponse("Txn");
        assertThatThrownBy(lock::tryAcquire).isInstanceOf(RollcallException.class);
        assertThat(lock.isHeld()).isFalse();
        assertThat(lock.tryAcquire()).isEqualTo(ACQUIRED);
        assertThat(count("Txn")).as("the key is not written again").isEqualTo(2);
        assertThat(holder()).isEqualTo("first");
    }

    @Test
    void afterAnOutageTheKeyMovesToANewLease() {
        LeasedLock lock = held("first");
        server.refuse("LeaseKeepAlive", TIMED_OUT);
        pass(10);
        assertThatThrownBy(lock::tryAcquire).isInstanceOf(RollcallException.class);
        pass(11);
        assertThat(lock.tryAcquire()).isEqualTo(ACQUIRED);
        pass(19);
        assertThat(lock.isHeld()).isTrue();
        assertThat(holder()).isEqualTo("first");
    }

    @Test
    void renewalsKeepTheLockUntilTheyAreStopped() {
        LeasedLock lock = held("first");
        lock.keepRenewed(outcome -> renewals.add(new HeldBy("a replaced listener")));
        lock.keepRenewed(renewals::add);
        pass(41);
        assertThat(renewals).hasSize(8).containsOnly(ACQUIRED);
        lock.stopRenewing();
        pass(28);
        assertThat(etcd.get(KEY).map(EtcdEntry::value)).contains("first");
        pass(1);
        assertThat(etcd.get(KEY).map(EtcdEntry::value)).isEmpty();
    }

    @Test
    void renewalsReportOutagesAndEndWithTheRelease() {
        LeasedLock lock = held("first");
        lock.keepRenewed(renewals::add);
        server.refuse("LeaseKeepAlive", TIMED_OUT);
        pass(6);
        server.recover();
        lock.release();
        pass(20);
        assertThat(renewals).singleElement().isInstanceOf(LeasedLock.Unknown.class);
        assertThat(etcd.get(KEY).map(EtcdEntry::value)).isEmpty();
    }
}
