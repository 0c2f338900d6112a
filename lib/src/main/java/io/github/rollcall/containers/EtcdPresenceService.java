package io.github.rollcall.containers;

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.process.ChangeHistory;
import io.github.rollcall.process.Metrics;
import io.github.rollcall.process.Monitored;
import io.github.rollcall.process.Monitoring;
import io.github.rollcall.process.Status;
import io.github.rollcall.tool.DaemonThreads;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RetryPolicies;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * etcd-presence: keeps in etcd what the containers that {@link ContainerWatcher} sees have published, until the end is asked for;
 * then everything is withdrawn. For one run.
 */
public final class EtcdPresenceService implements Monitored {
    private static final Log LOG = Log.of("etcd-presence");

    private final EtcdConnection etcd;
    private final PresenceOptions options;
    private final Monitoring monitoring;
    private final Shutdown shutdown;
    private final ChangeHistory history = new ChangeHistory();
    private final ContainerWatcher watcher;
    private final OutageLog etcdOutage = new OutageLog(Log.of("etcd"));

    // Guarded by this.

    /** By name: a container that is recreated takes the place of the one before. */
    private final Map<String, ContainerPresence> presences = new TreeMap<>();

    private boolean ready;

    /** Asks nothing yet. @throws RollcallException usage, where an option cannot be used */
    public EtcdPresenceService(
            DockerContainers docker,
            EtcdConnection etcd,
            PresenceOptions options,
            Monitoring monitoring,
            Shutdown shutdown) {
        options.check();
        this.etcd = etcd;
        this.options = options;
        this.monitoring = monitoring;
        this.shutdown = shutdown;
        watcher = new ContainerWatcher(docker, options, shutdown, this::publish);
    }

    /** Publishes until the end is asked for, withdraws, and closes the connection to etcd. @return the exit code */
    public int run() {
        monitoring.start(this);
        new DaemonThreads("docker").newThread(this::work).start();
        monitoring.awaitStop(shutdown, LOG);
        int code = withdrawAll();
        etcd.close();
        monitoring.close();
        shutdown.throwFailure();
        return code;
    }

    private void work() {
        try {
            // A wrong password, or an etcd that is away, is reported now, and not when the first container starts.
            RetryPolicies.SERVICE.retry(
                    RollcallException::isTransient,
                    shutdown::sleepUnlessStopped,
                    etcdOutage,
                    () -> etcd.get(options.root() + "/"));
            watcher.run();
        } catch (RuntimeException | Error e) {
            // Whatever it is: keys must not be kept alive when no one looks at the containers any more.
            if (e instanceof Error || !shutdown.isRequested()) {
                shutdown.fail(e);
            }
        }
    }

    private synchronized void publish(Collection<PublishedPorts> containers) {
        // What comes after everything was withdrawn would stay.
        if (shutdown.isRequested()) {
            return;
        }
        // All names that matter, with null for those without a container.
        Map<String, PublishedPorts> byName = new TreeMap<>();
        options.names.forEach(name -> byName.put(name, null));
        presences.keySet().forEach(name -> byName.put(name, null));
        containers.forEach(container -> byName.put(container.name(), container));
        byName.forEach((name, container) -> presences
                .computeIfAbsent(name, n -> new ContainerPresence(n, etcd, options, history, this::updateReadiness))
                .update(container));
        presences.values().removeIf(ContainerPresence::isOver);
        updateReadiness();
    }

    private int withdrawAll() {
        int published = published().size();
        Map<String, CompletableFuture<Boolean>> ends = new TreeMap<>();
        presences().forEach(presence -> ends.put(presence.name, presence.end(options.stopTimeout)));
        ends.values().removeIf(CompletableFuture::join);
        if (!ends.isEmpty()) {
            LOG.error("could not delete the keys (etcd unreachable); they expire with their leases: "
                    + String.join(", ", ends.keySet()));
            return ExitCode.TEMPORARY;
        }
        LOG.info("withdrawn", "containers", published);
        return ExitCode.OK;
    }

    private synchronized List<ContainerPresence> presences() {
        return List.copyOf(presences.values());
    }

    private List<String> published() {
        return presences().stream()
                .filter(ContainerPresence::isPublished)
                .map(presence -> presence.name)
                .toList();
    }

    // --- what others see of it

    private synchronized void updateReadiness() {
        if (!ready && notReadyBecause() == null) {
            ready = true;
            String names = published().isEmpty() ? "nothing yet" : String.join(", ", published());
            LOG.info("ready", "published", names);
            // systemd ignores a message of more than 4 KiB.
            monitoring.ready("published: %.1000s".formatted(names));
        }
    }

    /** Why etcd, at the start, or Docker cannot be relied on, or null. */
    private String outage() {
        RollcallException ofEtcd = etcdOutage.current();
        return ofEtcd == null ? watcher.whyNotReady() : ofEtcd.getMessage();
    }

    @Override
    public String notReadyBecause() {
        if (shutdown.isRequested()) {
            return "stopping";
        }
        String why = outage();
        for (ContainerPresence presence : presences()) {
            String ofOne = presence.lease.notInSyncBecause();
            why = why == null && ofOne != null ? presence.name + ": " + ofOne : why;
        }
        return why;
    }

    @Override
    public Status status() {
        String outage = outage();
        return new Status(
                "",
                outage == null
                        ? List.of()
                        : List.of(new Status.Notice(
                                Status.Level.WARNING, outage, "nothing new is published until it answers")),
                presences().stream().map(ContainerPresence::subject).toList(),
                history.newestFirst());
    }

    @Override
    public void addTo(Metrics metrics) {
        Metrics.Each<ContainerPresence> each =
                new Metrics.Each<>("container", this::presences, presence -> presence.name);
        metrics.gauge(
                "rollcall_container_published",
                "1 if etcd has the container's ports, as last heard",
                each,
                presence -> presence.isPublished() ? 1 : 0);
        metrics.gauge(
                "rollcall_container_out_of_sync",
                "1 while etcd does not have what it should of the container",
                each,
                presence -> presence.lease.isInSync() ? 0 : 1);
        metrics.gauge(
                "rollcall_docker_last_seen_timestamp_seconds",
                "When Docker last answered with all containers, or 0",
                () -> watcher.lastSeen() == null ? 0 : watcher.lastSeen().toEpochMilli() / 1_000.0);
        metrics.counter(
                "rollcall_lease_losses_total", "Leases in etcd that were lost", each, one -> one.lease.losses());
    }
}
