package io.github.rollcall.containers.publish;

import io.github.rollcall.containers.discovery.Discovery;
import io.github.rollcall.containers.discovery.Publication;
import io.github.rollcall.containers.watch.ContainerWatcher;
import io.github.rollcall.lifecycle.Lifecycle;
import io.github.rollcall.process.Metrics;
import io.github.rollcall.process.Status;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Presents the containers of etcd-presence on the status page and as metrics. Thread-safe. */
@NullMarked
public record ContainerReport(KeyWriter publisher, ContainerWatcher watcher, Lifecycle lifecycle, Discovery discovery) {
    public Status status(@Nullable String outage, List<String> warnings) {
        List<ContainerView> containers = publisher.views();
        List<Status.Notice> notices = new ArrayList<>(lifecycle.notices());
        if (outage != null) {
            notices.add(new Status.Notice(Status.Level.WARNING, outage, "Nothing new is published until it responds."));
        }
        warnings.forEach(warning -> notices.add(new Status.Notice(Status.Level.WARNING, warning, "")));
        for (ContainerView container : containers) {
            container
                    .warnings()
                    .forEach(warning -> notices.add(
                            new Status.Notice(Status.Level.WARNING, container.name() + ": " + warning, "")));
            container
                    .problems()
                    .forEach(problem -> notices.add(new Status.Notice(
                            Status.Level.ERROR, container.name() + ": " + problem, Publication.PRECAUTION)));
        }
        return new Status(
                "", notices, containers.stream().map(ContainerView::subject).toList(), publisher.changes());
    }

    public List<Status.Fact> summary(Status status) {
        Status.Fact containers = new Status.Fact(
                "Containers",
                publisher.publishedNames().size() + " of " + status.subjects().size() + " published");
        Instant lastSeen = watcher.lastSeen();
        return lastSeen == null ? List.of(containers) : List.of(containers, Status.Fact.of("Last sync", lastSeen));
    }

    public void addTo(Metrics metrics) {
        Metrics.Each<ContainerView> each = new Metrics.Each<>("container", publisher::views, ContainerView::name);
        metrics.gauge(
                "rollcall_container_published",
                "1 if etcd had the container's ports at the last check",
                each,
                container -> container.isPublished() ? 1 : 0);
        metrics.gauge(
                "rollcall_container_out_of_sync",
                "1 while the container's keys in etcd are out of date",
                each,
                container -> container.isInSync() ? 0 : 1);
        if (discovery.isForOtherHosts()) {
            metrics.gauge(
                    "rollcall_container_problems",
                    "Labels, targets and DNS records of the container that are ignored, its load balancers without a member, and its DNS names that another project shares",
                    each,
                    container -> container.problems().size());
        }
        metrics.gauge(
                "rollcall_docker_last_seen_timestamp_seconds", "When Docker last listed all containers, or 0", () -> {
                    Instant lastSeen = watcher.lastSeen();
                    return lastSeen == null ? 0 : lastSeen.toEpochMilli() / 1_000.0;
                });
        metrics.counter("rollcall_lease_losses_total", "Leases in etcd that were lost", each, container ->
                (double) container.leaseLosses());
        lifecycle.addTo(metrics);
    }
}
