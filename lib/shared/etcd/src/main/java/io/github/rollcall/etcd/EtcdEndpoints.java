package io.github.rollcall.etcd;

import io.github.rollcall.tool.Log;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Chooses the endpoint for each call. All calls go to one endpoint until it fails, and then to the next. If a name has several
 * addresses, each pass through the endpoints uses the next address. Thread-safe.
 */
@NullMarked
final class EtcdEndpoints {
    /**
     * One choice of an endpoint.
     *
     * @param number how often the calls had moved on before this choice
     */
    record Choice(int number, URI url) {}

    private final List<URI> urls;
    private final AtomicInteger choices = new AtomicInteger();

    /** The number of addresses that each endpoint's name had at its last lookup. */
    private final Map<URI, Integer> addressCounts = new ConcurrentHashMap<>();

    /** The endpoints whose failure has been logged, and which have not recovered since. */
    private final Set<URI> skipped = ConcurrentHashMap.newKeySet();

    EtcdEndpoints(List<URI> urls) {
        this.urls = urls;
    }

    Choice current() {
        int number = choices.get();
        return new Choice(number, urls.get(number % urls.size()));
    }

    /** Sends later calls to the next endpoint. Several calls that fail with the same choice move on only once. */
    void moveOn(Choice failed) {
        choices.compareAndSet(failed.number(), failed.number() + 1);
    }

    /** Looks up the address for a new connection. The result is not kept, because the name of a cluster can move. */
    InetSocketAddress resolve(Choice choice) {
        URI url = choice.url();
        String host = url.getHost().replaceAll("[\\[\\]]", "");
        try {
            InetAddress[] found = InetAddress.getAllByName(host);
            addressCounts.put(url, found.length);
            return new InetSocketAddress(found[choice.number() / urls.size() % found.length], url.getPort());
        } catch (UnknownHostException e) {
            // The call reports the unknown host when it connects.
            return InetSocketAddress.createUnresolved(host, url.getPort());
        }
    }

    /** Logs once that an endpoint cannot serve, if there is another endpoint. */
    void reportSkipped(URI url, String reason) {
        if (hasSeveral() && skipped.add(url)) {
            Log.of("etcd").warn("endpoint " + url + " is temporarily skipped: " + reason);
        }
    }

    /** Logs the recovery of an endpoint that was reported as skipped. */
    void reportServing(URI url) {
        if (skipped.remove(url)) {
            Log.of("etcd").info("endpoint " + url + " recovered");
        }
    }

    boolean hasSeveral() {
        return urls.size() > 1;
    }

    /** Returns the number of known addresses of one endpoint. */
    int addressesOf(URI url) {
        return addressCounts.getOrDefault(url, 1);
    }

    /** Returns the number of known addresses of all endpoints. */
    int addresses() {
        return urls.stream().mapToInt(this::addressesOf).sum();
    }

    /** Returns the endpoints as a message names them. */
    String names() {
        return urls.stream().map(URI::toString).collect(Collectors.joining(","));
    }
}
