package io.github.rollcall.containers.replica;

import io.github.rollcall.containers.discovery.Announcement;
import io.github.rollcall.containers.discovery.DrainingName;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.membership.MemberKey;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * One container of the service.
 *
 * @param hasRestarted whether Docker has restarted the container after it exited
 * @param members the members that its labels ask for. Their ports and addresses are placeholders unless the container is up.
 * @param problems one sentence for each label that the daemon ignores
 * @param hostPorts the host ports on which the container can be reached now
 * @param fixedPorts the host ports that its configuration names without a range
 * @param ownEndpoints the container's own addresses, each without a port and with each exposed port
 * @param hostTargets the names of the targets whose member is the whole host
 * @param mounts its volumes and bind mounts, sorted by their paths
 * @param relinkedMounts the bind mounts that a changed link has moved since it started. Empty unless it is running.
 */
@NullMarked
public record Replica(
        String id,
        String name,
        State state,
        boolean hasRestarted,
        boolean hasHealthCheck,
        List<Announcement> members,
        List<String> problems,
        Set<Integer> hostPorts,
        Set<Integer> fixedPorts,
        List<Member> ownEndpoints,
        Set<String> hostTargets,
        Addresses addresses,
        List<Mount> mounts,
        List<RelinkedMount> relinkedMounts,
        Origin origin) {
    public enum State {
        /** The container has never started. */
        CREATED,
        STOPPED,
        RESTARTING,
        /** No health check has passed yet. */
        STARTING,
        /** The container is healthy, or runs without a health check. */
        READY,
        /** The container is still healthy, but its last health check failed. */
        FAILING,
        UNHEALTHY,
        PAUSED;

        /** Returns true if the container has its ports and addresses. */
        public boolean isUp() {
            return !isStopped() && this != RESTARTING;
        }

        public boolean isStopped() {
            return this == CREATED || this == STOPPED;
        }
    }

    /**
     * The container's addresses on its networks.
     *
     * @param current the IP and MAC addresses that it has now
     * @param fixed the IP addresses that its configuration names
     */
    public record Addresses(List<NetworkAddress> current, List<NetworkAddress> fixed) {}

    /**
     * How Compose created the container.
     *
     * @param folder the project's folder
     * @param hasSeparateFolder whether that is not the folder of the first file, as after {@code --project-directory}
     * @param number the replica's number. If Compose recreates a container, the new container keeps that number.
     * @param containerName the container's name, unless Compose has generated it
     * @param composeVersion is empty if that build of Compose has no version
     */
    public record Origin(
            List<Source> files,
            String folder,
            boolean hasSeparateFolder,
            String number,
            Optional<String> containerName,
            String composeVersion) {
        /** Returns false for the preview of a replica whose Compose files are chosen by Compose. */
        public boolean hasKnownFiles() {
            return files.stream().anyMatch(Source::isComposeFile);
        }
    }

    /**
     * A Compose file or an environment file.
     *
     * @param option the option of Compose that names this kind of file
     * @param relative the path from the project's folder, which can be a different folder for each release
     */
    public record Source(String option, String absolute, String relative) {
        private static final Pattern DEFAULT_NAME = Pattern.compile("(docker-)?compose(\\.override)?\\.ya?ml");

        public boolean isComposeFile() {
            return option.equals("--file");
        }

        /** Returns true if Compose looks for this file by default, in the file's own project folder or in this folder. */
        public boolean isDefaultFile(String folder) {
            return Stream.of(
                            relative,
                            Path.of("/", folder).relativize(Path.of(absolute)).toString())
                    .anyMatch(DEFAULT_NAME.asMatchPredicate());
        }

        public boolean isIn(List<Source> others) {
            return others.stream()
                    .anyMatch(other -> absolute.equals(other.absolute) || relative.equals(other.relative));
        }
    }

    public boolean isHealthy() {
        return state == State.READY || state == State.FAILING;
    }

    /** Returns a phrase such as "has exited" if the replica has failed. */
    public Optional<String> failure() {
        return switch (hasRestarted ? State.RESTARTING : state) {
            case CREATED, STOPPED, RESTARTING -> Optional.of("has exited");
            case UNHEALTHY -> Optional.of("is unhealthy");
            case PAUSED -> Optional.of("is paused");
            case STARTING, READY, FAILING -> Optional.empty();
        };
    }

    public boolean hasFailed() {
        return failure().isPresent();
    }

    /** Recognizes these replicas in a later reading. */
    public static Predicate<Replica> among(List<Replica> replicas) {
        return one -> replicas.stream().anyMatch(other -> other.id.equals(one.id));
    }

    public boolean isRenamed() {
        return name.endsWith(DrainingName.SUFFIX);
    }

    /** Returns the names of its targets, such as {@code alb/us-east-1/api}. */
    public Set<String> targets() {
        return targets(List.of(this));
    }

    public static Set<String> targets(List<Replica> replicas) {
        return new TreeSet<>(
                members(replicas).stream().map(Announcement::balancerName).toList());
    }

    public static List<Announcement> members(List<Replica> replicas) {
        return replicas.stream().flatMap(one -> one.members.stream()).distinct().toList();
    }

    /** Returns the members that this replica can have if it was registered by hand in a target that only the others name. */
    public Stream<Announcement> manualMembers(List<Replica> others) {
        return members(others).stream()
                .filter(other -> !targets().contains(other.balancerName()))
                .flatMap(other -> membersLike(other.member())
                        .map(member -> new Announcement(
                                other.path(), new MemberKey(other.member().balancer(), member))))
                .distinct();
    }

    private Stream<Member> membersLike(MemberKey other) {
        return switch (other.balancer().type()) {
            case ALB ->
                Stream.concat(
                        hostPorts.stream()
                                .sorted()
                                .map(port -> new Member(other.member().id(), port)),
                        ownEndpoints.stream().filter(own -> own.port() != null));
            case ROUTE53 -> ownEndpoints.stream().filter(own -> own.port() == null);
            case ELB -> Stream.empty();
        };
    }
}
