package io.github.rollcall.containers.internal.deploy;

import io.github.rollcall.tool.RollcallException;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Reads and changes the containers of one service. Every method has a timeout, and throws a {@link RollcallException} if it fails. */
@NullMarked
public interface ServiceHost {
    /** Returns all replicas, including the stopped ones. A container of {@code docker compose run} is not a replica. */
    List<Replica> replicas();

    /** Returns the announced services that depend on this service. */
    List<String> announcedClients();

    /** Returns the names of the running containers that share a replica's network namespace. */
    List<String> sidecars(Replica replica);

    /** Returns the names of the containers that Compose would stop to reach this number of replicas. */
    List<String> wouldStop(int total);

    /** Creates replicas up to this number, without starting them. */
    void create(int total);

    /** Starts all replicas. The argument is their number. */
    void start(int total);

    void rename(Replica replica, String name);

    /** Stops a replica with its own grace period, and removes it. Its volumes are kept. */
    void remove(Replica replica);

    /** Saves a replica's log, and returns sentences that name the file and a failed health check. */
    List<String> saveEvidence(Replica replica);
}
