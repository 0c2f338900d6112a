package io.github.rollcall.etcdcluster.start;

import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.EtcdUrls;
import io.github.rollcall.etcdcluster.files.DataDirectory;
import io.github.rollcall.etcdcluster.group.ScalingGroup;
import io.github.rollcall.etcdcluster.observe.ClusterView;
import io.github.rollcall.etcdcluster.observe.DecisionLog;
import io.github.rollcall.tool.RollcallException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Decides whether a start continues after one of its dependencies has failed. It continues only if the data directory belongs to a
 * member that has already run on this instance. Every other node fails with the first failure. Not thread-safe.
 *
 * <p>{@link Dependency} lists what such a member does not need. It does not need the region, the credentials or AWS's API either:
 * only the read of the group uses them, and {@code ClusterObserver.unprobed} continues without that read. It does need the schemes,
 * the ports and the options for etcd's client, because etcd's parameters and the checks of the data depend on them.
 */
@NullMarked
public final class DependencyRules {
    /** A dependency of founding, joining or a backup. */
    public enum Dependency {
        BACKUPS("the backup settings"),
        METADATA("the metadata service"),
        MEMBER_LIMIT("--max-members"),
        TOKEN("the cluster token");

        private final String label;

        Dependency(String label) {
            this.label = label;
        }
    }

    private record Failure(Dependency dependency, RollcallException cause) {}

    private final Supplier<DataDirectory> disk;
    private final Predicate<String> isLocalAddress;
    private final List<Failure> failures = new ArrayList<>();

    public DependencyRules(Supplier<DataDirectory> disk, Predicate<String> isLocalAddress) {
        this.disk = disk;
        this.isLocalAddress = isLocalAddress;
    }

    /** Returns rules that require every dependency, for all tasks other than a real start. */
    static DependencyRules strict() {
        return new DependencyRules(() -> DataDirectory.NO_DATA, address -> false);
    }

    /** Returns the result of a step, or empty if the step has failed and the start may continue until {@link #confirm}. */
    public <T> Optional<T> attempt(Dependency dependency, Supplier<Optional<T>> step) {
        try {
            return step.get();
        } catch (RollcallException e) {
            failures.add(new Failure(dependency, e));
            if (memberOnDisk().isEmpty()) {
                throw firstFailure();
            }
            return Optional.empty();
        }
    }

    /** Like {@link #attempt}, for a step without a result. Returns false if the step has failed. */
    boolean passes(Dependency dependency, Runnable step) {
        return attempt(dependency, () -> {
                    step.run();
                    return Optional.of(dependency);
                })
                .isPresent();
    }

    /** Returns this instance. The member's data supplies the identity if the lookup fails, and the address if the result has none. */
    public InstanceIdentity identify(Supplier<InstanceIdentity> lookup) {
        InstanceIdentity me = attempt(Dependency.METADATA, () -> Optional.of(lookup.get()))
                .or(this::identityOnDisk)
                .orElseThrow(this::firstFailure);
        return me.privateIp() != null || me.ipv6() != null
                ? me
                : identityOnDisk().filter(own -> own.id().equals(me.id())).orElse(me);
    }

    boolean hasFailed(Dependency dependency) {
        return failures.stream().anyMatch(failure -> failure.dependency() == dependency);
    }

    /**
     * Warns about each failure if the data is this instance's own, and otherwise throws the first failure. Call this for every
     * observation: an operator can empty the data directory while the start waits, and the node must not found a cluster then.
     */
    void confirm(ClusterView view, DecisionLog log) {
        for (Failure failure : failures) {
            if (view.data()
                    .startedMember()
                    .filter(member -> member.name().equals(view.id()))
                    .isEmpty()) {
                throw firstFailure();
            }
            log.warn(Finding.warning(
                    "continuing without " + failure.dependency().label + ", because this member has its data",
                    String.valueOf(failure.cause().getMessage())));
        }
    }

    private RollcallException firstFailure() {
        return failures.get(0).cause();
    }

    /** A machine image also contains the member's name, so only the address shows that the data belongs to this host. */
    private Optional<InstanceIdentity> identityOnDisk() {
        return memberOnDisk()
                .filter(member -> ScalingGroup.isInstanceId(member.name()))
                .flatMap(member -> addresses(member.peerUrls()).stream()
                        .filter(addresses(member.clientUrls())::contains)
                        .filter(isLocalAddress)
                        .findFirst()
                        .map(address -> new InstanceIdentity(member.name(), address, null, null)));
    }

    private static List<String> addresses(List<String> urls) {
        return urls.stream().map(EtcdUrls::address).toList();
    }

    private Optional<EtcdMember> memberOnDisk() {
        try {
            return disk.get().startedMember();
        } catch (RollcallException unusable) {
            return Optional.empty();
        }
    }
}
