package io.github.rollcall.maintenance.turn;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.InstanceCordons;
import io.github.rollcall.maintenance.balancer.Balancers;
import io.github.rollcall.maintenance.balancer.Place;
import io.github.rollcall.maintenance.balancer.ScriptClock;
import io.github.rollcall.maintenance.cordon.CordonStore;
import io.github.rollcall.maintenance.cordon.RunningScripts;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Retry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** One call of a script, with what its steps share. It looks each load balancer up once. Not thread-safe. */
@NullMarked
public final class Call {
    /** A throttled request is retried this long even if the timeout is shorter. elb-presence uses the same time. */
    public static final Duration WHILE_THROTTLED = Duration.ofSeconds(90);

    final Balancers balancers;
    final CordonStore store;
    final ScriptClock clock;

    /** The limit of each step. */
    final Duration timeout;

    private final Map<String, Place> places = new HashMap<>();
    private final List<RollcallException> failures = new ArrayList<>();

    public Call(Balancers balancers, CordonStore store, ScriptClock clock, Duration timeout) {
        this.balancers = balancers;
        this.store = store;
        this.clock = clock;
        this.timeout = timeout;
    }

    /** Returns the retries of one step, which last until the timeout. */
    public Retry retry() {
        return clock.retry()
                .within(failure -> failure.exit() == ExitCode.TEMPORARY
                        ? Collections.max(List.of(timeout, WHILE_THROTTLED))
                        : timeout)
                .logging(new OutageLog(Log.of("aws")));
    }

    InstanceCordons current(InstanceCordons host) {
        return retry().get(() -> store.current(host));
    }

    /** Waits as {@link RunningScripts#awaitNone} does for the selected cordons of a host, and returns the host as it is then. */
    InstanceCordons awaitScripts(InstanceCordons host, Predicate<Cordon> isInTheWay) {
        AtomicReference<InstanceCordons> last = new AtomicReference<>(host);
        if (host.cordons().stream().anyMatch(isInTheWay)) {
            new RunningScripts(store, clock).awaitNone(host.id(), () -> {
                InstanceCordons now = current(host);
                last.set(now);
                return now.cordons().stream().filter(isInTheWay).toList();
            });
        }
        return Objects.requireNonNull(last.get());
    }

    /** Looks up the load balancers that a script has named. Those that fail are missing from the result, and are noted as failures. */
    public Map<String, Place> named(Stream<String> names) {
        return lookUp(names, name -> places.put(name, balancers.named(name)));
    }

    /** Looks up the load balancers that a cordon has recorded. One that was deleted is no failure. */
    public Map<String, Place> recorded(Stream<String> names) {
        return lookUp(names, name -> {
            try {
                places.put(name, balancers.named(name));
            } catch (RollcallException e) {
                if (!AwsErrors.isNotFound(e)) {
                    throw e;
                }
                Log.of(name).warn("no longer exists, so the member that was left out of it is ignored");
            }
        });
    }

    private Map<String, Place> lookUp(Stream<String> names, Consumer<String> lookup) {
        forEach(
                names.distinct().filter(name -> !places.containsKey(name)).toList(),
                name -> name + " cannot be looked up",
                lookup);
        return places;
    }

    /**
     * Makes a request for every item, and repeats those that fail temporarily. It notes the failures instead of throwing them, so that
     * one load balancer does not stop the others.
     *
     * @return the items for which the request succeeded
     */
    <T> List<T> forEach(List<T> items, Function<T, String> problem, Consumer<T> request) {
        List<T> pending = new ArrayList<>(items);
        Map<T, RollcallException> failed = new LinkedHashMap<>();
        try {
            retry().run(() -> {
                pending.removeIf(item -> isSettled(item, request, failed));
                if (!pending.isEmpty()) {
                    throw failed.get(pending.getFirst());
                }
            });
        } catch (RollcallException givenUp) {
            Log.of("aws").trace(givenUp);
        }
        failed.forEach((item, e) -> fail(e.exit(), problem.apply(item) + ": " + e.getMessage()));
        return items.stream().filter(item -> !failed.containsKey(item)).toList();
    }

    private static <T> boolean isSettled(T item, Consumer<T> request, Map<T, RollcallException> failed) {
        try {
            request.accept(item);
            failed.remove(item);
            return true;
        } catch (RollcallException e) {
            failed.put(item, e);
            return !e.isTransient();
        }
    }

    void fail(int exit, String problem) {
        failures.add(new RollcallException(exit, problem));
    }

    /** Throws the failures so far as one exception, and forgets them. */
    void throwFailures() {
        if (!failures.isEmpty()) {
            RollcallException all = new RollcallException(
                    failures.stream().mapToInt(RollcallException::exit).max().orElseThrow(),
                    failures.stream().map(RollcallException::getMessage).collect(Collectors.joining("; ")));
            failures.clear();
            throw all;
        }
    }

    /** Runs requests even after an interrupt, although the AWS SDK makes none on an interrupted thread. */
    static void despiteInterrupt(Runnable requests) {
        boolean wasInterrupted = Thread.interrupted();
        try {
            requests.run();
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
