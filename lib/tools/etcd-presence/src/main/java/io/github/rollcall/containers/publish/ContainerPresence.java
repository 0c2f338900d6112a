package io.github.rollcall.containers.publish;

import io.github.rollcall.containers.discovery.Publication;
import io.github.rollcall.etcd.LeasedKeys;
import io.github.rollcall.process.ChangeHistory;
import io.github.rollcall.tool.Log;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The keys of one container name under one lease, and the log of their changes. {@link KeyWriter} guards it. */
@NullMarked
final class ContainerPresence {
    private static final String NOT_RUNNING = "not running";
    private static final String STOPPING = "stopping";

    /** How the container was selected, which decides how loudly a wait for it is logged. */
    enum Selection {
        BY_NAME,
        ALL
    }

    private final String name;
    private final Selection selection;
    private final LeasedKeys lease;
    private final ChangeHistory history;
    private final Log log;

    private @Nullable Publication publication;
    private Map<String, String> desired = Map.of();

    /** The keys that etcd had at the last log line. */
    private Map<String, String> logged = Map.of();

    /** The reason why nothing is published. It is empty while the container is published. */
    private String reason = "";

    private final Set<String> loggedProblems = new HashSet<>();

    ContainerPresence(
            String name, Selection selection, ChangeHistory history, Function<ContainerPresence, LeasedKeys> newLease) {
        this.name = name;
        this.selection = selection;
        this.history = history;
        this.log = Log.of(name);
        this.lease = newLease.apply(this);
    }

    String name() {
        return name;
    }

    LeasedKeys lease() {
        return lease;
    }

    Optional<Publication> publication() {
        return Optional.ofNullable(publication);
    }

    /** Returns the container's DNS names, without those that etcd has denied. */
    List<String> dnsNames() {
        return publication().stream()
                .flatMap(one -> one.dns().names().stream())
                .filter(Predicate.not(deniedNames()::containsKey))
                .toList();
    }

    /** Returns one sentence for each probable mistake, and for each DNS name that etcd has denied. */
    List<String> warnings() {
        List<String> warnings =
                new ArrayList<>(publication().map(Publication::warnings).orElse(List.of()));
        deniedNames()
                .forEach((dnsName, key) -> warnings.add("no DNS record for " + dnsName
                        + ": the etcd user may not write " + key + "; the other keys are published"));
        return warnings;
    }

    private Map<String, String> deniedNames() {
        return publication()
                .map(one -> one.dns().projectNamesOf(lease.denied()))
                .orElse(Map.of());
    }

    String reason() {
        return reason;
    }

    /** Publishes these keys for a container that can serve requests. */
    void publish(Publication active, Map<String, String> keys) {
        observe(active);
        reason = "";
        desire(keys);
    }

    /** Withdraws a container that is listed but must not receive requests. */
    void withhold(Publication inactive) {
        observe(inactive);
        withdraw(inactive.obstacle().orElseThrow());
    }

    /** Withdraws a container that does not run. */
    void stopped() {
        publication = null;
        loggedProblems.clear();
        withdraw(NOT_RUNNING);
    }

    private void observe(Publication next) {
        if (publication != null && !publication.id().equals(next.id())) {
            loggedProblems.clear();
        }
        publication = next;
        logOnce(next.problems(), problem -> log.error(problem + "; " + Publication.PRECAUTION));
        logOnce(next.warnings(), log::warn);
        logOnce(next.notes(), log::info);
    }

    private void logOnce(List<String> sentences, Consumer<String> level) {
        for (String sentence : sentences) {
            if (loggedProblems.add(sentence)) {
                level.accept(sentence);
            }
        }
    }

    private void withdraw(String why) {
        if (desired.isEmpty() && !why.equals(reason)) {
            // With --all, many containers are not meant to be published.
            if (selection == Selection.BY_NAME) {
                log.info(why + ", waiting");
            } else {
                log.debug(why);
            }
        }
        reason = why;
        desire(Map.of());
    }

    private void desire(Map<String, String> keys) {
        desired = keys;
        lease.setDesired(keys);
    }

    /** Logs that etcd has the desired keys. */
    void confirmed() {
        if (publication != null && !desired.isEmpty()) {
            String event = desired.equals(logged) ? "published again" : "published";
            String ports = words(publication.ports().entrySet());
            List<String> announced = publication.announcements().stream()
                    .filter(announcement -> desired.containsKey(announcement.key()))
                    .map(announcement -> announcement.member().toString())
                    .toList();
            String names = words(dnsNames());
            logOnce(warnings(), log::warn);
            log.info(event, "ports", orNull(ports), "announced", orNull(words(announced)), "dns", orNull(names));
            // There may be thousands of ports.
            history.add(name, "%s: %.500s".formatted(event, ports.isEmpty() ? names : ports), "done");
        } else if (!reason.isEmpty()) {
            log.info("withdrawn", "reason", reason);
            history.add(name, "withdrawn: " + reason, "done");
        }
        logged = desired;
    }

    private static String words(Collection<?> items) {
        return items.stream().map(String::valueOf).collect(Collectors.joining(" "));
    }

    private static @Nullable String orNull(String text) {
        return text.isEmpty() ? null : text;
    }

    /** Withdraws the container for good. The result tells whether etcd has confirmed that in time. */
    CompletableFuture<Boolean> end(Duration within) {
        reason = STOPPING;
        desired = Map.of();
        return lease.close(within);
    }

    /** Returns true if the container is gone from Docker and from etcd, and is not expected back. */
    boolean isOver() {
        return publication == null && lease.isInSync() && selection == Selection.ALL;
    }

    boolean isPublished() {
        return reason.isEmpty() && lease.isInSync();
    }
}
