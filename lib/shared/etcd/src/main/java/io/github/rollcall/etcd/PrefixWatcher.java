package io.github.rollcall.etcd;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.common.exception.CompactedException;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchEvent;
import io.etcd.jetcd.watch.WatchEvent.EventType;
import io.etcd.jetcd.watch.WatchResponse;
import io.github.rollcall.etcd.internal.ReportedKeys;
import io.github.rollcall.tool.DaemonThreads;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RetryPolicies;
import io.github.rollcall.tool.RollcallException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Reads the etcd keys that have a prefix at one revision, and then watches them. The listener receives the modification revision
 * of each key, but not its value.
 *
 * <p>A watch can stop delivering events and still look alive. At every {@code recheck} interval, a second thread therefore reads
 * a checksum of all keys while the watch continues. If the checksum differs from the watcher's own, or if the watch has ended, the
 * keys are read again and the listener receives the changes that it missed.
 *
 * <p>The listeners run on the thread that calls {@link #run()} or {@link #readOnce()}. The other methods are thread-safe.
 */
@NullMarked
public final class PrefixWatcher {
    /** Stands in place of the revision of a deleted key. */
    public static final long DELETED = 0;

    private static final int PAGE = 5_000;
    /** etcd scans all remaining keys for every page, so a large range gets larger pages instead of more pages. */
    private static final int PAGES = 20;

    /** Maps each byte to one character, so that different keys stay different whatever bytes they contain. */
    private static final Charset KEY_CHARSET = StandardCharsets.ISO_8859_1;

    private static final Duration LONGEST_RECHECK = Duration.ofMinutes(1);

    /** What the watching thread waits for. */
    private sealed interface Event {
        record Changed(WatchResponse response) implements Event {}

        record Failed(Throwable cause) implements Event {}

        record CheckRequested() implements Event {}

        record Checked(CompletableFuture<KeyChecksum> result) implements Event {}
    }

    /** What follows when a watch has ended without an error. */
    private enum Next {
        WATCH_AGAIN,
        READ_AGAIN
    }

    /** The first failure since the last successful read, with the Raft term of the last response before it. */
    private record Interruption(long nanoTime, long term) {}

    private final EtcdConnection etcd;
    private final ByteSequence prefix;
    /** The first key after the range. */
    private final ByteSequence end;

    private final Duration recheck;
    private final Consumer<Map<String, Long>> changed;
    private final Consumer<String> reset;
    private final OutageLog outage = new OutageLog(Log.of("etcd"));

    /** The keys that the listener knows. */
    private KeyRevisions known = new KeyRevisions();
    /** The checksum of {@link #known}. */
    private long checksum;

    /** The Raft term of the last read or check. */
    private long term;

    private Optional<Interruption> interruption = Optional.empty();
    /** The revision up to which the listener knows everything, or 0 if it knows nothing of this cluster. */
    private volatile long reported;

    private volatile EtcdState state = EtcdState.UNKNOWN;
    private volatile Instant lastContact = Instant.EPOCH;
    /** The events of the current watch. */
    private volatile BlockingQueue<Event> events = new LinkedBlockingQueue<>();
    /** The callbacks of {@link #catchUp} that wait for a read to begin. */
    private final BlockingQueue<Runnable> waitingForRead = new LinkedBlockingQueue<>();
    /** The callbacks of {@link #catchUp} that wait for a read to succeed. */
    private final List<Runnable> waitingForResult = new ArrayList<>();

    /**
     * Creates a watcher. It makes no request yet.
     *
     * @param prefix the beginning of the keys in ASCII, such as {@code /lbManager/}
     * @param recheck how often the watch is verified. Values above one minute count as one minute.
     * @param changed receives the modification revisions of keys, or {@link #DELETED}. The first call has all keys. Later calls
     *     have the changes, and one transaction is never split. The map is valid only during the call.
     * @param reset receives a sentence when the etcd cluster was replaced or restored, before the resulting changes are reported
     */
    public PrefixWatcher(
            EtcdConnection etcd,
            String prefix,
            Duration recheck,
            Consumer<Map<String, Long>> changed,
            Consumer<String> reset) {
        this.etcd = etcd;
        this.prefix = EtcdConnection.bytes(prefix);
        int last = prefix.length() - 1;
        this.end = EtcdConnection.bytes(prefix.substring(0, last) + (char) (prefix.charAt(last) + 1));
        this.recheck = Collections.min(List.of(recheck, LONGEST_RECHECK));
        this.changed = changed;
        this.reset = reset;
    }

    /** Reads and watches until the thread is interrupted. A failure is logged once and retried. */
    public void run() {
        try {
            while (!Thread.currentThread().isInterrupted()) {
                try {
                    readOnce();
                    outage.recovered();
                    Next next;
                    do {
                        next = watch();
                    } while (next == Next.WATCH_AGAIN);
                } catch (RollcallException f) {
                    if (!Thread.currentThread().isInterrupted()) {
                        interruption =
                                interruption.or(() -> Optional.of(new Interruption(etcd.timeline.nanoTime(), term)));
                        outage.failed(f);
                    }
                    Thread.sleep(RetryPolicies.SERVICE.delay(outage.failures()).toMillis());
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns the time of etcd's last response. */
    public Instant lastContact() {
        return lastContact;
    }

    /** Returns the reason why etcd cannot be read, or null if it can. */
    public @Nullable RollcallException problem() {
        return outage.current();
    }

    /** Returns the cluster and the revision of the last response, with the time of the last read. */
    public EtcdState state() {
        return state;
    }

    /** Returns true if the listener knows everything up to a revision. If it does not, the keys are verified immediately. */
    public boolean hasReached(long revision) {
        boolean isReached = reported >= revision;
        if (!isReached) {
            catchUp(() -> {});
        }
        return isReached;
    }

    /**
     * Verifies the keys immediately, and runs the callback once the listener knows everything that was written before this call.
     * The callback runs on the watching thread and must be quick.
     */
    public void catchUp(Runnable callback) {
        waitingForRead.add(callback);
        events.add(new Event.CheckRequested());
    }

    /**
     * Reads all keys and reports the changes. A command that does not watch calls only this method.
     *
     * @throws RollcallException if etcd cannot be read
     */
    public void readOnce() {
        waitingForRead.drainTo(waitingForResult);
        KeyRevisions current = new KeyRevisions();
        long revision = readInto(current);
        KeyRevisions changes = known.isEmpty() ? current : changesTo(current);
        // The listener already knows every key that was written up to that revision.
        if (reported > 0 && changes.values().stream().anyMatch(r -> r != DELETED && r <= reported)) {
            reset("etcd was restored from a backup: key revisions decreased");
        }
        if (!changes.isEmpty() || reported == 0) {
            // If the listener fails, the changes remain unknown and are reported again.
            changed.accept(new ReportedKeys(changes));
        }
        interruption = Optional.empty();
        known = current;
        checksum = 0;
        current.forEach((key, modified) -> checksum += KeyChecksum.hash(key, modified));
        caughtUpTo(revision);
    }

    /** Returns the gap in which the changes that are being reported were made. Only the watcher's listener may call this. */
    public WatchGap gap() {
        return interruption
                .map(start -> new WatchGap(etcd.timeline.since(start.nanoTime()), start.term() != term))
                .orElse(WatchGap.NONE);
    }

    /** Reads all pages at one revision, and returns that revision. */
    private long readInto(KeyRevisions keys) {
        RangeRequest.Builder request = KeyPage.request(bytes(prefix), bytes(end), PAGE);
        while (true) {
            KeyPage<PageOfKeys> page = KeyPage.read(etcd, request.build(), PageOfKeys::new);
            boolean isFirst = request.getRevision() == 0;
            if (detectReset(page.header()) && !isFirst) {
                throw new RollcallException(ExitCode.TEMPORARY, "etcd's cluster id changed while its keys were read");
            }
            if (isFirst) {
                request.setRevision(page.header().getRevision()).setLimit(Math.max(PAGE, page.total() / PAGES));
            }
            // The listener may store the names that it already knows, so they are not replaced with copies.
            KeyRevisions read = page.keys().revisions;
            read.visitAll(
                    (folder, name, revision) -> copy(read, keys, folder, known.sharedName(folder, name), revision));
            if (!page.hasMore()) {
                return request.getRevision();
            }
            request.setKey(page.nextKey());
        }
    }

    private static final class PageOfKeys implements KeyPage.Collector {
        private final KeyRevisions revisions = new KeyRevisions();

        @Override
        public void add(byte[] key, int length, long revision, long lease) {
            put(revisions, new String(key, 0, length, KEY_CHARSET), revision, lease);
        }
    }

    private static void put(KeyRevisions keys, String key, long revision, long lease) {
        String folder = KeyRevisions.folderOf(key);
        String name = KeyRevisions.nameOf(key);
        keys.put(folder, name, revision);
        if (lease != 0) {
            keys.noteLease(folder, name);
        }
    }

    private static void copy(KeyRevisions from, KeyRevisions to, String folder, String name, long revision) {
        to.put(folder, name, revision);
        if (from.hasLease(folder, name)) {
            to.noteLease(folder, name);
        }
    }

    private KeyRevisions changesTo(KeyRevisions current) {
        KeyRevisions changes = new KeyRevisions();
        current.visitAll((folder, name, revision) -> {
            if (!Long.valueOf(revision).equals(known.get(folder.concat(name)))) {
                copy(current, changes, folder, name, revision);
            }
        });
        known.keySet().stream().filter(key -> !current.containsKey(key)).forEach(key -> changes.put(key, DELETED));
        return changes;
    }

    /** Records who responded, and returns true if the cluster was replaced or restored. */
    private boolean detectReset(ResponseHeader header) {
        EtcdState before = state;
        term = header.getRaftTerm();
        lastContact = Instant.now();
        state = new EtcdState(Long.toUnsignedString(header.getClusterId()), header.getRevision(), lastContact);
        String reason = state.resetSince(before);
        if (reason != null) {
            reset(reason);
        }
        return reason != null;
    }

    private void reset(String reason) {
        reported = 0;
        reset.accept(reason);
    }

    private void caughtUpTo(long revision) {
        reported = revision;
        waitingForResult.forEach(Runnable::run);
        waitingForResult.clear();
    }

    private static ByteString bytes(ByteSequence key) {
        return ByteString.copyFrom(key.getBytes());
    }

    /**
     * Reports changes until the watch has to be replaced.
     *
     * @throws RollcallException if the watch or a check failed
     */
    private Next watch() throws InterruptedException {
        BlockingQueue<Event> queue = new LinkedBlockingQueue<>();
        events = queue;
        // jetcd reopens a failed watch without saying what it missed, so the first failure ends the watch here.
        Watch.Listener listener = Watch.listener(
                response -> queue.add(new Event.Changed(response)),
                cause -> queue.add(new Event.Failed(cause)),
                () -> queue.add(
                        new Event.Failed(new RollcallException(ExitCode.UNAVAILABLE, "the etcd watch was closed"))));
        WatchOption option = WatchOption.builder()
                .withRevision(reported + 1)
                .withRequireLeader(true)
                .withRange(end)
                .build();
        Watch.Watcher watcher = etcd.ask(
                c -> CompletableFuture.completedFuture(c.getWatchClient().watch(prefix, option, listener)));
        try {
            return follow(queue);
        } finally {
            watcher.close();
        }
    }

    private Next follow(BlockingQueue<Event> queue) throws InterruptedException {
        Check check = null;
        long nextCheck = System.nanoTime() + recheck.toNanos();
        boolean hasDelivered = false;
        while (true) {
            if (check == null && (nextCheck - System.nanoTime() <= 0 || !waitingForRead.isEmpty())) {
                check = startCheck(queue);
            }
            Event event =
                    check == null ? queue.poll(nextCheck - System.nanoTime(), TimeUnit.NANOSECONDS) : queue.take();
            switch (event) {
                // The next round starts the check that is due or was requested.
                case null -> {}
                case Event.CheckRequested _ -> {}
                case Event.Changed(WatchResponse response) -> {
                    if (!apply(response)) {
                        return Next.READ_AGAIN;
                    }
                    hasDelivered = true;
                    if (check != null) {
                        check.checksums().put(reported, checksum);
                    }
                }
                case Event.Failed(CompactedException _) -> {
                    return Next.READ_AGAIN;
                }
                case Event.Failed(Throwable cause) -> throw etcd.failure(cause);
                case Event.Checked(CompletableFuture<KeyChecksum> result) -> {
                    if (check == null) {
                        continue;
                    }
                    if (!finishCheck(check, result)) {
                        return Next.READ_AGAIN;
                    }
                    if (!hasDelivered) {
                        // An idle watch may be dead. Replacing it now spares the next key the wait for a check.
                        return Next.WATCH_AGAIN;
                    }
                    check = null;
                    hasDelivered = false;
                    nextCheck = System.nanoTime() + recheck.toNanos();
                }
            }
        }
    }

    /** Reports the events of a response. Returns false if the response is from another cluster. */
    private boolean apply(WatchResponse response) {
        if (!Long.toUnsignedString(response.getHeader().getClusterId()).equals(state.cluster())) {
            return false;
        }
        lastContact = Instant.now();
        KeyRevisions changes = new KeyRevisions();
        // The revision in the header is ahead of the events while a watch catches up.
        long last = reported;
        for (WatchEvent event : response.getEvents()) {
            KeyValue kv = event.getKeyValue();
            if (kv.getModRevision() > reported) {
                long revision = event.getEventType() == EventType.DELETE ? DELETED : kv.getModRevision();
                put(changes, kv.getKey().toString(KEY_CHARSET), revision, kv.getLease());
                last = Math.max(last, kv.getModRevision());
            }
        }
        if (!changes.isEmpty()) {
            changed.accept(new ReportedKeys(changes));
            changes.forEach(this::remember);
        }
        state = new EtcdState(state.cluster(), Math.max(state.revision(), last), state.at());
        reported = last;
        return true;
    }

    private void remember(String key, long revision) {
        Long previous = revision == DELETED ? known.remove(key) : known.put(key, revision);
        checksum -= previous == null ? 0 : KeyChecksum.hash(key, previous);
        checksum += revision == DELETED ? 0 : KeyChecksum.hash(key, revision);
    }

    /**
     * A check in progress.
     *
     * @param before etcd's state when the check began
     * @param checksums the watcher's own checksum at each revision since then
     */
    private record Check(EtcdState before, NavigableMap<Long, Long> checksums) {}

    private Check startCheck(BlockingQueue<Event> queue) {
        waitingForRead.drainTo(waitingForResult);
        CompletableFuture<KeyChecksum> result = CompletableFuture.supplyAsync(
                () -> KeyChecksum.read(etcd, bytes(prefix), bytes(end)),
                task -> new DaemonThreads("etcd-check").newThread(task).start());
        var _ = result.whenComplete((sum, failure) -> queue.add(new Event.Checked(result)));
        return new Check(state, new TreeMap<>(Map.of(reported, checksum)));
    }

    /** Returns true if etcd had exactly the keys that the watch had delivered up to the revision of the check. */
    private boolean finishCheck(Check check, CompletableFuture<KeyChecksum> result) {
        KeyChecksum found;
        try {
            found = result.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RollcallException failure ? failure : etcd.failure(e);
        }
        long revision = found.etcd().revision();
        Map.Entry<Long, Long> own = check.checksums().floorEntry(revision);
        if (found.etcd().resetSince(check.before()) != null || own == null || own.getValue() != found.sum()) {
            return false;
        }
        term = found.term();
        lastContact = found.etcd().at();
        state = new EtcdState(state.cluster(), Math.max(state.revision(), revision), lastContact);
        caughtUpTo(Math.max(reported, revision));
        return true;
    }
}
