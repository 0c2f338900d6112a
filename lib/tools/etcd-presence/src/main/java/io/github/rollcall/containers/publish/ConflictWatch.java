package io.github.rollcall.containers.publish;

import io.github.rollcall.containers.discovery.DnsRecords;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdEntry;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** Searches etcd for conflicts after each change on this host and after each interval, and logs when one begins or ends. */
@NullMarked
public final class ConflictWatch {
    /** A Compose project starts many containers together, and they should cause few searches. */
    private static final Duration SHORTEST_PAUSE = Duration.ofSeconds(1);

    private final EtcdConnection etcd;
    private final KeyWriter publisher;
    private final Optional<DnsRecords> dns;
    private final Duration interval;
    private final Semaphore changes = new Semaphore(0);
    private final OutageLog outage = new OutageLog(Log.of("conflicts"));
    private List<Conflict> known = List.of();

    public ConflictWatch(EtcdConnection etcd, KeyWriter publisher, Optional<DnsRecords> dns, Duration interval) {
        this.etcd = etcd;
        this.publisher = publisher;
        this.dns = dns;
        this.interval = interval;
    }

    /** Requests a search. Any thread may call this. */
    public void wake() {
        changes.release();
    }

    /** Searches on this thread until a stop is requested. */
    public void run(Shutdown shutdown) {
        shutdown.onRequest(this::wake);
        while (awaitChange() && !shutdown.isRequested()) {
            try {
                update(search());
                outage.recovered();
            } catch (RollcallException e) {
                // The last result stays. The leases already report an etcd that is unreachable.
                if (!e.isTransient() && !shutdown.isRequested()) {
                    outage.failed(e, "empty load balancers and shared DNS names are not detected");
                }
            }
            shutdown.sleepUnlessStopped(SHORTEST_PAUSE);
        }
    }

    private boolean awaitChange() {
        long millis = interval.toMillis() / 100 * ThreadLocalRandom.current().nextInt(80, 101);
        try {
            if (changes.tryAcquire(millis, TimeUnit.MILLISECONDS)) {
                changes.drainPermits();
            }
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private List<Conflict> search() {
        List<Conflict> found = new ArrayList<>(Vacancies.find(
                publisher::candidates, prefix -> !keysBelow(prefix).isEmpty()));
        dns.ifPresent(records -> found.addAll(NameClashes.find(records, this::keysBelow, publisher.publications())));
        return found;
    }

    private List<String> keysBelow(String prefix) {
        return etcd.all(prefix).stream().map(EtcdEntry::key).toList();
    }

    private void update(List<Conflict> found) {
        publisher.setConflicts(found);
        found.stream()
                .filter(conflict -> !known.contains(conflict))
                .forEach(conflict -> Log.of(conflict.container()).error(conflict.sentence()));
        for (Conflict old : known) {
            if (found.stream()
                    .noneMatch(now -> now.container().equals(old.container())
                            && now.subject().equals(old.subject()))) {
                Log.of(old.container()).info("the problem no longer applies", "subject", old.subject());
            }
        }
        known = found;
    }
}
