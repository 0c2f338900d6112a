package io.github.rollcall.containers;

import io.github.rollcall.containers.discovery.Discovery;
import io.github.rollcall.containers.discovery.Host;
import io.github.rollcall.containers.discovery.HostLookup;
import io.github.rollcall.containers.discovery.Publication;
import io.github.rollcall.containers.discovery.PublicationRules;
import io.github.rollcall.containers.docker.DockerContainers;
import io.github.rollcall.containers.docker.NetworkCatalog;
import io.github.rollcall.containers.docker.RunningContainer;
import io.github.rollcall.containers.publish.AnnouncementJournal;
import io.github.rollcall.containers.publish.ConflictWatch;
import io.github.rollcall.containers.publish.ContainerReport;
import io.github.rollcall.containers.publish.Draining;
import io.github.rollcall.containers.publish.HostTraffic;
import io.github.rollcall.containers.publish.KeySettings;
import io.github.rollcall.containers.publish.KeyWriter;
import io.github.rollcall.containers.publish.Listing;
import io.github.rollcall.containers.watch.ContainerWatcher;
import io.github.rollcall.containers.watch.PresenceOptions;
import io.github.rollcall.ec2.IdentityOptions;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.internal.EtcdRefusal;
import io.github.rollcall.lifecycle.Lifecycle;
import io.github.rollcall.lifecycle.Presence;
import io.github.rollcall.membership.internal.AwsMemberSource;
import io.github.rollcall.membership.internal.DnsChangeLog;
import io.github.rollcall.membership.internal.KeyHandover;
import io.github.rollcall.membership.internal.KeyObserver;
import io.github.rollcall.process.Metrics;
import io.github.rollcall.process.Monitored;
import io.github.rollcall.process.Monitoring;
import io.github.rollcall.process.Status;
import io.github.rollcall.tool.DaemonThreads;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RetryPolicies;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.Threads;
import io.github.rollcall.tool.internal.KeyStatus;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The etcd-presence daemon. It publishes this host's containers in etcd until a stop is requested, and then withdraws them. An
 * instance of this class is for one run.
 */
@NullMarked
public final class EtcdPresenceService implements Monitored {
    private static final Log LOG = Log.of("etcd-presence");

    private final DockerContainers docker;
    private final EtcdConnection etcd;
    private final PresenceOptions options;
    private final Discovery discovery;
    private final Supplier<InstanceIdentity> instance;
    private final Lifecycle lifecycle;
    private final Monitoring monitoring;
    private final Shutdown shutdown;
    private final List<String> optionWarnings;
    private final NetworkCatalog networks;
    private final Optional<ConflictWatch> conflicts;
    private final HostTraffic traffic;
    private final ContainerReport report;
    private final ContainerWatcher watcher;
    private final KeyWriter publisher;
    private final OutageLog etcdOutage = new OutageLog(Log.of("etcd"));
    private final OutageLog metadataOutage = new OutageLog(Log.of("metadata"));

    /** The publications from Docker's last list, before a lifecycle notice is applied. It is null before the first list. */
    private @Nullable List<Publication> listed;

    /** Whether the publisher has been given Docker's first list. Before that, it is in sync without having written anything. */
    private volatile boolean hasPublished;

    /** The value is what systemd was last told. It is empty until the service is ready. */
    private Optional<Presence> reported = Optional.empty();

    private Duration reportedLinger = Duration.ZERO;

    /**
     * Creates the service. It makes no request yet.
     *
     * @throws RollcallException with the exit code for usage errors, if an option is invalid
     */
    public EtcdPresenceService(
            DockerContainers docker,
            EtcdConnection etcd,
            PresenceOptions options,
            DiscoveryOptions discovery,
            IdentityOptions identity,
            DrainOptions drain,
            Monitoring monitoring,
            Shutdown shutdown) {
        options.check();
        this.docker = docker;
        this.etcd = etcd;
        this.options = options;
        this.discovery = discovery.discovery();
        this.instance = identity::instance;
        drain.useDefaultNotices(identity, this.discovery, options);
        Draining draining = drain.draining(identity, options.ttl);
        this.lifecycle = draining.lifecycle();
        this.monitoring = monitoring;
        this.shutdown = shutdown;
        optionWarnings = discovery.warnings();
        networks = new NetworkCatalog(
                docker::networks,
                this.discovery.networks(),
                this.discovery.isForOtherHosts(),
                options.interval,
                shutdown::nanoTime);
        watcher = new ContainerWatcher(docker, options, this.discovery::needsDetails, networks::refresh, shutdown);
        publisher = new KeyWriter(
                etcd, new KeySettings(options.root(), options.names, options.ttl, options.interval), this::keysChanged);
        conflicts = this.discovery.isForOtherHosts()
                ? Optional.of(new ConflictWatch(etcd, publisher, this.discovery.dns(), options.interval))
                : Optional.empty();
        traffic = new HostTraffic(
                draining,
                () -> Observers.create(draining, etcd, this.discovery),
                () -> publisher.notInSyncBecause() == null,
                this::withdrawAll,
                shutdown,
                Timeline.system());
        report = new ContainerReport(publisher, watcher, lifecycle, this.discovery);
        draining.linger().onChange(this::updateReadiness);
    }

    /** Holds the references to the AWS SDK, so that it is loaded only for a hook. */
    private static final class Observers {
        static KeyObserver create(Draining draining, EtcdConnection etcd, Discovery discovery) {
            return new KeyObserver(
                    draining.linger()
                            .learningFrom(new AwsMemberSource(draining.aws().orElseThrow())),
                    DnsChangeLog.in(etcd, discovery.announcePath().orElseThrow().toString()));
        }
    }

    /**
     * Publishes until a stop is requested, withdraws all keys, lingers, and closes the connection to etcd.
     *
     * @return the exit code
     */
    public int run() {
        monitoring.start(this);
        optionWarnings.forEach(LOG::warn);
        new DaemonThreads("docker").newThread(this::work).start();
        try (monitoring;
                etcd) {
            return traffic.run(monitoring);
        }
    }

    private void work() {
        try {
            checkAccess();
            Host host = HostLookup.find(
                    discovery,
                    Optional.ofNullable(options.hostIp()),
                    () -> retry(metadataOutage, () -> HostLookup.identity(discovery, instance)));
            Optional<AnnouncementJournal> journal = host.instanceId().flatMap(this::openJournal);
            traffic.watchNotices(this::noticeChanged);
            conflicts.ifPresent(watch -> new Threads(shutdown::fail).start("conflicts", () -> watch.run(shutdown)));
            watcher.run(listener(new PublicationRules(discovery, host, options.ignoreHealth, options.labels), journal));
        } catch (RuntimeException | Error e) {
            // Keys must not be kept alive when nothing watches the containers any more.
            if (e instanceof Error || !shutdown.isRequested()) {
                shutdown.fail(e);
            }
        }
    }

    /** Reports an unreachable etcd, a wrong password or a missing permission now, and not when the first container starts. */
    private void checkAccess() {
        List<String> prefixes = new ArrayList<>(List.of(options.root() + "/"));
        discovery.dns().ifPresent(dns -> prefixes.add(dns.prefix()));
        prefixes.forEach(prefix -> retry(etcdOutage, () -> etcd.get(prefix)));
    }

    private Optional<AnnouncementJournal> openJournal(String instanceId) {
        String scope = List.of(
                        docker.uri(),
                        options.root(),
                        options.names,
                        options.labels,
                        discovery.announcePath().orElseThrow())
                .toString();
        try {
            return Optional.of(retry(etcdOutage, () -> AnnouncementJournal.open(etcd, instanceId, scope)));
        } catch (RollcallException e) {
            if (!EtcdRefusal.PERMISSION_DENIED.caused(e)) {
                throw e;
            }
            LOG.warn("the etcd user has no access to " + AnnouncementJournal.ROOT
                    + ", so after a crash the keys of stopped containers stay until their leases expire, and"
                    + " in class single a start of this tool takes the traffic;"
                    + " grant the access, which takes effect at the next start; see docs/security.md#rights-in-etcd");
            return Optional.empty();
        }
    }

    private <T> T retry(OutageLog outage, Supplier<T> request) {
        return RetryPolicies.SERVICE.retry(
                RollcallException::isTransient, shutdown::sleepUnlessStopped, outage, request);
    }

    private Consumer<Collection<RunningContainer>> listener(
            PublicationRules rules, Optional<AnnouncementJournal> journal) {
        return containers -> {
            List<Publication> publications = rules.ofAll(containers, networks.networks());
            boolean isFirst = !hasListed();
            if (isFirst) {
                takeOver(publications, journal);
            }
            synchronized (this) {
                listed = publications;
                publishListed();
            }
            if (isFirst) {
                journal.ifPresent(earlier -> earlier.revokeOutdated(underNotice(publications)));
            }
        };
    }

    private synchronized boolean hasListed() {
        return listed != null;
    }

    /** After a crash, a container whose key was deleted stays superseded. A planned restart announces it again, unless it was replaced. */
    private void takeOver(List<Publication> publications, Optional<AnnouncementJournal> journal) {
        journal.ifPresent(earlier -> publisher.recordIn(earlier, publications));
        Optional<KeyHandover> handover = KeyHandover.find(options.variables(), etcd);
        if (handover.isEmpty()) {
            journal.ifPresent(earlier -> publisher.restoreSwitches(earlier, publications));
        } else if (lifecycle.presence() instanceof Presence.Absent
                && publications.stream().anyMatch(Publication::isActive)) {
            traffic.inherited();
            handover.get()
                    .withdraw(publications.stream()
                            .flatMap(Publication::trafficKeys)
                            .toList());
        }
    }

    /** Before the first listing there is nothing to publish, and that listing reads the notice itself. */
    private void noticeChanged() {
        if (watcher.lastSeen() != null) {
            publishListed();
        }
    }

    private synchronized void publishListed() {
        // A drain goes on after a stop is requested, so a notice must still withdraw the keys.
        if (listed != null && (!shutdown.isRequested() || lifecycle.presence() instanceof Presence.Absent)) {
            List<Publication> current = underNotice(listed);
            publisher.publish(current);
            hasPublished = true;
            traffic.published(
                    Listing.of(current, options.names, discovery.announcePath().isPresent(), publisher::isSuperseded));
            updateReadiness();
        }
    }

    private List<Publication> underNotice(List<Publication> publications) {
        return lifecycle.presence() instanceof Presence.Absent absent
                ? publications.stream()
                        .map(publication -> publication.withheld(absent.detail()))
                        .toList()
                : publications;
    }

    private boolean withdrawAll() {
        int published = publisher.publishedNames().size();
        Set<String> unconfirmed = publisher.close(options.stopTimeout);
        if (!unconfirmed.isEmpty()) {
            LOG.error("could not delete the keys (etcd unreachable); they expire with their leases: "
                    + String.join(", ", unconfirmed));
            return false;
        }
        LOG.info("withdrawn", "containers", published);
        return true;
    }

    private void keysChanged() {
        updateReadiness();
        conflicts.ifPresent(watch -> watch.wake());
        traffic.wake();
    }

    /**
     * Tells systemd that the service has started. A lifecycle notice does not delay this, because the boot must finish. The status
     * follows the notices, because the shipped unit must not hand the keys over during a departure.
     * It also follows the linger, for which a handover must allow.
     */
    private synchronized void updateReadiness() {
        Presence presence = lifecycle.presence();
        boolean isLeaving = reported.isPresent() && presence instanceof Presence.Absent && !shutdown.isRequested();
        Duration linger = traffic.linger();
        boolean isDue = reported.equals(Optional.of(presence))
                ? !linger.equals(reportedLinger) && !shutdown.isRequested()
                : isLeaving || notWorkingBecause() == null;
        if (isDue) {
            List<String> published = publisher.publishedNames();
            String names = published.isEmpty() ? "nothing yet" : String.join(", ", published);
            if (reported.isEmpty()) {
                LOG.info("ready", "published", names);
            }
            reported = Optional.of(presence);
            reportedLinger = linger;
            // systemd ignores a message of more than 4 KiB.
            monitoring.ready(
                    presence instanceof Presence.Absent notice
                            ? notice.describe()
                            : KeyStatus.of("published: %.1000s".formatted(names), options.ttl, linger));
        }
    }

    /** Returns the reason why Docker, or a service that is needed at the start, cannot be used, or null. */
    private @Nullable String outage() {
        RollcallException atStart = etcdOutage.current() != null ? etcdOutage.current() : metadataOutage.current();
        return atStart == null ? watcher.whyNotReady() : atStart.getMessage();
    }

    private @Nullable String notWorkingBecause() {
        if (shutdown.isRequested()) {
            return "stopping";
        }
        String outage = outage();
        if (outage != null) {
            return outage;
        }
        return hasPublished ? publisher.notInSyncBecause() : "the keys are not written yet";
    }

    @Override
    public @Nullable String notReadyBecause() {
        String absence = lifecycle.notReadyBecause();
        return absence == null || shutdown.isRequested() ? notWorkingBecause() : absence;
    }

    @Override
    public Status status() {
        return report.status(
                outage(),
                Stream.concat(optionWarnings.stream(), networks.warnings().stream())
                        .toList());
    }

    @Override
    public List<Status.Fact> summary(Status status) {
        return report.summary(status);
    }

    @Override
    public void addTo(Metrics metrics) {
        report.addTo(metrics);
    }
}
