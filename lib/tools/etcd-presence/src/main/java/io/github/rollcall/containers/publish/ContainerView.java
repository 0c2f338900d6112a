package io.github.rollcall.containers.publish;

import io.github.rollcall.containers.discovery.Announcement;
import io.github.rollcall.containers.discovery.Publication;
import io.github.rollcall.etcd.LeasedKeys;
import io.github.rollcall.process.Status;
import io.github.rollcall.process.Status.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/**
 * A snapshot of one container for the status page and the metrics.
 *
 * @param problems one sentence for each label or record that is ignored, and for each conflict
 * @param warnings one sentence for each probable mistake
 * @param isInSync true if etcd has all keys of the container, including the keys that it shares with other containers
 */
@NullMarked
record ContainerView(
        Status.Subject subject,
        List<String> problems,
        List<String> warnings,
        boolean isPublished,
        boolean isInSync,
        long leaseLosses) {
    static ContainerView of(
            ContainerPresence presence, Claims claims, Map<String, LeasedKeys> shared, List<String> conflicts) {
        LeasedKeys lease = presence.lease();
        String failure = Objects.requireNonNullElse(lease.notInSyncBecause(), "");
        boolean isInSync = failure.isEmpty();
        List<String> problems = new ArrayList<>(
                presence.publication().map(Publication::problems).orElse(List.of()));
        problems.addAll(conflicts);
        List<String> warnings = presence.warnings();
        List<Status.Member> members = new ArrayList<>();
        presence.publication().filter(Publication::isActive).ifPresent(publication -> {
            publication.ports().forEach((port, address) -> members.add(member(port + " at " + address, lease)));
            for (Announcement announcement : publication.announcements()) {
                String name = announcement.member().toString();
                members.add(
                        claims.isSuperseded(publication, announcement)
                                ? new Status.Member(name, false, false, Level.OK, "", KeyWriter.SUPERSEDED)
                                : announced(name, shared.getOrDefault(announcement.key(), lease)));
            }
            presence.dnsNames().forEach(name -> members.add(member("DNS " + name, lease)));
        });
        presence.publication()
                .ifPresent(publication -> publication
                        .notes()
                        .forEach(note -> members.add(
                                new Status.Member("load balancers and DNS", false, false, Level.OK, "", note))));
        Level level = !problems.isEmpty() ? Level.ERROR : isInSync ? Level.OK : Level.WARNING;
        String summary = !presence.reason().isEmpty()
                ? "not published: " + presence.reason()
                : isInSync ? "published" : "not in etcd yet";
        Status.Subject subject = new Status.Subject(
                presence.name(), level, summary, members, failure, isInSync ? null : lease.retryAt());
        boolean areSharedKeysInSync = presence.publication().filter(Publication::isActive).stream()
                .flatMap(publication -> publication.announcements().stream())
                .allMatch(announcement ->
                        shared.getOrDefault(announcement.key(), lease).isInSync());
        return new ContainerView(
                subject, problems, warnings, presence.isPublished(), isInSync && areSharedKeysInSync, lease.losses());
    }

    private static Status.Member member(String name, LeasedKeys lease) {
        boolean isWritten = lease.isInSync();
        return new Status.Member(name, true, isWritten, isWritten ? Level.OK : Level.WARNING, "", "");
    }

    /** A key does not prove a registration. The load balancer may not even exist. */
    private static Status.Member announced(String name, LeasedKeys lease) {
        return lease.isInSync()
                ? new Status.Member(
                        name, true, null, Level.OK, "", "announced in etcd; lbmanager shows the registration")
                : new Status.Member(name, true, null, Level.WARNING, "", "not in etcd yet");
    }

    public String name() {
        return subject.name();
    }
}
