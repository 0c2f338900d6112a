package io.github.rollcall.containers.deploy;

import static java.util.function.Predicate.not;

import io.github.rollcall.containers.replica.Replica;
import io.github.rollcall.containers.replica.ServiceDefinition;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/** Judges a release before it starts. A deployment judges the replicas that it has created, and a check judges their preview. */
@NullMarked
final class Preparation {
    private final Service service;
    private final ServiceHost host;
    private final Consumer<Objection> objections;
    private final ServiceDefinition definition;
    private final List<Replica> existing;
    private final int count;

    /**
     * Reads the service. The caller must hold the lock, because the files and the replicas can change during the wait for it.
     *
     * @param objections receives each refusal and each warning
     * @throws RollcallException if the service cannot get new replicas
     */
    Preparation(Service service, Consumer<Objection> objections) {
        this.service = service;
        this.host = service.host();
        this.objections = objections;
        definition = host.definition(line -> objections.accept(Objection.warning("files", line, "")));
        existing = host.replicas();
        count = DeploymentPlan.count(definition, existing, service.request());
        // A dry run that adds a replica fails on Compose 2.26 if the service has a secret from a variable.
        service.requireThatNothingStops(existing.size());
    }

    /** Returns the replicas that existed before, including the stopped ones. */
    List<Replica> existing() {
        return existing;
    }

    /** Returns the number of replicas that the service has after the new ones are created. */
    int total() {
        return existing.size() + count;
    }

    /**
     * Judges the replicas that the caller has created.
     *
     * @throws RollcallException unless they may start
     */
    DeploymentPlan judgeCreated() {
        HandoverRule now = service.observe(Replica.among(DeploymentPlan.previousRelease(existing)), isCreated());
        if (now.staying().size() != count || now.staying().stream().anyMatch(this::isSuccessor)) {
            throw RollcallException.withRemedy(
                    ExitCode.TEMPORARY,
                    "another client has changed the service's replicas",
                    "run the command again",
                    null);
        }
        return judge(now);
    }

    /**
     * Judges the replicas that a deployment would create.
     *
     * @throws RollcallException unless they may start
     */
    DeploymentPlan judgePreview(Replica preview) {
        return judge(service.observe(DeploymentPlan.previousRelease(existing), Collections.nCopies(count, preview)));
    }

    private DeploymentPlan judge(HandoverRule now) {
        DeploymentPlan plan = new DeploymentPlan(
                definition, now.going(), now.staying(), host.referencesTo(existing), now.aws(), service.request());
        if (!plan.refusals().isEmpty()) {
            plan.refusals().forEach(objections);
            throw DeploymentPlan.refused("the release was refused, and no replica was started or stopped", "");
        }
        plan.warnings().forEach(objections);
        warnOfCordons(plan);
        LingerRule linger = service.lingerFor(plan.departures());
        plan.departures().forEach(member -> linger.lateRequests(member).ifPresent(objections));
        warnOfClients(!Replica.members(plan.old()).isEmpty());
        service.waiting().requireNoSignal();
        return plan;
    }

    /** Removes the created replicas that have never started. */
    void discard() {
        service.select(isCreated().and(not(this::isSuccessor))).forEach(host::discard);
    }

    /** Returns true if {@code docker compose up} has created this replica to replace an existing one, which it then stops. */
    private boolean isSuccessor(Replica created) {
        return existing.stream()
                .anyMatch(one -> one.origin().number().equals(created.origin().number()));
    }

    private Predicate<Replica> isCreated() {
        return not(Replica.among(existing)).and(one -> one.state() == Replica.State.CREATED);
    }

    private void warnOfCordons(DeploymentPlan plan) {
        plan.aws().cordons().entrySet().stream()
                .map(entry -> entry.getKey().balancerName() + " cannot verify the release, because this host is "
                        + entry.getValue().describe())
                .distinct()
                .sorted()
                .forEach(problem -> objections.accept(Objection.warning("cordons", problem, "")));
    }

    /** An announced client of a service that is not announced is probably its proxy. */
    private void warnOfClients(boolean isAnnounced) {
        try {
            host.clients().stream()
                    .filter(client -> client.expectsRestart() || (client.isAnnounced() && !isAnnounced))
                    .forEach(client -> objections.accept(Objection.warning(
                            "clients",
                            "the service " + client.name() + " depends on this service, and is not restarted;"
                                    + " if it resolves this service's name only at its start, as nginx does, its requests will fail",
                            "see docs/etcd-presence-reference.md#a-service-behind-a-proxy")));
        } catch (RollcallException e) {
            objections.accept(Objection.warning(
                    "clients", "cannot find the services that depend on this one: " + e.getMessage(), ""));
        }
    }
}
