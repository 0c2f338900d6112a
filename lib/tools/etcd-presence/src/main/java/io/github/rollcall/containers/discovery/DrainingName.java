package io.github.rollcall.containers.discovery;

import io.github.rollcall.containers.docker.LabelNames;
import io.github.rollcall.containers.docker.ListedContainer;
import io.github.rollcall.containers.docker.Obstacles;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Withdraws a Compose replica by a suffix of its name. This needs nothing in the image, and survives a restart of the daemon.
 *
 * <p>The suffix counts only while another replica of the service works. After an interrupted deployment, Compose can remove all
 * other replicas.
 */
@NullMarked
public final class DrainingName {
    public static final String SUFFIX = ".rollcall-draining";

    /** The warning about a renamed replica that is published. */
    public static final String LEFTOVER = "its name in Docker ends in " + SUFFIX
            + ", so it is withdrawn as soon as another replica is healthy; deploy again, or remove the suffix with docker rename";

    private DrainingName() {}

    /** Returns a container's name without the suffix. */
    public static String original(String name) {
        return name.endsWith(SUFFIX) ? name.substring(0, name.length() - SUFFIX.length()) : name;
    }

    /** Applies the rule to all publications of a host. */
    public static List<Publication> apply(List<Publication> all) {
        return all.stream().map(one -> isRenamed(one) ? apply(one, all) : one).toList();
    }

    private static Publication apply(Publication renamed, List<Publication> all) {
        // Each name has its own lease, so a new name would briefly delete the keys of a replica that serves.
        String original = original(renamed.container().name());
        boolean isTaken =
                all.stream().anyMatch(other -> other.container().name().equals(original));
        Publication named = isTaken ? renamed : renamed.named(original);
        return all.stream().anyMatch(other -> replaces(other, renamed))
                ? named.withheld(Obstacles.DRAINING)
                : named.warned(LEFTOVER);
    }

    private static boolean replaces(Publication other, Publication renamed) {
        return !isRenamed(other)
                && service(other).equals(service(renamed))
                && Obstacles.toServing(other.container().listed().published(), false)
                        .isEmpty();
    }

    private static boolean isRenamed(Publication publication) {
        return publication.container().name().endsWith(SUFFIX)
                && service(publication).isPresent();
    }

    private static Optional<String> service(Publication publication) {
        ListedContainer listed = publication.container().listed();
        return Optional.ofNullable(listed.labels().get(LabelNames.COMPOSE_SERVICE))
                .filter(name -> !listed.isOneOff())
                .map(name -> listed.labels().get(LabelNames.COMPOSE_PROJECT) + "/" + name);
    }
}
