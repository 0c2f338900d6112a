package io.github.rollcall.check.internal;

import io.github.rollcall.check.CheckOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * The checks of one command line. Each check starts as soon as the fact that it depends on is known, runs concurrently with the
 * others, and has a time limit. A check that throws has failed. A check whose fact is unknown is reported as not checked. The
 * report lists the checks in the order in which they were added. Thread-safe.
 */
@NullMarked
public final class Checklist {
    /** This covers three attempts of an AWS call that each time out. */
    private static final Duration TIME_LIMIT = Duration.ofSeconds(30);

    private static final Fact<Boolean> ALWAYS = Fact.of(true);

    private final Workers workers;
    private final List<Supplier<List<Report.Row>>> entries = new CopyOnWriteArrayList<>();

    private record Outcome<T>(Fact.State<T> state, Optional<Finding> finding) {}

    private Checklist(Workers workers) {
        this.workers = workers;
    }

    /** Runs the checks that {@code checks} adds and the check of {@code --http}, prints the report, and returns the exit code. */
    public static int run(CheckOptions options, Consumer<Checklist> checks) {
        Report report = report(TIME_LIMIT, list -> {
            checks.accept(list);
            options.httpAddress()
                    .ifPresent(address -> list.add("--http", () -> HttpPortCheck.of(address, options.toolName())));
        });
        System.out.print(options.isJson() ? report.json() : report.table());
        return report.exit();
    }

    /** Runs the checks that {@code checks} adds, with a time limit for each. */
    public static Report report(Duration timeLimit, Consumer<Checklist> checks) {
        try (Workers workers = new Workers(timeLimit)) {
            Checklist list = new Checklist(workers);
            checks.accept(list);
            return new Report(list.rows());
        }
    }

    /** Adds a row whose finding is already known. */
    public void report(String name, Finding finding) {
        entries.add(() -> List.of(new Report.Row(name, finding)));
    }

    /** Adds a check. */
    public void add(String name, Supplier<Finding> check) {
        add(name, ALWAYS, always -> check.get());
    }

    /** Adds a check that depends on a fact. */
    public <P> void add(String name, Fact<P> needed, Function<P, Finding> check) {
        var unused = find(name, needed, check, finding -> finding);
    }

    /**
     * Adds a check that looks up a value for other checks.
     *
     * @param describe returns the check's finding. If that is a failure, the value counts as unknown.
     */
    public <T> Fact<T> find(String name, Supplier<T> lookup, Function<T, Finding> describe) {
        return find(name, ALWAYS, always -> lookup.get(), describe);
    }

    /** Adds a check that depends on a fact and looks up a further value. */
    public <P, T> Fact<T> find(String name, Fact<P> needed, Function<P, T> lookup, Function<T, Finding> describe) {
        return start(name, needed, value -> {
            T found = lookup.apply(value);
            Finding finding = describe.apply(found);
            return new Outcome<>(
                    finding.isFailed() ? new Fact.Unknown<>(name) : new Fact.Known<>(found), Optional.of(finding));
        });
    }

    /**
     * Adds checks that are known only after a request, such as one for each load balancer in etcd. The group has a row of its own
     * only if it throws, times out, or lacks its fact.
     */
    public void group(String name, Consumer<Checklist> checks) {
        group(name, ALWAYS, (group, always) -> checks.accept(group));
    }

    /** Adds a group of checks that depends on a fact. */
    public <P> void group(String name, Fact<P> needed, BiConsumer<Checklist, P> checks) {
        Checklist group = new Checklist(workers);
        var unused = start(name, needed, value -> {
            checks.accept(group, value);
            return new Outcome<>(new Fact.Known<>(true), Optional.empty());
        });
        entries.add(group::rows);
    }

    /** Closes a resource after the last check, and returns the resource. */
    public <T extends AutoCloseable> T closeAtEnd(T resource) {
        workers.closeAtEnd(resource);
        return resource;
    }

    private <P, T> Fact<T> start(String name, Fact<P> needed, Function<P, Outcome<T>> check) {
        CompletableFuture<Outcome<T>> outcome = needed.state().thenCompose(state -> {
            if (state instanceof Fact.Known<P> known) {
                return workers.submit(
                        () -> check.apply(known.value()),
                        failure -> new Outcome<T>(new Fact.Unknown<>(name), Optional.of(failure)));
            }
            String cause = ((Fact.Unknown<P>) state).failedCheck();
            return CompletableFuture.completedFuture(new Outcome<T>(
                    new Fact.Unknown<>(cause), Optional.of(Finding.notChecked("the check '" + cause + "' failed"))));
        });
        entries.add(() -> outcome.join().finding().stream()
                .map(finding -> new Report.Row(name, finding))
                .toList());
        return new Fact<>(outcome.thenApply(Outcome::state));
    }

    private List<Report.Row> rows() {
        List<Report.Row> rows = new ArrayList<>();
        // A running check may append entries, so the size is read again in each round.
        for (int i = 0; i < entries.size(); i++) {
            rows.addAll(entries.get(i).get());
        }
        return rows;
    }
}
