package io.github.rollcall.containers.deploy;

import static io.github.rollcall.containers.deploy.Objection.SEE_MANUAL;
import static io.github.rollcall.containers.deploy.Objection.refusal;
import static io.github.rollcall.containers.deploy.Objection.warning;

import io.github.rollcall.containers.replica.NetworkAddress;
import io.github.rollcall.containers.replica.Reference;
import io.github.rollcall.containers.replica.Replica;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Decides about everything that can depend on an old replica. It is a pure function. {@code docker compose up} replaces a container in
 * place and recreates the containers that refer to it, but a deployment runs both releases at once.
 *
 * <pre>
 * Part of Docker's description            Verdict
 * Another container's NetworkMode         refusal
 * Another container's PidMode             refusal
 * Another container's IpcMode             warning
 * Another container's Links               refusal; harmless for docker compose run
 * Another container's VolumesFrom         taken over if the mounts stay the same; otherwise a warning
 * Another container's Cgroup              harmless, because Docker ignores it
 * Any setting of a stopped container      ignored, although such a container can keep a stale link when it starts
 * Name                                    warning if it was a container_name
 * Aliases, including the service's name   taken over
 * Labels: the project folder              see MountRules
 * Mounts: volume, bind                    see MountRules
 * Mounts: tmpfs, image                    harmless, because they hold no lasting data
 * PortBindings: range or any port         taken over by the announcement
 * PortBindings: fixed port, kept          refusal, because two replicas cannot share it
 * PortBindings: fixed port, lost          refusal if the release announces the whole host; otherwise a warning
 * Fixed IP address, kept                  refusal if two running replicas would have it
 * Fixed MAC address, kept                 refusal if an old replica has it and the release names a target; otherwise a warning
 * Fixed IP address, lost                  warning
 * </pre>
 *
 * @param fixedAddresses the addresses that each new replica gets
 */
@NullMarked
record Takeover(
        List<Replica> old, List<Replica> created, List<NetworkAddress> fixedAddresses, List<Reference> references) {
    List<Objection> objections() {
        return Stream.of(
                        references.stream().flatMap(reference -> judge(reference).stream()),
                        old.stream().flatMap(one -> name(one).stream()),
                        sharedPorts(),
                        lostPorts(),
                        sharedAddresses(),
                        lostAddresses())
                .flatMap(Function.identity())
                .toList();
    }

    private Replica release() {
        return created.get(0);
    }

    private Optional<Objection> judge(Reference reference) {
        String subject = "other containers";
        String other = reference.container();
        String recreate = "after the deployment, recreate " + other;
        return switch (reference.kind()) {
            case NETWORK_NAMESPACE ->
                Optional.of(refusal(
                        subject, other + " would stay in the network namespace of a removed replica", SEE_MANUAL));
            case PID_NAMESPACE ->
                Optional.of(refusal(
                        subject,
                        other + " shares the PID namespace of an old replica, and would be killed with it",
                        SEE_MANUAL));
            case IPC_NAMESPACE ->
                Optional.of(warning(
                        subject,
                        other + " stays in the IPC namespace of a removed replica, and cannot restart",
                        recreate));
            case LINK ->
                Optional.of(refusal(
                        subject,
                        other + " has a link to an old replica, and could no longer resolve the link's name",
                        SEE_MANUAL));
            case ONE_OFF_LINK -> Optional.empty();
            case VOLUMES_FROM ->
                old.stream().allMatch(one -> one.mounts().equals(release().mounts()))
                        ? Optional.empty()
                        : Optional.of(warning(subject, other + " keeps the volumes of an old replica", recreate));
            case UNKNOWN ->
                Optional.of(warning(
                        subject, "cannot inspect " + other + ", so it is unknown whether it refers to a replica", ""));
        };
    }

    private static Optional<Objection> name(Replica replica) {
        return replica.origin()
                .containerName()
                .map(name -> warning(
                        "name",
                        "no new replica has the name " + name,
                        "if a proxy or a cron job uses that name, change it to the service's name"));
    }

    private Stream<Objection> sharedPorts() {
        return release().fixedPorts().stream()
                .sorted()
                .filter(port -> created.size() > 1
                        || old.stream().anyMatch(one -> one.hostPorts().contains(port)))
                .map(port -> refusal(
                        "ports",
                        "two replicas cannot share the host port " + port
                                + wholeHost().orElse(""),
                        SEE_MANUAL));
    }

    private Stream<Objection> lostPorts() {
        return old.stream()
                .flatMap(one -> one.fixedPorts().stream())
                .sorted()
                .filter(port -> !release().fixedPorts().contains(port))
                .map(port -> "the host port " + port + " closes with the old replicas")
                .map(problem -> wholeHost()
                        .map(reason -> refusal("ports", problem + reason, SEE_MANUAL))
                        .orElse(warning(
                                "ports", problem, "if a client or a proxy needs that port number, keep the port")));
    }

    /**
     * Docker starts no second container with the same IP address. A shared MAC address misdirects the packets of both. Some versions of
     * Compose and Docker ignore a MAC address, so only an old replica that has it proves that it applies.
     */
    private Stream<Objection> sharedAddresses() {
        return fixedAddresses.stream()
                .filter(address -> created.size() > 1 || isInUse(address))
                .map(address -> address.isMac() && (release().members().isEmpty() || !isInUse(address))
                        ? warning(
                                "addresses",
                                "the release gives " + address.describe()
                                        + " to two replicas, so their connections can fail",
                                SEE_MANUAL)
                        : refusal("addresses", "two replicas cannot share " + address.describe(), SEE_MANUAL));
    }

    private boolean isInUse(NetworkAddress address) {
        return old.stream().anyMatch(one -> one.addresses().current().contains(address));
    }

    private Stream<Objection> lostAddresses() {
        return old.stream()
                .flatMap(one -> one.addresses().fixed().stream())
                .filter(address -> !fixedAddresses.contains(address))
                .map(address -> warning(
                        "addresses",
                        "no new replica has " + address.describe(),
                        "if a client uses that address, change it to the service's name"));
    }

    /** Returns the reason why a fixed port is needed, if a target sends traffic to the host without learning a port from the release. */
    private Optional<String> wholeHost() {
        return release().hostTargets().stream()
                .findFirst()
                .map(target -> ", and " + target + " has the whole host as its member");
    }
}
