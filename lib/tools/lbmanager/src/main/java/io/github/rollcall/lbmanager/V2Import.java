package io.github.rollcall.lbmanager;

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.lbmanager.v2.V2Client;
import io.github.rollcall.lbmanager.v2.V2Key;
import io.github.rollcall.lbmanager.v2.V2Mirror;
import io.github.rollcall.lbmanager.v2.V2Plan;
import io.github.rollcall.lbmanager.v2.V2Plan.Action;
import io.github.rollcall.lbmanager.v2.V2Plan.Order;
import io.github.rollcall.lbmanager.v2.V2Plan.Step;
import io.github.rollcall.tool.DaemonThreads;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RetryPolicies;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import java.io.PrintStream;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** The command {@code lbmanager import-v2}, which copies keys from etcd's v2 API to its v3 API. An instance is for one run. */
@NullMarked
public final class V2Import {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RESYNC = Duration.ofSeconds(30);
    private static final Duration BETWEEN_PASSES = Duration.ofMillis(100);
    private static final Duration AFTER_FAILED_WATCH = Duration.ofSeconds(1);
    private static final int MOST_ATTEMPTS = 10;

    /**
     * The result of one comparison.
     *
     * @param steps the steps by load balancer
     */
    private record Comparison(long index, List<V2Key> v2, List<List<V2Plan.Key>> keys, List<List<Step>> steps) {}

    private final Log log = Log.of("import-v2");
    private final V2ImportOptions options;
    private final ManagerOptions.Keys keys;
    private final Shutdown shutdown;
    private final V2Client client;
    private Set<String> malformed = Set.of();

    /**
     * Creates the command. It makes no request yet.
     *
     * @throws RollcallException with the exit code for usage errors, if an option is invalid
     */
    public V2Import(V2ImportOptions options, ManagerOptions.Keys keys, Shutdown shutdown) {
        this.options = options;
        this.keys = keys;
        this.shutdown = shutdown;
        this.client = new V2Client(keys.etcdOptions(), options.from(), keys.path(), TIMEOUT);
    }

    /**
     * Runs the import.
     *
     * @param out receives one line per key. With {@code --follow} the changes are logged instead.
     * @return the exit code
     * @throws RollcallException if etcd cannot be used. With {@code --follow} only a refusal at the start is thrown.
     */
    public int run(PrintStream out) {
        try (EtcdConnection etcd = keys.connect()) {
            V2Mirror mirror = new V2Mirror(etcd, keys.path());
            if (options.follow && !options.dryRun) {
                new DaemonThreads("import-v2").newThread(() -> follow(mirror)).start();
                log.info("stopping; the copied keys stay", "reason", shutdown.await());
                shutdown.throwFailure();
                return ExitCode.OK;
            }
            return once(mirror, out);
        }
    }

    private int once(V2Mirror mirror, PrintStream out) {
        Consumer<Step> print = step -> out.println(verb(step.action()) + " " + keys.path() + "/"
                + step.key().name() + (step.reason().isEmpty() ? "" : ": " + step.reason()));
        Comparison last = options.dryRun ? compare(mirror, Order.UNKNOWN) : synchronize(mirror, Order.UNKNOWN, print);
        last.steps().stream().flatMap(List::stream).filter(Step::isReported).forEach(print);
        List<V2Plan.Key> all = last.keys().stream().flatMap(List::stream).toList();
        long inV3 = all.stream()
                .filter(key -> key.v2().isPresent() && key.v3().isPresent())
                .count();
        log.info(
                options.dryRun ? "nothing was changed" : "done",
                "v2_keys",
                last.v2().size(),
                "in_v3",
                inV3);
        if (!options.follow) {
            warnAboutLeftovers(last.v2(), all);
        }
        return malformed.isEmpty() ? ExitCode.OK : ExitCode.DATA;
    }

    private void warnAboutLeftovers(List<V2Key> v2, List<V2Plan.Key> all) {
        long expiring = v2.stream().filter(V2Key::expires).count();
        if (expiring > 0) {
            log.warn("copies of keys with a TTL do not expire; see docs/import-v2.md#what-is-copied", "keys", expiring);
        }
        long deleted =
                all.stream().filter(key -> key.v2().isEmpty() && key.isCopy()).count();
        if (deleted > 0) {
            log.warn(
                    "keys that were deleted from v2 are still in v3; see docs/import-v2.md#what-is-copied",
                    "keys",
                    deleted);
        }
    }

    private String verb(Action action) {
        return switch (action) {
            case COPY -> options.dryRun ? "would copy" : "copied";
            case SKIP -> options.dryRun ? "would skip" : "skipped";
            case DELETE -> options.dryRun ? "would delete" : "deleted";
            case KEEP -> options.dryRun ? "would keep" : "kept";
            case NOTE -> "noted";
            case FORGET -> "forgot";
        };
    }

    private void follow(V2Mirror mirror) {
        OutageLog outage = new OutageLog(log);
        try {
            Comparison last = RetryPolicies.SERVICE.retry(
                    RollcallException::isTransient,
                    shutdown::sleepUnlessStopped,
                    outage,
                    () -> synchronize(mirror, Order.UNKNOWN, this::logStep));
            log.info("following", "v2_keys", last.v2().size());
            while (shutdown.sleepUnlessStopped(
                    client.awaitChange(last.index(), RESYNC) ? BETWEEN_PASSES : AFTER_FAILED_WATCH)) {
                last = RetryPolicies.SERVICE.retry(
                        failure -> !shutdown.isRequested(),
                        shutdown::sleepUnlessStopped,
                        outage,
                        () -> synchronize(mirror, Order.V2_IS_NEWER, this::logStep));
            }
        } catch (RuntimeException | Error e) {
            if (e instanceof Error || !shutdown.isRequested()) {
                shutdown.fail(e);
            }
        }
    }

    private void logStep(Step step) {
        String name = step.key().name();
        String reason = step.reason().isEmpty() ? null : step.reason();
        if (step.action() == Action.KEEP) {
            log.warn(
                    "kept, so its member stays registered; see docs/import-v2.md#what-is-copied",
                    "key",
                    keys.path() + "/" + name,
                    "reason",
                    reason);
        } else {
            log.info(verb(step.action()), "key", name, "reason", reason);
        }
    }

    /** Applies steps until none is left, and then reports them. Returns the last comparison. */
    private Comparison synchronize(V2Mirror mirror, Order order, Consumer<Step> report) {
        Map<String, Step> applied = new LinkedHashMap<>();
        try {
            for (int attempt = 0; attempt < MOST_ATTEMPTS; attempt++) {
                Comparison comparison = compare(mirror, order);
                if (comparison.steps().isEmpty()) {
                    return comparison;
                }
                for (List<Step> steps : comparison.steps()) {
                    mirror.apply(steps);
                    steps.forEach(step -> applied.put(step.key().name(), step));
                }
            }
            throw new RollcallException(
                    ExitCode.TEMPORARY, "the keys kept changing during " + MOST_ATTEMPTS + " attempts to copy them");
        } finally {
            applied.values().stream().filter(Step::isReported).forEach(report);
        }
    }

    private Comparison compare(V2Mirror mirror, Order order) {
        // v3 is read first. If another importer applies a newer v2 state in between, the steps' conditions then fail.
        V2Mirror.Snapshot v3 = mirror.read();
        V2Client.Listing listing = client.list();
        // Mirroring a missing path would empty every load balancer after the v2 store was lost or cleaned up.
        List<V2Key> v2 = listing.keys()
                .orElseThrow(
                        () -> new RollcallException(
                                ExitCode.CONFIG,
                                keys.path()
                                        + " does not exist in etcd's v2 API, so no key is copied or deleted; check --config-path"));
        Set<String> found = new HashSet<>();
        List<List<V2Plan.Key>> balancers = v3.join(listing, (name, why) -> {
            if (found.add(name) && !malformed.contains(name)) {
                log.error("malformed key, not copied: " + why, "key", Printable.quote(name));
            }
        });
        malformed = found;
        List<List<Step>> steps = balancers.stream()
                .map(balancer -> V2Plan.of(balancer, order).stream()
                        .filter(step -> options.follow || step.key().v2().isPresent())
                        .toList())
                .filter(some -> !some.isEmpty())
                .toList();
        return new Comparison(listing.index(), v2, balancers, steps);
    }
}
