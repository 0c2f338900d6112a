package io.github.rollcall.containers.deploy;

import static io.github.rollcall.containers.deploy.Objection.SEE_MANUAL;
import static io.github.rollcall.containers.deploy.Objection.refusal;
import static io.github.rollcall.containers.deploy.Objection.warning;

import io.github.rollcall.containers.replica.Mount;
import io.github.rollcall.containers.replica.Replica;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Decides whether a release keeps the data in the old replicas' mounts. It is a pure function. {@code docker compose up} stops a
 * container first, and gives its anonymous volumes to its replacement. A deployment can do neither.
 *
 * @param release one of the new replicas
 * @param hasReplicaCount whether the file or the command gives a number of replicas, which states that several may run at once
 */
@NullMarked
record MountRules(List<Replica> old, Replica release, boolean hasReplicaCount, DeployRequest request) {
    private static final String MOUNTS = "mounts";

    Stream<Objection> objections() {
        return old.stream()
                .flatMap(replica -> Stream.of(
                                projectFolder(replica).stream(),
                                changedLinks(replica),
                                lostData(replica),
                                sharedMounts(replica))
                        .flatMap(Function.identity()));
    }

    /**
     * The project's folder has the .env file, and is the base of every relative path. Each release may have its own folder, unless
     * the service writes below it.
     */
    private Optional<Objection> projectFolder(Replica replica) {
        if (request.chosenFiles().contains("--project-directory")) {
            return Optional.empty();
        }
        String folder = replica.origin().folder();
        if (!(replica.origin().hasSeparateFolder() || movesWrittenData(replica))
                || folder.equals(release.origin().folder())) {
            return Optional.empty();
        }
        return Optional.of(refusal(
                "files",
                "the old replicas have the project folder " + folder + ", and the new replicas would have "
                        + release.origin().folder(),
                remedy(replica)));
    }

    private Stream<Objection> changedLinks(Replica replica) {
        return replica.relinkedMounts().stream()
                .filter(moved -> moved.mount().isWritable()
                        && release.mounts().stream()
                                .anyMatch(next -> next.isWritable() && next.hasSourceOf(moved.mount())))
                .map(
                        moved -> refusal(
                                MOUNTS,
                                "the source of the writable mount at "
                                        + moved.mount().path() + " now leads to " + moved.target()
                                        + ", which was not found among the mounts of the old replicas",
                                "make " + moved.mount().source()
                                        + " lead to the service's data, or make the mount read-only. To use the new folder, write its path without links in the Compose file or in --project-directory"));
    }

    /** With the old folder and without {@code --file}, Compose would read the files of the old release. */
    private String remedy(Replica replica) {
        return replica.origin().hasSeparateFolder()
                ? "to keep the paths of the service, give --project-directory "
                        + replica.origin().folder()
                        + ", and --file for each Compose file. If its data has moved, give the new folder instead"
                : "make sure that each writable bind mount leads to the service's data, for example through a link. Then give --project-directory "
                        + release.origin().folder();
    }

    private boolean movesWrittenData(Replica replica) {
        return replica.mounts().stream()
                .filter(before -> before.kind() == Mount.Kind.BIND && before.isWritable())
                .anyMatch(before ->
                        release.mounts().stream().anyMatch(next -> before.mayShare(next) && !before.hasSourceOf(next)));
    }

    private Stream<Objection> lostData(Replica replica) {
        return release.mounts().stream()
                .flatMap(next -> replica.mounts().stream()
                        .filter(before -> before.path().equals(next.path()) && !before.hasSourceOf(next))
                        .flatMap(before -> lostData(before, next).stream()));
    }

    /** A new source that the file names is intended. An anonymous volume is new for each replica. */
    private static Optional<Objection> lostData(Mount before, Mount next) {
        if (next.isAnonymous()) {
            return Optional.of(refusal(
                    MOUNTS,
                    "the new replicas would start with an empty anonymous volume at " + next.path()
                            + ", and its data is in " + before.describeSource(),
                    "if the service needs no data there, mount a tmpfs at that path. Otherwise " + SEE_MANUAL));
        }
        return before.kind() == Mount.Kind.VOLUME && next.kind() == Mount.Kind.VOLUME
                ? Optional.of(warning(
                        MOUNTS,
                        "the new replicas do not get the data in " + next.path() + ", which stays in "
                                + before.describeSource(),
                        "if the service needs that data, copy it into " + next.describeSource()))
                : Optional.empty();
    }

    private Stream<Objection> sharedMounts(Replica replica) {
        return release.mounts().stream()
                .filter(next -> !hasReplicaCount && next.isWritable())
                .filter(next ->
                        replica.mounts().stream().anyMatch(before -> before.isWritable() && before.mayShare(next)))
                .map(next -> refusal(
                        MOUNTS,
                        "the service has one replica, and during a deployment two replicas will share the writable mount at "
                                + next.path() + ", where each can overwrite the other's changes",
                        "if the service only reads there, make the mount read-only. Otherwise " + SEE_MANUAL));
    }
}
