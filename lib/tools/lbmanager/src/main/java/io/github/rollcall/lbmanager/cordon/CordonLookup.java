package io.github.rollcall.lbmanager.cordon;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.SingleAttempt;
import io.github.rollcall.lbmanager.api.LoadBalancerApis;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.keys.KeyIndex;
import io.github.rollcall.loadbalancer.internal.cordon.CordonRead;
import io.github.rollcall.loadbalancer.internal.cordon.CordonReader;
import io.github.rollcall.loadbalancer.internal.cordon.RegionCordons;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.Threads;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;

/** Reads the cordons of each region once, for a command that changes nothing. Thread-safe. */
@NullMarked
public final class CordonLookup {
    private final AwsClients aws;
    private final KeyIndex keys;
    private final LoadBalancerApis apis;
    private final BiConsumer<String, CordonRead<?>> report;
    private final Threads threads = new Threads(e -> Log.of("cordons").error("cannot read the cordons: " + e));
    private final Map<String, CompletableFuture<CordonRead<RegionCordons>>> reads = new HashMap<>();
    private final Set<String> reported = new HashSet<>();

    private CordonLookup(
            AwsClients aws, KeyIndex keys, LoadBalancerApis apis, BiConsumer<String, CordonRead<?>> report) {
        this.aws = aws;
        this.keys = keys;
        this.apis = apis;
        this.report = report;
    }

    /** Starts to read the cordons of these load balancers in the background. */
    public static CordonLookup start(AwsClients aws, KeyIndex keys, LoadBalancerApis apis, Set<LoadBalancerId> ids) {
        CordonLookup lookup = new CordonLookup(aws, keys, apis, new CordonWarnings()::report);
        ids.forEach(lookup::startReads);
        return lookup;
    }

    /** Returns a lookup that reads on demand and logs no failure, because {@code --check} has a row for that. */
    public static CordonLookup forCheck(AwsClients aws, KeyIndex keys, LoadBalancerApis apis) {
        return new CordonLookup(aws, keys, apis, (_, _) -> {});
    }

    /** Waits for the reads, and returns the cordons of a load balancer whose members have been read. */
    public BalancerCordons await(LoadBalancerId id) {
        startReads(id);
        List<CordonRead<RegionCordons>> results =
                keys.regionsOf(id).stream().map(this::result).toList();
        return BalancerCordons.of(
                id,
                AddressScope.of(apis.of(id), id),
                results.stream()
                        .flatMap(read -> read.cordons().instances().stream())
                        .toList(),
                results.stream().noneMatch(CordonRead.Failed.class::isInstance));
    }

    private synchronized void startReads(LoadBalancerId id) {
        keys.regionsOf(id).forEach(region -> reads.computeIfAbsent(region, this::startRead));
    }

    private CompletableFuture<CordonRead<RegionCordons>> startRead(String region) {
        CompletableFuture<CordonRead<RegionCordons>> read = new CompletableFuture<>();
        threads.start("cordons", () -> read.complete(readWithRetries(region)));
        return read;
    }

    private synchronized CordonRead<RegionCordons> result(String region) {
        CordonRead<RegionCordons> result = reads.computeIfAbsent(region, this::startRead)
                .completeOnTimeout(
                        CordonWarnings.noResponse(RegionCordons.NONE),
                        PendingRead.PATIENCE.toMillis(),
                        TimeUnit.MILLISECONDS)
                .join();
        if (reported.add(region)) {
            report.accept(region, result);
        }
        return result;
    }

    private CordonRead<RegionCordons> readWithRetries(String region) {
        PendingRead pending = PendingRead.requestedAt(threads.nanoTime());
        while (true) {
            CordonRead<RegionCordons> read = CordonRead.of(
                    () -> SingleAttempt.of(() -> new CordonReader(aws, region).ofRegion()),
                    RegionCordons.NONE,
                    () -> RegionCordons.NONE);
            if (!(read instanceof CordonRead.Failed<RegionCordons> failed)) {
                return read;
            }
            pending = pending.after(failed.cause());
            if (!pending.isWorthWaiting(threads.nanoTime())) {
                return read;
            }
            Shutdown.byCode().sleep(PendingRead.pauseAfter(failed.cause()));
        }
    }
}
