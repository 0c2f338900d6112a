package io.github.rollcall.command.status;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.check.internal.Terminal;
import io.github.rollcall.tool.DaemonThreads;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Reads all subjects concurrently, and prints the status. A subject that cannot be read does not affect the others. */
@NullMarked
public final class FleetStatus {
    /** How the status is printed. */
    public enum Format {
        /** The problems, one line for each subject, and the notes. */
        SUMMARY,
        /** The summary, and every member. */
        ALL_MEMBERS,
        /** One object with everything. */
        JSON
    }

    private final StatusOptions options;
    private final AwsClients aws;
    private final ExecutorService threads = Executors.newCachedThreadPool(new DaemonThreads("status"));

    /** Makes no request. */
    public FleetStatus(StatusOptions options, AwsClients aws) {
        this.options = options;
        this.aws = aws;
    }

    /**
     * Prints the status once.
     *
     * @param arguments the fleets and hosts to show, or none for the whole region
     * @return 0, 2 for a problem, or the exit code of a subject that could not be read
     * @throws RollcallException if a named fleet or host cannot be found
     */
    public int print(List<String> arguments, Format format, PrintStream out) {
        try {
            CompletableFuture<Boolean> hasColor = start(() -> format != Format.JSON
                    && Terminal.ofStdout(options.variables())
                            .filter(Terminal::hasColor)
                            .isPresent());
            StatusOutput status = read(arguments);
            out.print(format == Format.JSON ? status.json() : status.text(format, join(hasColor)));
            return StatusSection.exitCode(status.sections());
        } finally {
            threads.shutdown();
        }
    }

    private StatusOutput read(List<String> arguments) {
        RegionReader reader = new RegionReader(aws, threads);
        EtcdContacts endpoints = new EtcdContacts(options.etcd(), threads);
        boolean hasEtcd = options.hasEtcd();
        // These are lambdas instead of method references, so that a subject that is not configured loads no classes.
        var jobs = startIf(options.hasStore(), () -> JobSection.read(options, aws, endpoints));
        var etcd = startIf(hasEtcd, () -> EtcdSection.read(options.etcd(), endpoints, threads));
        var backups = startIf(options.hasBackups(), () -> BackupSection.read(options, aws));
        var keys = startIf(hasEtcd, () -> {
            reader.limitRequests();
            return KeySection.read(options, aws, endpoints);
        });

        RegionReader.Result result = reader.read(arguments, options::self);
        FleetSelection selection = result.selection();
        RegionView view = withNewCordons(reader, result.view(), selection, keys);
        StatusSection balancers = BalancerSection.of(view, selection);
        Optional<String> region = region();
        if (view.balancers.value().isEmpty() && view.balancers.failures().isEmpty()) {
            balancers.summarize(reader.describeAccount() + " has no load balancer");
        } else if (!balancers.summary().isEmpty()) {
            balancers.summarize(
                    balancers.summary() + region.map(name -> ", in " + name).orElse(""));
        }
        List<StatusSection> sections = new ArrayList<>(List.of(
                balancers,
                absentHosts(view, selection, keys),
                CordonSection.of(view, selection),
                await(StatusSubject.JOBS, "CLUSTERCRON_STORE", jobs, found -> found.section(selection)),
                differences(view, selection, keys)));
        if (!selection.isOnlyHosts()) {
            sections.add(await(StatusSubject.ETCD, "ETCDCTL_ENDPOINTS", etcd, Function.identity()));
            sections.add(await(StatusSubject.BACKUPS, "ROLLCALL_BACKUP_URL", backups, Function.identity()));
        }
        sections.sort(Comparator.comparing(section -> section.subject));
        return new StatusOutput(region, view.now, HostSection.of(view, selection), sections, view.instances.value());
    }

    /** Reads the cordons again of the instances that have a problem which a turn would explain. */
    private static RegionView withNewCordons(
            RegionReader reader,
            RegionView view,
            FleetSelection selection,
            Optional<CompletableFuture<KeySection>> keys) {
        List<String> hosts = Stream.of(
                        BalancerSection.of(view, selection),
                        absentHosts(view, selection, keys),
                        differences(view, selection, keys))
                .flatMap(section -> section.problems.stream())
                .flatMap(problem -> problem.host().stream())
                .filter(host -> view.instances.value().instance(host).isPresent())
                .distinct()
                .toList();
        return hosts.isEmpty() ? view : reader.withNewCordons(view, hosts);
    }

    /** The subject of lbmanager's keys reports why they could not be read. */
    private static StatusSection absentHosts(
            RegionView view, FleetSelection selection, Optional<CompletableFuture<KeySection>> keys) {
        AbsentHosts.Keys readable = keys.map(task -> task.thenApply(found -> found.keys())
                        .exceptionally(_ -> AbsentHosts.Keys.NONE)
                        .join())
                .orElse(AbsentHosts.Keys.NONE);
        return AbsentHosts.of(view, selection, readable);
    }

    private static StatusSection differences(
            RegionView view, FleetSelection selection, Optional<CompletableFuture<KeySection>> keys) {
        return await(StatusSubject.KEYS, "ETCDCTL_ENDPOINTS", keys, found -> found.section(view, selection));
    }

    /** The subject of load balancers reports why there is no region. */
    private Optional<String> region() {
        try {
            return Optional.of(aws.region());
        } catch (RollcallException _) {
            return Optional.empty();
        }
    }

    private <T> CompletableFuture<T> start(Supplier<T> task) {
        return CompletableFuture.supplyAsync(task, threads);
    }

    private <T> Optional<CompletableFuture<T>> startIf(boolean isConfigured, Supplier<T> task) {
        return isConfigured ? Optional.of(start(task)) : Optional.empty();
    }

    private static <T> StatusSection await(
            StatusSubject subject,
            String variable,
            Optional<CompletableFuture<T>> task,
            Function<T, StatusSection> report) {
        try {
            return task.map(FleetStatus::join)
                    .map(report)
                    .orElseGet(() -> StatusSection.notConfigured(subject, variable));
        } catch (RollcallException e) {
            Log.of("status").trace(e);
            StatusSection section = new StatusSection(subject);
            section.fail(List.of(e));
            return section;
        }
    }

    /** Returns the result of a task, or throws its {@link RollcallException}. */
    static <T> T join(CompletableFuture<T> task) {
        try {
            return task.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RollcallException failure ? failure : e;
        }
    }
}
