package io.github.rollcall.containers.publish;

import com.google.gson.Gson;
import io.github.rollcall.containers.discovery.Publication;
import io.github.rollcall.containers.docker.ContainerDetails;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdEntry;
import io.github.rollcall.tool.Log;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Records in etcd which starts of containers have already taken the traffic, so that the next process does not take it again.
 *
 * <p>A record is {@code /rollcall/etcd-presence/INSTANCE/starts/CONTAINER_ID}. Its lease is not revoked when the process stops, and
 * it removes the records of a host that no longer exists. This class is immutable.
 */
@NullMarked
final class StartRecords {
    /** The records outlive a process by this time. */
    static final Duration TTL = Duration.ofDays(30);

    private static final Gson GSON = new Gson();

    /**
     * The record of one container.
     *
     * @param started the time of the container's start, or null if it was not inspected
     * @param used the keys that this start has written or given up
     * @param replaced the keys among them that another member has displaced
     */
    record Start(@Nullable String started, List<String> used, List<String> replaced) {
        Start {
            used = List.copyOf(used);
            replaced = List.copyOf(replaced);
        }

        /** Returns true unless the container is known to have been started again. */
        boolean isCurrent(Publication publication) {
            return started == null || timeOf(publication).map(started::equals).orElse(true);
        }
    }

    private final String prefix;
    private final Map<String, Start> earlier;

    private StartRecords(String prefix, Map<String, Start> earlier) {
        this.prefix = prefix;
        this.earlier = earlier;
    }

    /** Reads the records of the earlier processes on this instance. */
    static StartRecords read(EtcdConnection etcd, String instanceId) {
        String prefix = AnnouncementJournal.ROOT + instanceId + "/starts/";
        Map<String, Start> earlier = new HashMap<>();
        for (EtcdEntry entry : etcd.all(prefix)) {
            parse(entry).ifPresent(start -> earlier.put(entry.key().substring(prefix.length()), start));
        }
        return new StartRecords(prefix, earlier);
    }

    private static Optional<Start> parse(EtcdEntry entry) {
        try {
            return Optional.ofNullable(GSON.fromJson(entry.value(), Start.class));
        } catch (RuntimeException e) {
            Log.of("etcd").warn("ignoring unknown key", "key", entry.key());
            return Optional.empty();
        }
    }

    Optional<Start> earlier(Publication publication) {
        return Optional.ofNullable(earlier.get(publication.id()));
    }

    /** Returns the records of the containers that have had the traffic in class {@code single}, or have lost it in a switch-over. */
    Map<String, String> of(Collection<Publication> publications, Claims claims) {
        Map<String, String> records = new TreeMap<>();
        for (Publication publication : publications) {
            List<String> used = publication.announcements().stream()
                    .filter(one ->
                            claims.isUsed(publication, one) && (one.isSingle() || claims.isReplaced(publication, one)))
                    .map(one -> one.key())
                    .toList();
            List<String> replaced = publication.announcements().stream()
                    .filter(one -> claims.isReplaced(publication, one))
                    .map(one -> one.key())
                    .toList();
            if (!used.isEmpty()) {
                records.put(
                        prefix + publication.id(),
                        GSON.toJson(new Start(timeOf(publication).orElse(null), used, replaced)));
            }
        }
        return records;
    }

    private static Optional<String> timeOf(Publication publication) {
        return publication
                .container()
                .details()
                .map(ContainerDetails::startedAt)
                .map(Object::toString);
    }
}
