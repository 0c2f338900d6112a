package io.github.rollcall.containers.internal.deploy;

import io.github.rollcall.containers.internal.rules.Announcement;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Decides whether a release may start. It is a pure function.
 *
 * @param old the replicas of the previous release
 * @param created the new replicas, of which there is at least one. They have not started.
 */
@NullMarked
record DeploymentPlan(List<Replica> old, List<Replica> created, MemberStates aws, DeployRequest request) {
    private static final String ADOPTION = "docs/guides/compose.md#moving-a-live-service";

    /** Returns the replicas that show the previous release. Stopped replicas count only if the whole service has stopped. */
    static List<Replica> previousRelease(List<Replica> all) {
        boolean isStopped = all.stream().allMatch(one -> one.state().isStopped());
        return all.stream()
                .filter(one -> isStopped
                        ? one.state() == Replica.State.STOPPED
                        : !one.state().isStopped())
                .toList();
    }

    /**
     * Returns the number of new replicas. Several running replicas can come from {@code --scale} or from an unfinished deployment.
     *
     * @throws RollcallException if the service cannot get new replicas, or their number is unknown
     */
    static int count(ServiceDefinition definition, List<Replica> all, DeployRequest request) {
        if (all.isEmpty()) {
            throw refusal("the project " + definition.project() + " has no replica of " + request.service()
                    + "; check --project-name, or start the service with docker compose up --detach");
        }
        if (definition.hasContainerName()) {
            throw refusal("two replicas cannot have the same name; remove container_name from the service");
        }
        for (Replica replica : all) {
            if (replica.state() == Replica.State.PAUSED) {
                throw refusal(
                        "Compose cannot add replicas while " + replica.name() + " is paused; unpause it or stop it");
            }
        }
        long existing =
                previousRelease(all).stream().filter(one -> !one.isWithdrawn()).count();
        Optional<Integer> given = request.replicas().or(definition::replicas);
        if (given.isEmpty() && existing > 1) {
            throw refusal("the service has " + existing + " replicas, and its file sets no number; give --replicas N");
        }
        if (given.orElse(1) < 1) {
            throw refusal("the service's file asks for no replica; give --replicas N");
        }
        return given.orElse(1);
    }

    static RollcallException refusal(String reason) {
        return new RollcallException(ExitCode.CONFIG, reason);
    }

    /** Returns one sentence for each reason to refuse the release. */
    List<String> refusals() {
        // The targets of an invalid label would look dropped, and the remedy for that would be wrong.
        if (!release().problems().isEmpty()) {
            return release().problems().stream()
                    .map(problem -> problem + "; correct the label, or repeat the daemon's options")
                    .toList();
        }
        List<String> refusals = new ArrayList<>();
        Stream.concat(release().members().stream(), Replica.members(old).stream())
                .forEach(member -> checkTarget(member, refusals));
        checkChangedTargets(refusals);
        checkPorts(refusals);
        old.forEach(replica -> checkAdoption(replica, refusals));
        // A corrected label can add the target group that checks the replicas.
        if (refusals.isEmpty() && !release().hasHealthCheck() && !isCheckedByAws()) {
            refusals.add("neither Docker nor a verified target group checks the new replicas; add a health check");
        }
        lostFiles()
                .filter(file -> !request.chosenFiles().contains(file.option()))
                .forEach(file ->
                        refusals.add(describeLoss(file) + "; name all files of this release with " + file.option()));
        return refusals.stream().distinct().toList();
    }

    /** Returns one sentence for each probable mistake in a release that is not refused. */
    List<String> warnings() {
        List<String> warnings =
                new ArrayList<>(lostFiles().map(DeploymentPlan::describeLoss).toList());
        release().files().stream()
                .filter(file -> !request.chosenFiles().contains(file.option()))
                .filter(file -> old.stream().anyMatch(one -> !file.isIn(one.files())))
                .forEach(file -> warnings.add("only the new replicas are configured from " + file.relative()
                        + "; to leave it out, name all files with " + file.option() + ", and deploy again"));
        old.forEach(one -> one.volumes().forEach((path, volume) -> {
            if (!release().volumes().getOrDefault(path, volume).equals(volume)) {
                warnings.add("the new replicas do not get the data in " + path + ", which stays in the volume " + volume
                        + "; to share data between releases, mount the same named volume");
            }
        }));
        request.leave().stream()
                .filter(target -> !Replica.targets(old).contains(target))
                .forEach(target -> warnings.add("--leave has no effect, because no replica names " + target));
        request.unverified().stream()
                .filter(target -> !Replica.targets(old).contains(target)
                        && !release().targets().contains(target))
                .forEach(target -> warnings.add("--unverified has no effect, because no replica names " + target));
        if (request.noTarget() && !release().targets().isEmpty()) {
            warnings.add("--no-target has no effect, because the release names a target");
        }
        idleTargets().stream()
                .filter(release().targets()::contains)
                .forEach(target ->
                        warnings.add(target + " is not verified, because no old replica is in service there"));
        return warnings.stream().distinct().toList();
    }

    Set<String> idleTargets() {
        return new HandoverRule(old, created, aws).idleTargets();
    }

    private Replica release() {
        return created.get(0);
    }

    /** Only a target group checks each replica. The other types list an address, or check the whole host. */
    private boolean isCheckedByAws() {
        return release().members().stream()
                .anyMatch(member -> aws.covers(member)
                        && !member.isShared()
                        && !idleTargets().contains(member.balancerName()));
    }

    private void checkTarget(Announcement member, List<String> refusals) {
        String target = member.balancerName();
        boolean isKept = release().targets().contains(target);
        if (isKept && member.isSingle()) {
            refusals.add(target
                    + ": with class single, a new replica takes all traffic before it is verified; use class multiple"
                    + (Replica.members(old).stream().anyMatch(Announcement::isSingle)
                            ? ", and apply that change with docker compose up, which causes a gap"
                            : ""));
        }
        boolean isRepair = old.stream().noneMatch(Replica::isHealthy)
                && Replica.targets(old).contains(target);
        if (!isRepair && (isKept || !aws.isMissing(member))) {
            aws.failure(member)
                    .ifPresent(failure -> refusals.add(aws.describe(member)
                            + (failure.isTransient() ? "; try again when AWS responds" : "")
                            + "; if this host can never read that target, give --unverified " + target));
        }
    }

    private void checkChangedTargets(List<String> refusals) {
        Set<String> kept = release().targets();
        Replica.targets(old).stream()
                .filter(target -> !kept.contains(target) && !request.leave().contains(target))
                .forEach(target -> refusals.add(
                        "the release no longer names " + target + "; correct its label, or give --leave " + target));
        kept.stream()
                .filter(request.leave()::contains)
                .forEach(target -> refusals.add(
                        "the release still names " + target + "; remove it from the label or from --leave"));
        if (kept.isEmpty() && !request.noTarget()) {
            refusals.add("the release names no target; correct its label, or give --no-target");
        }
    }

    private void checkPorts(List<String> refusals) {
        release().fixedPorts().stream()
                .filter(port -> created.size() > 1
                        || old.stream().anyMatch(one -> one.hostPorts().contains(port)))
                .forEach(port -> refusals.add(
                        "two replicas cannot share the host port " + port + "; publish a range, such as 21200-21299"));
    }

    private void checkAdoption(Replica replica, List<String> refusals) {
        List<Announcement> candidates = replica.manualMembers(created).toList();
        boolean isRegistered = candidates.stream()
                .anyMatch(
                        member -> aws.is(member, State.IN_SERVICE, State.INITIAL, State.OUT_OF_SERVICE, State.UNUSED));
        boolean isSuspected = replica.members().isEmpty()
                && !release().members().isEmpty()
                && !replica.fixedPorts().isEmpty();
        if (!request.adopt() && (isRegistered || isSuspected)) {
            refusals.add(replica.name() + " may be registered by hand, and the first key would deregister it; follow "
                    + ADOPTION + ", and give --adopt");
            return;
        }
        boolean isAbsent = candidates.stream().anyMatch(member -> !member.isShared())
                && candidates.stream().allMatch(member -> aws.is(member, State.ABSENT, State.DRAINING));
        // If another old replica has a label, an unfinished adoption may already have deleted the key.
        if (isSuspected && isAbsent && Replica.members(old).isEmpty()) {
            refusals.add(replica.name()
                    + " is in no target of the release, and may serve another one; correct the label, or write its key as in "
                    + ADOPTION + "; if it gets no traffic, run docker compose up --detach instead");
        }
    }

    private Stream<Replica.Source> lostFiles() {
        return old.stream()
                .flatMap(one -> one.files().stream())
                .filter(file -> !file.isIn(release().files()));
    }

    private static String describeLoss(Replica.Source file) {
        return "only the old replicas were configured from " + file.relative();
    }
}
