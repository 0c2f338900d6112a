package io.github.rollcall.check.internal;

import io.github.rollcall.check.CheckOptions;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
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
 *
 * <p>An unexpected response is never reported as {@code ok}. These cases do not fail the check, because the tool works despite
 * them.
 *
 * <ul>
 *   <li>{@code ec2:Describe*} actions are denied: One warning. AWS lists them as prerequisites, but load balancers usually work
 *       without them.
 *   <li>STS, EC2 or Auto Scaling is unreachable, and the tool does not need it: {@code not checked}. A private subnet may have
 *       no route to it.
 *   <li>{@code announce} without {@code --wait} and hooks cannot reach AWS: {@code not checked}. It needs only etcd.
 *   <li>One of several etcd endpoints is unreachable or has an expired certificate: Warning. Another endpoint works. All must
 *       belong to one cluster.
 *   <li>The same tool already listens on the port of {@code --http}: {@code not checked}. The check identifies the tool by
 *       requesting {@code /metrics}.
 * </ul>
 */
@NullMarked
public final class Checklist {
    /** This covers three attempts of an AWS call that each time out. */
    private static final Duration TIME_LIMIT = Duration.ofSeconds(30);

    private static final Fact<Boolean> ALWAYS = Fact.of(true);

    private final Workers workers;
    /** The summary that each row of {@link #addPart} belongs to. A list shares this map with its groups. */
    private final Map<String, Summary> parts;

    /** The names that {@link #omitParts} has received. A list shares this set with its groups. */
    private final Set<String> omitted;

    private final List<Supplier<List<Report.Row>>> entries = new CopyOnWriteArrayList<>();

    private record Outcome<T>(Fact.State<T> state, Optional<Finding> finding) {}

    /**
     * One row that stands for several checks with a common cause.
     *
     * @param combine receives the findings by the names of their checks
     */
    public record Summary(String name, Function<Map<String, Finding>, Finding> combine) {}

    private Checklist(Workers workers, Map<String, Summary> parts, Set<String> omitted) {
        this.workers = workers;
        this.parts = parts;
        this.omitted = omitted;
    }

    /** Runs the checks that {@code checks} adds and the check of {@code --http}, prints the report, and returns the exit code. */
    public static int run(CheckOptions options, Consumer<Checklist> checks) {
        Report report = report(TIME_LIMIT, list -> {
            checks.accept(list);
            options.httpAddress()
                    .ifPresent(address -> list.add("--http", () -> HttpPortCheck.of(address, options.toolName())));
        });
        return report.print(options.isJson());
    }

    /** Runs the checks that {@code checks} adds, with a time limit for each. */
    public static Report report(Duration timeLimit, Consumer<Checklist> checks) {
        try (Workers workers = new Workers(timeLimit)) {
            Checklist list = new Checklist(workers, new ConcurrentHashMap<>(), ConcurrentHashMap.newKeySet());
            checks.accept(list);
            return new Report(list.summarize(list.rows()));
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
        var _ = find(name, needed, check, finding -> finding);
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
        Checklist group = new Checklist(workers, parts, omitted);
        var _ = start(name, needed, value -> {
            checks.accept(group, value);
            return new Outcome<>(new Fact.Known<>(true), Optional.empty());
        });
        entries.add(group::rows);
    }

    /** Adds a check that appears only in a summary. A second check with the same name is ignored. */
    public <P> void addPart(Summary summary, String name, Fact<P> needed, Function<P, Finding> check) {
        if (parts.putIfAbsent(name, summary) == null) {
            add(name, needed, check);
        }
    }

    /** Omits the parts whose names begin with this word from their summary, because another row reports the same thing. */
    public void omitParts(String word) {
        omitted.add(word);
    }

    /**
     * Makes a request that the real run does not make. Call it within a check. It gives up before that check's time limit, so
     * that a request without a response cannot fail the check.
     *
     * @throws RollcallException if the request fails or takes too long
     */
    public <T> T attempt(Supplier<T> request) {
        return workers.attempt(request);
    }

    /** Adds a check whose requests the real run does not make. If one fails or takes too long, the row is "not checked". */
    public <P> void addOptional(String name, Fact<P> needed, Function<P, Finding> check) {
        add(name, needed, value -> optionally(() -> check.apply(value)));
    }

    /** Runs such a check within another check. */
    public Finding optionally(Supplier<Finding> check) {
        try {
            return attempt(check);
        } catch (RollcallException e) {
            return Finding.failed(e).orNotChecked();
        }
    }

    /** Closes a resource after the last check, and returns the resource. */
    public <T extends AutoCloseable> T closeAtEnd(T resource) {
        workers.closeAtEnd(resource);
        return resource;
    }

    private <P, T> Fact<T> start(String name, Fact<P> needed, Function<P, Outcome<T>> check) {
        CompletableFuture<Outcome<T>> outcome = needed.state().thenCompose(state -> switch (state) {
            case Fact.Known<P>(P value) ->
                workers.submit(
                        () -> check.apply(value),
                        failure -> new Outcome<T>(new Fact.Unknown<>(name), Optional.of(failure)));
            case Fact.Unknown<P>(String cause) ->
                CompletableFuture.completedFuture(new Outcome<T>(
                        new Fact.Unknown<>(cause),
                        Optional.of(Finding.notChecked("the check '" + cause + "' failed"))));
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

    /** Replaces the parts of each summary with one row, at the position of the first part. */
    private List<Report.Row> summarize(List<Report.Row> all) {
        List<Report.Row> rows = all.stream()
                .filter(row -> !parts.containsKey(row.check())
                        || !omitted.contains(row.check().split(" ", 2)[0]))
                .toList();
        List<Report.Row> result = new ArrayList<>();
        Set<Summary> done = new HashSet<>();
        for (Report.Row row : rows) {
            Summary summary = parts.get(row.check());
            if (summary == null) {
                result.add(row);
            } else if (done.add(summary)) {
                Map<String, Finding> findings = new TreeMap<>();
                rows.stream()
                        .filter(part -> summary.equals(parts.get(part.check())))
                        .forEach(part -> findings.put(part.check(), part.finding()));
                result.add(new Report.Row(summary.name(), summary.combine().apply(findings)));
            }
        }
        return result;
    }
}
