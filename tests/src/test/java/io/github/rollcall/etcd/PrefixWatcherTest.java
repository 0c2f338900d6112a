package io.github.rollcall.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResponseHeader;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.net.URI;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@link PrefixWatcher}: what it promises, on a real etcd and over connections that break. */
@Order(2)
class PrefixWatcherTest extends PrefixWatcherScene {
    private static final ThrowingConsumer<String> IS_CHANGE =
            told -> assertThat(told).isEqualTo("changed");
    private static final ThrowingConsumer<String> IS_RESET =
            told -> assertThat(told).startsWith("the etcd cluster was replaced or restored from a backup: ");

    // --- reading

    @Test
    void readsPagesAtOneRevisionAndTheRestByTheWatch() {
        putMany(etcd, 0, 12_000);
        Map<String, Long> before = revisions(writer);
        proxy.meanwhile("kv/range", () -> {
            etcd.put(key(0), "on the page that was read");
            writer.transaction().delete(key(1)).commit();
            etcd.put(key(11_999), "on a page yet to come");
            writer.transaction().delete(key(7_000)).commit();
            etcd.put(A, "");
        });

        run(prefix(proxy.url()));

        awaitAllOf(etcd);
        assertThat(told.changes.get(0)).isEqualTo(before);
        assertThat(told.since()).containsOnlyKeys(key(0), key(1), key(11_999), key(7_000), A);
    }

    @Test
    void noTwoKeysAreEverOneWhateverBytesTheyHave() {
        for (int last : List.of(0, 0x7f, 0xc3, 0xfe, 0xff)) {
            JsonObject put = new JsonObject();
            put.addProperty("key", Base64.getEncoder().encodeToString(new byte[] {'/', 'p', '/', (byte) last}));
            etcd.ask("kv/put", put);
        }

        prefix(etcd.url()).readOnce();

        assertThat(told.now).containsOnlyKeys(P + '\0', P + '\u007f', P + '\u00c3', P + '\u00fe', P + '\u00ff');
    }

    @Test
    void whatIsCompactedInTheMidstOfReadingHasToBeReadAnew() {
        putMany(etcd, 0, TWO_PAGES);
        PrefixWatcher prefix = prefix(proxy.url());
        proxy.meanwhile("kv/range", () -> {
            writer.transaction().delete(key(0)).commit();
            etcd.compact();
        });

        assertFails(ExitCode.TEMPORARY, prefix);
        prefix.readOnce();

        awaitAllOf(etcd);
    }

    @Test
    void thePagesOfTwoEtcdsAreNotTakenForOne() {
        EtcdServer other = etcd();
        putMany(etcd, 0, TWO_PAGES);
        putMany(other, 10_000, 16_000);
        PrefixWatcher prefix = prefix(proxy.url());
        proxy.meanwhile("kv/range", () -> proxy.turnTo(other));

        assertFails(ExitCode.TEMPORARY, prefix);
        prefix.readOnce();

        awaitAllOf(other);
        assertThat(told.inOrder).satisfiesExactly(IS_RESET, IS_CHANGE);
    }

    @Test
    void aGarbledPageIsAFailureAndNothingIsTold() {
        putMany(etcd, 0, TWO_PAGES);
        PrefixWatcher prefix = prefix(proxy.url());
        proxy.garble("kv/range", "<html>");
        proxy.pass("kv/range").garble("kv/range", "");
        proxy.pass("kv/range").cutAnswer("kv/range");
        proxy.pass("kv/range").loseAnswer("kv/range");

        for (int attempt = 1; attempt <= 4; attempt++) {
            assertFails(ExitCode.UNAVAILABLE, prefix);
        }
        prefix.readOnce();
        awaitAllOf(etcd);
    }

    private void assertFails(int exit, PrefixWatcher prefix) {
        RollcallException failure = catchThrowableOfType(RollcallException.class, prefix::readOnce);
        assertThat(failure).isNotNull();
        assertThat(failure.exit()).isEqualTo(exit);
        assertThat(told.changes).isEmpty();
    }

    // --- watching

    @Test
    void tellsATransactionOrADeletedRangeTogether() {
        run(prefix(etcd.url()));

        putMany(etcd, 0, 100);
        awaitAllOf(etcd);
        writer.deleteAll(P);
        await().until(told.now::isEmpty);

        assertThat(told.changes.stream().map(Map::size)).containsExactly(0, 100, 100);
    }

    @Test
    @Tag("servers")
    void whatWasCompactedBehindItsBackIsReadAgain() {
        etcd.put(A, "");
        etcd.put(B, "");
        // After the reading, and before the watch that is to go on from there.
        proxy.meanwhile("kv/range", () -> {
            writer.transaction().delete(A).commit();
            etcd.put(B, "again");
            etcd.put(C, "");
            etcd.compact();
        });

        PrefixWatcher prefix = run(prefix(proxy.url()));

        awaitAllOf(etcd);
        etcd.put(D, "");
        awaitAllOf(etcd);
        assertThat(prefix.problem()).isNull();
        assertThat(told.inOrder).as("it was not restored").containsOnly("changed");
    }

    @Test
    void aDeletionThatEtcdLeftOutOfAWatchIsNoRestore() {
        etcd.put(A, "");
        etcd.put(B, "");
        // Before 3.4.34 and 3.5.15 a watch from the revision of a deletion on misses it, when that was compacted.
        proxy.meanwhile("kv/range", () -> {
            writer.transaction().delete(A).commit();
            etcd.compact();
        });
        run(prefix(proxy.url()));
        etcd.put(C, "");
        await().until(() -> told.now.containsKey(C));

        proxy.endWatches();

        awaitAllOf(etcd);
        assertThat(told.inOrder).containsOnly("changed");
    }

    @Test
    void afterABrokenWatchOnlyWhatHasChangedIsTold() {
        putMany(etcd, 0, 12_000);
        run(prefix(proxy.url()));
        await().until(() -> proxy.done("watch") == 1);

        proxy.endWatches();
        await().until(() -> proxy.done("watch") == 2);
        etcd.put(key(0), "again");

        awaitAllOf(etcd);
        assertThat(told.since()).containsOnlyKeys(key(0));
    }

    @Test
    void retriesAGarbledWatchAndTellsNothing() {
        etcd.put(A, "");
        proxy.garble("watch", "<html>").garble("watch", "").cutAnswer("watch");

        PrefixWatcher prefix = run(prefix(proxy.url()));

        // The one that was cut, and one that is in order.
        await().until(() -> proxy.done("watch") >= 2);
        assertThat(told.changes).hasSize(1);
        assertThat(prefix.problem()).isNull();
        etcd.put(B, "");
        awaitAllOf(etcd);
    }

    @Test
    void aSilentWatchIsNotTrustedForLongerThanWasSaid() {
        etcd.put(A, "");
        etcd.put(B, "");
        run(prefix(SHORT, proxy.url()));

        proxy.muteWatches();
        etcd.put(C, "");
        awaitAllOf(etcd);
        writer.transaction().delete(B).commit();
        awaitAllOf(etcd);
        etcd.put(D, "");
        writer.transaction().delete(D).commit();
        writer.transaction().delete(C).commit();
        awaitAllOf(etcd);
    }

    @Test
    void aKeyIsReportedWhileACheckIsStillRunning() {
        etcd.put(A, "");
        PrefixWatcher prefix = run(prefix(proxy.url()));
        await().until(() -> proxy.done("watch") == 1);
        AtomicBoolean wasReported = new AtomicBoolean();
        proxy.meanwhile("kv/range", () -> {
            etcd.put(B, "");
            await().until(() -> told.now.containsKey(B));
            wasReported.set(true);
        });
        AtomicBoolean hasCaughtUp = new AtomicBoolean();

        prefix.catchUp(() -> hasCaughtUp.set(true));

        await().untilTrue(hasCaughtUp);
        assertThat(wasReported).isTrue();
        assertThat(proxy.done("kv/range")).as("the first read and the check").isEqualTo(2);
    }

    @Test
    void aCheckOfSeveralPagesAgreesWithTheWatch() {
        putMany(etcd, 0, 26_000);
        PrefixWatcher prefix = run(prefix(proxy.url()));
        writer.transaction()
                .delete(key(1))
                .put(key(2), "again")
                .put(P + "\u00e9", "")
                .commit();
        await().until(() -> !told.now.containsKey(key(1)));
        int before = proxy.done("kv/range");
        AtomicBoolean hasCaughtUp = new AtomicBoolean();

        prefix.catchUp(() -> hasCaughtUp.set(true));

        await().untilTrue(hasCaughtUp);
        assertThat(proxy.done("kv/range") - before)
                .as("two pages, and no full read")
                .isEqualTo(2);
    }

    @Test
    void catchingUpFindsWhatASilentWatchHasMissed() {
        etcd.put(A, "");
        PrefixWatcher prefix = run(prefix(proxy.url()));
        await().until(() -> proxy.done("watch") == 1);
        proxy.muteWatches();
        writer.transaction().delete(A).put(B, "").commit();
        AtomicReference<Set<String>> known = new AtomicReference<>();

        prefix.catchUp(() -> known.set(Set.copyOf(told.now.keySet())));

        await().until(known::get, Set.of(B)::equals);
    }

    @Test
    void whatTheListenerCouldNotTakeIsToldAgain() {
        told.refusesNext = true;
        etcd.put(A, "");
        run(prefix(etcd.url()));

        told.refusesNext = true;
        writer.transaction().delete(A).put(B, "").commit();

        awaitAllOf(etcd);
        assertThat(told.since()).isEqualTo(Map.of(A, PrefixWatcher.DELETED, B, etcd.revision()));
    }

    @Test
    void endsWhenItsThreadIsInterrupted() {
        run(prefix(SHORT, etcd.url()));

        runner.interrupt();

        await().until(() -> !runner.isAlive());
    }

    // --- another etcd, or none

    @Test
    void aWatchOfAnotherClusterIsNotBelieved() {
        etcd.put(A, "");
        EtcdServer other = etcd();
        putMany(other, 0, 1_000);
        proxy.meanwhile("kv/range", () -> proxy.turnTo(other));

        run(prefix(proxy.url()));

        awaitAllOf(other);
        assertThat(told.inOrder).satisfiesExactly(IS_CHANGE, IS_RESET, IS_CHANGE);
    }

    @ParameterizedTest
    @CsvSource({
        "a, 0, 'the etcd cluster was replaced or restored from a backup: its cluster ... and its revision 3, and ... and 2 now'",
        // Meanwhile it has overtaken, and only the keys are known to be older.
        "a, 9, etcd was restored from a backup: key revisions decreased",
        // They are as many, and as old, as they were.
        "c d, 9, etcd was restored from a backup: key revisions decreased"
    })
    void anEtcdThatWasPutBackIsToldBeforeWhatHasChangedByIt(String keys, int more, String why) {
        etcd.put(B, "");
        etcd.put(A, "");
        PrefixWatcher prefix = prefix(etcd.url());
        prefix.readOnce();

        etcd.kill();
        etcd.loseData();
        etcd.startAgain();
        List.of(keys.split(" ")).forEach(key -> etcd.put(P + key, ""));
        IntStream.range(0, more).forEach(n -> etcd.put("/q", ""));
        prefix.readOnce();

        awaitAllOf(etcd);
        assertThat(told.inOrder).containsExactly("changed", why, "changed");
    }

    @Test
    void aRevisionThatGrewTooFastIsOfARestoredEtcd() {
        etcd.put(A, "");
        PrefixWatcher prefix = prefix(proxy.url());
        prefix.readOnce();

        proxy.change(
                "kv/range",
                RangeResponse.newBuilder()
                        .setHeader(ResponseHeader.newBuilder().setRevision(1_000_000_000))
                        .build());
        prefix.readOnce();

        assertThat(told.inOrder)
                .startsWith(
                        "changed",
                        "the etcd cluster was replaced or restored from a backup: its cluster ... and its revision 2, and ... and 1000000000 now");
    }

    @Test
    void anotherClusterIsToldBeforeWhatHasChangedByItAlsoLater() {
        EtcdServer other = etcd();
        etcd.put(A, "");
        putMany(other, 0, TWO_PAGES);
        PrefixWatcher prefix = prefix(proxy.url());
        prefix.readOnce();

        proxy.turnTo(other).pass("kv/range").loseAnswer("kv/range");
        assertThat(catchThrowableOfType(RollcallException.class, prefix::readOnce))
                .isNotNull();
        prefix.readOnce();

        awaitAllOf(other);
        assertThat(told.inOrder).satisfiesExactly(IS_CHANGE, IS_RESET, IS_CHANGE);
    }

    @Test
    void anEtcdThatIsStartedAgainIsWatchedOn() {
        etcd.put(A, "");
        PrefixWatcher prefix = run(prefix(etcd.url()));

        etcd.kill();
        await().until(() -> prefix.problem() != null);
        assertThat(prefix.problem().exit()).isEqualTo(ExitCode.UNAVAILABLE);
        Instant heard = prefix.lastContact();
        etcd.startAgain();
        etcd.put(B, "");

        awaitAllOf(etcd);
        await().until(() -> prefix.problem() == null);
        assertThat(prefix.lastContact()).isAfter(heard);
        assertThat(told.inOrder).containsExactly("changed", "changed");
    }

    @Test
    void aMemberThatFallsSilentIsLeftForAnotherAndSoIsOneThatIsAlone() {
        List<EtcdServer> members = EtcdServer.startCluster(3);
        members.forEach(this::closed);
        EtcdServer last = members.get(2);
        PrefixWatcher prefix =
                run(prefix(SHORT, members.stream().map(EtcdServer::url).toArray(URI[]::new)));

        members.get(0).freeze();
        awaitToldWhenPut(last, A);
        members.get(1).kill();
        await().until(() -> prefix.problem() != null);
        members.get(0).thaw();
        awaitToldWhenPut(last, B);

        await().until(() -> prefix.problem() == null);
        assertThat(told.inOrder).containsOnly("changed");
    }

    /** While there is no leader a put fails, and may be done nevertheless. */
    private void awaitToldWhenPut(EtcdServer member, String key) {
        await().ignoreExceptions().until(() -> {
            if (!member.all(P).containsKey(key)) {
                member.put(key, "");
            }
            return told.now.containsKey(key);
        });
    }
}
