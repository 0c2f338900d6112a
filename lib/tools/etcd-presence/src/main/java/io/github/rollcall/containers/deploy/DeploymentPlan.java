package io.github.rollcall.containers.deploy;

import static io.github.rollcall.containers.deploy.Objection.SEE_MANUAL;
import static io.github.rollcall.containers.deploy.Objection.refusal;
import static io.github.rollcall.containers.deploy.Objection.warning;

import io.github.rollcall.containers.discovery.Announcement;
import io.github.rollcall.containers.replica.Reference;
import io.github.rollcall.containers.replica.Replica;
import io.github.rollcall.containers.replica.ServiceDefinition;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Decides whether a release may start. It is a pure function.
 *
 * @param old the replicas of the previous release
 * @param created the new replicas, of which there is at least one. They have not started, and in a check they are previews.
 * @param references the references of other containers to the replicas that existed before
 */
@NullMarked
record DeploymentPlan(
        ServiceDefinition definition,
        List<Replica> old,
        List<Replica> created,
        List<Reference> references,
        MemberStates aws,
        DeployRequest request) {
    private static final String TARGETS = "targets";

    /** Before 2.29.3, {@code --no-deps} changes the hash by which Compose recognizes an unchanged service. */
    private static final Pattern HASHES_DEPENDENCIES = Pattern.compile("v?2\\.(1?\\d|2[0-8]|29\\.[0-2])(\\D.*)?");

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
            throw refused(
                    "the project " + definition.project() + " has no replica of " + request.service(),
                    "check --project-name and --project-directory, or " + SEE_MANUAL);
        }
        if (definition.hasContainerName()) {
            throw refused("two replicas cannot have the same container_name", SEE_MANUAL);
        }
        for (Replica replica : all) {
            if (replica.state() == Replica.State.PAUSED) {
                throw refused(
                        "Compose cannot add replicas while " + replica.name() + " is paused", "unpause it or stop it");
            }
        }
        long existing = size(previousRelease(all));
        Optional<Integer> given = request.replicas().or(definition::replicas);
        if (given.isEmpty() && existing > 1) {
            throw refused(
                    "the service has " + existing + " replicas, and its file sets no number", "give --replicas N");
        }
        if (given.orElse(1) < 1) {
            throw refused("the service's file asks for no replica", "give --replicas N");
        }
        return given.orElse(1);
    }

    private static long size(List<Replica> release) {
        return release.stream().filter(one -> !one.isRenamed()).count();
    }

    static RollcallException refused(String problem, String remedy) {
        return RollcallException.withRemedy(ExitCode.CONFIG, problem, remedy, null);
    }

    /** Returns the reasons to refuse the release. */
    List<Objection> refusals() {
        // The targets of an invalid label would look dropped, and the remedy for that would be wrong.
        if (!release().problems().isEmpty()) {
            return release().problems().stream()
                    .map(problem ->
                            refusal("labels", problem, "correct the label, or give this command the daemon's options"))
                    .toList();
        }
        List<Objection> refusals = new ArrayList<>();
        Stream.concat(release().members().stream(), Replica.members(old).stream())
                .forEach(member -> checkTarget(member, refusals));
        checkChangedTargets(refusals);
        takeover().filter(Objection::isRefusal).forEach(refusals::add);
        old.forEach(replica -> checkAdoption(replica, refusals));
        // A corrected label can add the target group that checks the replicas.
        if (refusals.isEmpty() && !release().hasHealthCheck() && !isCheckedByAws()) {
            refusals.add(refusal(
                    "health check",
                    "neither Docker nor a verified target group checks the new replicas",
                    "add a health check"));
        }
        lostFiles()
                .filter(file -> !request.chosenFiles().contains(file.option()))
                .forEach(file -> refusals.add(
                        refusal("files", describeLoss(file), "name all files of this release with " + file.option())));
        return refusals.stream().distinct().toList();
    }

    /** Returns the probable mistakes in a release that is not refused. */
    List<Objection> warnings() {
        List<Objection> warnings = new ArrayList<>();
        warnOfFiles(warnings);
        takeover().filter(one -> !one.isRefusal()).forEach(warnings::add);
        warnOfOptions(warnings);
        idleTargets().stream()
                .filter(release().targets()::contains)
                .forEach(target -> warnings.add(
                        warning(TARGETS, target + " is not verified, because no old replica is in service there", "")));
        warnOfDependencies(warnings);
        return warnings.stream().distinct().toList();
    }

    /** Returns one member for each target in which the deployment deregisters a member. */
    List<Announcement> departures() {
        Map<String, Announcement> byTarget = new TreeMap<>();
        new HandoverRule(old, created, aws)
                .departingMembers()
                .filter(member -> Replica.members(old).contains(member) || !aws.is(member, State.ABSENT))
                .forEach(member -> byTarget.put(member.balancerName(), member));
        return List.copyOf(byTarget.values());
    }

    boolean isNew(Replica replica) {
        return Replica.among(created).test(replica);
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

    private Stream<Objection> takeover() {
        boolean hasReplicaCount = request.replicas().or(definition::replicas).isPresent();
        return Stream.concat(
                new Takeover(old, created, definition.fixedAddresses(), references).objections().stream(),
                new MountRules(old, release(), hasReplicaCount, request).objections());
    }

    private void warnOfFiles(List<Objection> warnings) {
        lostFiles().forEach(file -> warnings.add(warning("files", describeLoss(file), "")));
        oldFiles()
                .filter(file -> !isComparable(file)
                        && !file.isDefaultFile(release().origin().folder()))
                .forEach(file -> warnings.add(warning(
                        "files",
                        "the old replicas were configured from " + file.relative()
                                + ", and the deployment is refused unless Compose selects that file",
                        "name all files of this release with --file")));
        release().origin().files().stream()
                .filter(file -> !request.chosenFiles().contains(file.option()))
                .filter(file ->
                        old.stream().anyMatch(one -> !file.isIn(one.origin().files())))
                .forEach(file -> warnings.add(warning(
                        "files",
                        "only the new replicas are configured from " + file.relative(),
                        "to leave it out, name all files with " + file.option() + ", and deploy again")));
    }

    private void warnOfOptions(List<Objection> warnings) {
        request.leave().stream()
                .filter(target -> !Replica.targets(old).contains(target))
                .forEach(target -> warnings.add(
                        warning("options", "--leave has no effect, because no replica names " + target, "")));
        request.unverified().stream()
                .filter(target -> !Replica.targets(old).contains(target)
                        && !release().targets().contains(target))
                .forEach(target -> warnings.add(
                        warning("options", "--unverified has no effect, because no replica names " + target, "")));
        if (request.noTarget() && !release().targets().isEmpty()) {
            warnings.add(warning("options", "--no-target has no effect, because the release names a target", ""));
        }
        if (request.replicas().isEmpty() && size(old) > created.size()) {
            warnings.add(warning(
                    "replicas",
                    "the service has " + size(old) + " replicas, and its file reduces them to " + created.size(),
                    "if you have scaled the service, give that number with --replicas"));
        }
    }

    private void warnOfDependencies(List<Objection> warnings) {
        String subject = "dependencies";
        definition.skippedJobs().forEach(job -> warnings.add(warning(subject, "this command does not run " + job, "")));
        definition
                .providers()
                .forEach(provider -> warnings.add(warning(
                        subject,
                        "the new replicas lack the variables that the provider " + provider + " sets",
                        "if the service needs them, set them in its environment")));
        String version = release().origin().composeVersion();
        if (definition.hasDependencies() && HASHES_DEPENDENCIES.matcher(version).matches()) {
            warnings.add(warning(
                    subject,
                    "with depends_on and Compose " + version
                            + ", the next docker compose up recreates all replicas, even if nothing has changed",
                    "deploy with Compose 2.29.3 or later, or see docs/etcd-presence-reference.md#compose"));
        }
    }

    private void checkTarget(Announcement member, List<Objection> refusals) {
        String target = member.balancerName();
        boolean isKept = release().targets().contains(target);
        if (isKept && member.isSingle()) {
            refusals.add(refusal(
                    TARGETS,
                    target + ": with class single, a new replica takes all traffic before it is verified",
                    SEE_MANUAL));
        }
        boolean isRepair = old.stream().noneMatch(Replica::isHealthy)
                && Replica.targets(old).contains(target);
        if (!isRepair && (isKept || !aws.isMissing(member))) {
            aws.failure(member)
                    .ifPresent(failure ->
                            refusals.add(refusal(TARGETS, aws.describe(member), ifUnreadable(member, failure))));
        }
    }

    /** Without verification, a release that the target rejects replaces the serving release. No wrong setting justifies that. */
    private String ifUnreadable(Announcement member, RollcallException failure) {
        if (failure.exit() == ExitCode.CONFIG && !aws.isMissing(member)) {
            return "";
        }
        return (failure.isTransient() ? "try again when AWS responds, or " : "") + SEE_MANUAL;
    }

    private void checkChangedTargets(List<Objection> refusals) {
        Set<String> kept = release().targets();
        Replica.targets(old).stream()
                .filter(target -> !kept.contains(target) && !request.leave().contains(target))
                .forEach(target -> refusals.add(refusal(
                        TARGETS, "the release no longer names " + target, "correct its label, or " + SEE_MANUAL)));
        kept.stream()
                .filter(request.leave()::contains)
                .forEach(target -> refusals.add(refusal(
                        TARGETS, "the release still names " + target, "remove it from the label or from --leave")));
        if (kept.isEmpty() && !request.noTarget()) {
            refusals.add(refusal(TARGETS, "the release names no target", "correct its label, or " + SEE_MANUAL));
        }
    }

    private void checkAdoption(Replica replica, List<Objection> refusals) {
        List<Announcement> candidates = replica.manualMembers(created).toList();
        boolean isRegistered = candidates.stream()
                .anyMatch(
                        member -> aws.is(member, State.IN_SERVICE, State.INITIAL, State.OUT_OF_SERVICE, State.UNUSED));
        boolean isSuspected = replica.members().isEmpty()
                && !release().members().isEmpty()
                && !replica.fixedPorts().isEmpty();
        if (!request.adopt() && (isRegistered || isSuspected)) {
            refusals.add(refusal(
                    TARGETS,
                    replica.name() + " may be registered by hand, so the deployment could not deregister it",
                    "see docs/guides/compose.md#moving-a-live-service"));
            return;
        }
        boolean isAbsent = candidates.stream().anyMatch(member -> !member.isShared())
                && candidates.stream().allMatch(member -> aws.is(member, State.ABSENT, State.DRAINING));
        // If another old replica has a label, an unfinished adoption may already have deleted the key.
        if (isSuspected && isAbsent && Replica.members(old).isEmpty()) {
            refusals.add(refusal(
                    TARGETS,
                    replica.name() + " is in no target of the release, and may serve another one",
                    "correct the label, or " + SEE_MANUAL));
        }
    }

    private Stream<Replica.Source> lostFiles() {
        return oldFiles()
                .filter(file ->
                        isComparable(file) && !file.isIn(release().origin().files()));
    }

    private Stream<Replica.Source> oldFiles() {
        return old.stream().flatMap(one -> one.origin().files().stream());
    }

    /** A check cannot see which Compose files are selected by default, or by {@code COMPOSE_FILE} in an environment file. */
    private boolean isComparable(Replica.Source file) {
        return !file.isComposeFile() || release().origin().hasKnownFiles();
    }

    private static String describeLoss(Replica.Source file) {
        return "only the old replicas were configured from " + file.relative();
    }
}
