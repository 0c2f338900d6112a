package io.github.rollcall.etcd;

import static io.github.rollcall.harness.MemoryEtcd.TIMED_OUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which keys {@link LeasedKeys} has in etcd after each kind of change and fault. It checks them every 8 to 10 seconds. */
class LeasedKeysRulesTest extends SimulatedEtcd {
    private static final Map<String, String> BOTH = Map.of("/a", "1", "/b", "2");
    private static final Status NO_SPACE =
            Status.RESOURCE_EXHAUSTED.withDescription("etcdserver: mvcc: database space exceeded");
    private static final Status DENIED = Status.PERMISSION_DENIED.withDescription("etcdserver: permission denied");

    private final List<Map<String, String>> deletions = new ArrayList<>();
    private int changes;
    private Runnable onDeletion = () -> {};
    private LeasedKeys keys;

    @BeforeEach
    void createKeys() {
        keys = new LeasedKeys(etcd, "test", TTL, Duration.ofMinutes(1), new LeasedKeys.Owner() {
            @Override
            public void deleted(Map<String, String> keysAndValues) {
                deletions.add(Map.copyOf(keysAndValues));
                onDeletion.run();
            }

            @Override
            public void changed() {
                changes++;
            }

            @Override
            public boolean isDeletionSignificant(String key) {
                return key.startsWith("/significant");
            }

            @Override
            public boolean isOptional(String key) {
                return key.startsWith("/optional");
            }

            @Override
            public String groupOf(String key) {
                return key.contains("/alone") ? key : "";
            }
        });
    }

    private void desire(Map<String, String> desired) {
        keys.setDesired(desired);
        pass(0);
    }

    private void assertSettled(Map<String, String> content) {
        assertThat(server.content()).isEqualTo(content);
        assertThat(keys.notInSyncBecause()).isNull();
        assertThat(keys.retryAt()).isNull();
        assertThat(server.leases()).containsExactly(keys.id());
    }

    @Test
    void keysOutliveTheTtlWithoutAnotherWrite() {
        keys.setDesired(BOTH);
        assertThat(keys.isInSync()).isFalse();
        pass(0);
        desire(BOTH);
        assertThat(server.requests()).containsExactly("LeaseGrant", "Txn");
        pass(40);
        assertSettled(BOTH);
        assertThat(count("LeaseKeepAlive")).isEqualTo(4);
        assertThat(List.of(count("Txn"), changes)).containsOnly(1);
    }

    @ParameterizedTest
    @CsvSource({"9, 0, 10", "10, 1, 1"})
    void theLeaseConfirmsManyKeysButNoSignificantKey(int others, int listings, int reads) {
        Map<String, String> desired = new HashMap<>(Map.of("/significant/alone", "1"));
        IntStream.range(0, others).forEach(number -> desired.put("/alone" + number, "1"));
        desire(desired);
        int before = count("Range");

        pass(11);

        assertThat(count("LeaseTimeToLive")).isEqualTo(listings);
        assertThat(count("Range") - before).isEqualTo(reads);
        assertSettled(desired);
    }

    @Test
    void aSlowCheckDoesNotDelayTheNextRenewal() {
        desire(BOTH);
        server.afterNext("Range", () -> pass(7));
        pass(20);
        assertThat(count("LeaseKeepAlive")).isEqualTo(2);
    }

    @Test
    void aChangeNeverLeavesADesiredKeyAbsent() {
        desire(BOTH);
        List<Map<String, String>> atRevocation = new ArrayList<>();
        server.afterNext("LeaseRevoke", () -> atRevocation.add(server.content()));
        Map<String, String> next = Map.of("/a", "1", "/c", "3");
        desire(next);
        assertThat(atRevocation).containsExactly(next);
        assertSettled(next);
        assertThat(changes).isEqualTo(2);
    }

    @Test
    void withoutKeysThereIsNoLeaseAndNoRequest() {
        desire(BOTH);
        desire(Map.of());
        pass(60);
        assertThat(server.requests()).containsExactly("LeaseGrant", "Txn", "LeaseRevoke");
        assertThat(keys.isInSync()).isTrue();
        assertThat(keys.id()).isZero();
    }

    @ParameterizedTest(name = "{0} keys")
    @CsvSource({"100, 1", "250, 3"})
    void manyKeysAreWrittenInPartsWithRenewalsBetween(int size, int transactions) {
        Map<String, String> many = new HashMap<>();
        while (many.size() < size) {
            many.put("/" + many.size(), "");
        }
        desire(many);
        assertSettled(many);
        assertThat(List.of(count("Txn"), count("LeaseKeepAlive") + 1)).containsOnly(transactions);
    }

    @Test
    void aLostLeaseIsReplacedAndIsNoDeletion() {
        desire(BOTH);
        server.afterNext("LeaseKeepAlive", server::loseLeases);
        pass(12);
        assertSettled(BOTH);
        assertThat(keys.losses()).isOne();
        assertThat(deletions).isEmpty();
    }

    @Test
    void anOutageIsRetriedAndEndsTheTrustInTheKeys() {
        desire(BOTH);
        server.refuse("LeaseKeepAlive", TIMED_OUT);
        pass(19);
        assertThat(keys.isInSync()).isTrue();
        pass(2);
        assertThat(keys.notInSyncBecause()).contains("timed out");
        Instant now = host.instant();
        assertThat(keys.retryAt()).isBetween(now.minusMillis(1), now.plusSeconds(5));
        server.recover();
        pass(5);
        assertSettled(BOTH);
        assertThat(keys.losses()).isZero();
    }

    @Test
    void aDeletedKeyIsReportedAndWrittenAgain() {
        desire(BOTH);
        server.delete("/a");
        pass(10);
        assertThat(deletions).containsExactly(Map.of("/a", "1"));
        assertSettled(BOTH);
    }

    @Test
    void anOwnerCanAcceptADeletion() {
        desire(BOTH);
        onDeletion = () -> keys.setDesired(Map.of("/b", "2"));
        server.delete("/a");
        pass(10);
        assertSettled(Map.of("/b", "2"));
        assertThat(count("Txn")).isOne();

        onDeletion = () -> keys.setDesired(Map.of());
        server.delete("/b");
        pass(10);
        assertThat(server.leases()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"/significant, 1", "/a, 0"})
    void onlyASignificantDeletionIsReportedBeforeAChange(String key, int reports) {
        desire(Map.of(key, "1"));
        server.delete(key);
        desire(BOTH);
        assertThat(deletions).hasSize(reports);
    }

    @Test
    void anOverwrittenKeyIsLeftAloneUntilItIsDeleted() {
        desire(BOTH);
        server.write("/a", "theirs");
        pass(10);
        desire(Map.of("/a", "1", "/c", "3"));
        assertSettled(Map.of("/a", "theirs", "/c", "3"));
        server.delete("/a");
        pass(10);
        assertSettled(Map.of("/a", "1", "/c", "3"));
    }

    @ParameterizedTest(name = "{0} after {1}")
    @CsvSource({"new value, no space, false", "new key, no space, true", "new value, timeout, true"})
    void onlyOutdatedKeysAreWithdrawnAfterARefusal(String change, String failure, boolean isKept) {
        Map<String, String> first = Map.of("/a", "1");
        desire(first);
        server.refuse("Txn", failure.equals("timeout") ? TIMED_OUT : NO_SPACE);
        Map<String, String> next = change.equals("new key") ? BOTH : Map.of("/a", "changed");
        desire(next);
        assertThat(server.content()).isEqualTo(isKept ? first : Map.of());
        assertThat(keys.isInSync()).isFalse();
        assertThat(server.leases()).hasSize(isKept ? 2 : 0);
        server.recover();
        pass(5);
        assertSettled(next);
    }

    @Test
    void anEtcdThatOnlyRenewsKeepsTheOldKeysBeyondTheTtl() {
        desire(BOTH);
        server.refuse("Txn", TIMED_OUT);
        server.refuse("LeaseGrant", TIMED_OUT);
        desire(Map.of("/a", "changed"));
        pass(40);
        assertThat(server.content()).isEqualTo(BOTH);
        server.recover();
        pass(10);
        assertSettled(Map.of("/a", "changed"));
        assertThat(keys.losses()).isZero();
    }

    @Test
    void aDeletedKeyIsOutOfSyncUntilItIsWrittenAgain() {
        desire(BOTH);
        server.refuse("Txn", TIMED_OUT);
        server.delete("/a");
        pass(10);
        assertThat(keys.isInSync()).isFalse();
        pass(10);
        assertThat(keys.isInSync()).isFalse();
        server.recover();
        pass(10);
        assertSettled(BOTH);
    }

    @Test
    void anAcceptedDeletionOutlastsALostLease() {
        desire(BOTH);
        onDeletion = () -> keys.setDesired(Map.of("/b", "2"));
        server.delete("/a");
        pass(10);
        server.loseLeases();
        pass(20);
        assertSettled(Map.of("/b", "2"));
        desire(BOTH);
        assertSettled(BOTH);
    }

    @Test
    void aDeletionDuringALongOutageIsStillReported() {
        desire(BOTH);
        onDeletion = () -> keys.setDesired(Map.of());
        server.refuse("LeaseKeepAlive", TIMED_OUT);
        server.delete("/a");
        pass(21);
        assertThat(keys.isInSync()).isFalse();
        server.recover();
        pass(8);
        assertThat(deletions).containsExactly(Map.of("/a", "1"));
        assertThat(server.content()).isEmpty();
        assertThat(keys.isInSync()).isTrue();
    }

    @Test
    void aKeyIsLeftToAnotherHolderUntilItIsDesiredAgain() {
        desire(BOTH);
        Map<String, String> theirs = Map.of("/a", "theirs");
        LeasedKeys other = anotherHolder(theirs);
        pass(20);
        assertThat(server.content()).isEqualTo(Map.of("/a", "theirs", "/b", "2"));
        desire(Map.of());
        assertThat(server.content()).isEqualTo(theirs);
        desire(BOTH);
        pass(20);
        assertThat(server.content()).isEqualTo(BOTH);
        desire(Map.of());
        pass(10);
        assertThat(server.content()).isEqualTo(theirs);
        assertThat(other.losses()).isZero();
    }

    @Test
    void twoHoldersOfTheSameKeysDoNotFight() {
        desire(BOTH);
        Map<String, String> theirs = Map.of("/a", "theirs", "/b", "2");
        LeasedKeys other = anotherHolder(theirs);
        pass(10);
        etcd.ask(client -> client.getLeaseClient().revoke(keys.id()));
        pass(20);
        assertThat(keys.losses()).isOne();
        assertThat(server.content()).isEqualTo(theirs);

        server.loseLeases();
        pass(20);
        int writes = count("Txn");
        pass(40);
        assertThat(count("Txn")).isEqualTo(writes);
        assertThat(server.content()).containsOnlyKeys("/a", "/b");
        assertThat(List.of(keys.isInSync(), other.isInSync())).containsOnly(true);
    }

    @Test
    void oneRequestFindsAllKeysThatAnotherClientHasTaken() {
        Map<String, String> many = new HashMap<>();
        while (many.size() < 300) {
            many.put("/p/" + many.size(), "");
        }
        desire(many);
        many.keySet().forEach(key -> server.write(key, "theirs"));
        int renewals = count("LeaseKeepAlive");
        pass(40);
        assertThat(count("Range")).isBetween(1, count("LeaseKeepAlive") - renewals);
    }

    private LeasedKeys anotherHolder(Map<String, String> desired) {
        LeasedKeys other = new LeasedKeys(etcd, "other", TTL, TTL, () -> {}, () -> {});
        other.setDesired(desired);
        pass(0);
        return other;
    }

    @Test
    void aWriteWhoseResponseWasLostLeavesNothingBehind() {
        server.loseResponse("Txn");
        desire(BOTH);
        desire(Map.of("/c", "3"));
        assertSettled(Map.of("/c", "3"));
    }

    @Test
    void aDeniedOptionalKeyDoesNotHoldBackTheOthers() {
        server.refuseKey("/optional1", DENIED);
        desire(Map.of("/a", "1", "/optional1", "", "/optional2", ""));
        pass(10);
        assertSettled(Map.of("/a", "1", "/optional2", ""));
        assertThat(keys.denied()).containsExactly("/optional1");
        assertThat(deletions).isEmpty();
    }

    @Test
    void anotherRefusalDoesNotMarkAnOptionalKeyAsDenied() {
        Map<String, String> all = Map.of("/a", "1", "/optional", "");
        server.refuseKey("/optional", Status.INVALID_ARGUMENT.withDescription("etcdserver: user name is empty"));
        desire(all);
        assertThat(keys.denied()).isEmpty();

        server.recover();
        pass(60);

        assertSettled(all);
    }

    @Test
    void aDeniedOptionalKeyIsWrittenAloneAfterAGrant() {
        Map<String, String> all = Map.of("/a", "1", "/optional", "");
        server.refuseKey("/optional", DENIED);
        desire(all);
        long lease = keys.id();
        int writes = count("Txn");
        pass(400);
        assertThat(count("Txn")).as("one attempt in 5 minutes").isEqualTo(writes + 1);
        assertThat(changes).isOne();

        server.recover();
        pass(300);

        assertSettled(all);
        assertThat(keys.denied()).isEmpty();
        assertThat(keys.id()).isEqualTo(lease);
        assertThat(changes).isEqualTo(2);
        assertThat(deletions).isEmpty();
    }

    @Test
    void aDeniedRequiredKeyIsAFailureThatReusesItsLease() {
        server.refuseKey("/a", DENIED);
        desire(Map.of("/a", "1", "/optional", ""));
        pass(5);
        assertThat(server.content()).isEmpty();
        assertThat(keys.notInSyncBecause()).contains("permission denied");
        assertThat(count("LeaseGrant")).isOne();
    }

    @Test
    void closingIsCompleteOnlyWhenTheKeysAreGone() {
        desire(BOTH);
        server.refuse("LeaseRevoke", TIMED_OUT);
        CompletableFuture<Boolean> closed = keys.close(Duration.ofMinutes(10));
        desire(Map.of("/c", "3"));
        pass(5);
        assertThat(closed).isNotDone();
        server.recover();
        pass(1);
        assertThat(closed).isCompletedWithValue(true);
        assertThat(server.content()).isEmpty();
    }

    @Test
    void theShortConstructorReportsDeletionsAndChanges() {
        List<String> calls = new ArrayList<>();
        keys = new LeasedKeys(etcd, "test", TTL, TTL, () -> calls.add("deleted"), () -> calls.add("changed"));
        desire(BOTH);
        server.delete("/a");
        pass(10);
        assertThat(calls).containsExactly("changed", "deleted", "changed");
        server.refuseKey("/c", DENIED);
        desire(Map.of("/c", "3"));
        assertThat(keys.isInSync()).isFalse();
    }
}
