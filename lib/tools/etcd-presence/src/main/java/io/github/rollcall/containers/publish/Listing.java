package io.github.rollcall.containers.publish;

import io.github.rollcall.containers.discovery.AnnounceLabels;
import io.github.rollcall.containers.discovery.Announcement;
import io.github.rollcall.containers.discovery.Publication;
import io.github.rollcall.lifecycle.internal.TargetKind;
import io.github.rollcall.membership.MemberKey;
import io.github.rollcall.membership.internal.KeyLinger;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * What the publisher was last given, as far as it matters for the waits.
 *
 * @param all the members of all containers, including those that are withheld and may still be draining
 * @param serving the members that must be in service for a launch, or empty while a container is still expected
 * @param hasDnsRecords whether a container has records for CoreDNS, which may be withheld
 */
@NullMarked
public record Listing(
        Set<MemberKey> all, Optional<Set<MemberKey>> serving, boolean isAnyPublished, boolean hasDnsRecords) {
    /**
     * Summarizes the publications.
     *
     * @param named the containers that were selected by name, which are all expected to run
     * @param isAnnouncing whether at least one member is expected
     * @param isSuperseded tells whether a container's key was deleted in a switch
     */
    public static Listing of(
            List<Publication> publications,
            List<String> named,
            boolean isAnnouncing,
            BiPredicate<Publication, Announcement> isSuperseded) {
        Set<MemberKey> all = new HashSet<>();
        Set<MemberKey> serving = new HashSet<>();
        Set<String> published = new HashSet<>();
        boolean isWaiting = false;
        for (Publication publication : publications) {
            publication.announcements().forEach(one -> all.add(one.member()));
            if (publication.isActive()) {
                published.add(publication.container().name());
                publication.announcements().stream()
                        .filter(one -> !isSuperseded.test(publication, one))
                        .forEach(one -> serving.add(one.member()));
            } else {
                isWaiting |= !publication.announcements().isEmpty() || (isAnnouncing && hidesItsTargets(publication));
            }
        }
        boolean isComplete = !isWaiting
                && !published.isEmpty()
                && published.containsAll(named)
                && !(isAnnouncing && serving.isEmpty());
        return new Listing(
                all,
                isComplete ? Optional.of(serving) : Optional.empty(),
                !published.isEmpty(),
                publications.stream().anyMatch(one -> !one.dns().keys().isEmpty()));
    }

    /** Returns the kind of each target that may send requests to a container. */
    Stream<TargetKind> targets(KeyLinger known) {
        return Stream.concat(
                all.stream().map(key -> known.kindOf(key.balancer())),
                hasDnsRecords ? Stream.of(TargetKind.ORDINARY) : Stream.empty());
    }

    /** Docker lists no ports for a container that is restarting, so only its labels show that it has a target. */
    private static boolean hidesItsTargets(Publication publication) {
        return !publication.container().state().equals("running")
                && AnnounceLabels.asksForTarget(publication.container().listed());
    }
}
