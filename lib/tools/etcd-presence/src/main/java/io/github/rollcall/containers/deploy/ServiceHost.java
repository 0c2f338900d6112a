package io.github.rollcall.containers.deploy;

import io.github.rollcall.containers.replica.Reference;
import io.github.rollcall.containers.replica.Replica;
import io.github.rollcall.containers.replica.ServiceDefinition;
import io.github.rollcall.tool.RollcallException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Reads and changes the containers of one service. Every method has a timeout, and throws a {@link RollcallException} if it fails. */
@NullMarked
public interface ServiceHost {
    /**
     * A service that depends on this service.
     *
     * @param expectsRestart whether {@code docker compose up} would restart it after a change of this service
     */
    record Client(String name, boolean isAnnounced, boolean expectsRestart) {}

    /** Excludes other deployments of the service until the command ends. The result is pending if the lock is busy. */
    Clearance tryLock();

    /** Reads the service's files, and passes on Compose's warnings. */
    ServiceDefinition definition(Consumer<String> warnings);

    /** Returns all replicas, including the stopped ones. A container of {@code docker compose run} is not a replica. */
    List<Replica> replicas();

    /** Returns the replica that Compose would create, and changes nothing. Returns nothing if the image is not on this host. */
    Optional<Replica> preview();

    /** Returns the running services that depend on this service. */
    List<Client> clients();

    /** Returns the references of running containers to these replicas. */
    List<Reference> referencesTo(List<Replica> replicas);

    /** Returns the names of the containers that Compose would stop to reach this number of replicas. */
    List<String> wouldStop(int total);

    /** Creates replicas up to this number, without starting them. */
    void create(int total);

    /** Removes a replica that has never started, and its anonymous volumes. */
    void discard(Replica replica);

    /** Starts all replicas. The argument is their number. */
    void start(int total);

    void rename(Replica replica, String name);

    /** Stops these replicas together, each with its own grace period, and removes them. Their volumes are kept. */
    void remove(List<Replica> replicas);

    /** Saves a replica's log, and returns sentences that name the file and a failed health check. */
    List<String> saveEvidence(Replica replica);
}
