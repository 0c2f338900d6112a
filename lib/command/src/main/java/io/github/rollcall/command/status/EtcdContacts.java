package io.github.rollcall.command.status;

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Retry;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds the endpoints of etcd that respond, once for all subjects. A connection tries its endpoints in turn, so each unreachable one
 * would cost every subject a timeout. Thread-safe.
 */
@NullMarked
final class EtcdContacts {
    /** Two attempts and the start of the process must fit into 15 seconds, also on a busy computer. */
    private static final Duration CONTACT_TIMEOUT = Duration.ofSeconds(4);

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** What a configured endpoint has responded. */
    record Contact(URI url, long memberId, List<EtcdMember> members) {}

    private final EtcdOptions etcd;
    private final Executor threads;
    private @Nullable CompletableFuture<List<Contact>> search;

    EtcdContacts(EtcdOptions etcd, Executor threads) {
        this.etcd = etcd;
        this.threads = threads;
    }

    /** Returns at least one endpoint, or fails after two timeouts. */
    List<Contact> all() {
        return FleetStatus.join(search());
    }

    /** Returns a connection to the endpoints that respond. The caller closes it. */
    EtcdConnection connect() {
        return etcd.connect(all().stream().map(Contact::url).toList(), TIMEOUT);
    }

    /** The first request of a process can time out on a busy computer, so it is repeated once. */
    private synchronized CompletableFuture<List<Contact>> search() {
        if (search == null) {
            Retry twice = Retry.withBackoff(Duration.ofMillis(200), Duration.ofMillis(200))
                    .atMost(2);
            search = CompletableFuture.supplyAsync(
                    () -> twice.get(() -> anyOf(etcd.endpoints(), this::contact)), threads);
        }
        return search;
    }

    private Contact contact(URI url) {
        try (EtcdConnection member = etcd.connectToMember(url, CONTACT_TIMEOUT)) {
            return new Contact(
                    url,
                    member.cluster().status().memberId(),
                    member.cluster().members().members());
        }
    }

    /** Makes the requests concurrently, and returns the successful results. It fails only if all of them fail. */
    <T> List<T> anyOf(List<URI> urls, Function<URI, T> request) {
        List<T> results = new ArrayList<>();
        List<RollcallException> failures = new ArrayList<>();
        for (CompletableFuture<T> result : urls.stream()
                .map(url -> CompletableFuture.supplyAsync(() -> request.apply(url), threads))
                .toList()) {
            try {
                results.add(FleetStatus.join(result));
            } catch (RollcallException e) {
                failures.add(e);
            }
        }
        if (results.isEmpty()) {
            throw failures.getFirst();
        }
        return results;
    }
}
