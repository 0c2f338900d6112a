package io.github.rollcall.containers.docker;

import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps Docker's list of networks, and reports values of {@code --network} that are not in it. It asks Docker only if an option or a
 * container needs the list. One thread calls {@link #refresh}, and any thread may read the results.
 */
@NullMarked
public final class NetworkCatalog {
    private static final Log LOG = Log.of("docker");
    private static final int MOST_NAMES_SHOWN = 30;

    private final Supplier<List<DockerNetwork>> docker;
    private final List<String> selected;
    private final boolean checksBindings;
    private final Duration interval;
    private final LongSupplier nanoTime;
    private final OutageLog outage = new OutageLog(LOG);

    private Set<String> containersAtRefresh = Set.of();
    private OptionalLong refreshedAt = OptionalLong.empty();
    private volatile List<DockerNetwork> networks = List.of();
    private volatile Map<String, String> missing = Map.of();

    /**
     * Creates an empty catalog.
     *
     * @param selected the values of {@code --network}
     * @param checksBindings whether ports are given to other hosts, so that the addresses of bridges matter
     * @param interval how long the list is used while no container appears
     */
    public NetworkCatalog(
            Supplier<List<DockerNetwork>> docker,
            List<String> selected,
            boolean checksBindings,
            Duration interval,
            LongSupplier nanoTime) {
        this.docker = docker;
        this.selected = selected;
        this.checksBindings = checksBindings;
        this.interval = interval;
        this.nanoTime = nanoTime;
    }

    /** Returns true if the options or one of these containers need Docker's list of networks. */
    public boolean isNeededFor(Collection<RunningContainer> containers) {
        return selected.stream().anyMatch(name -> !name.equals(ListedContainer.HOST_NETWORK))
                || (checksBindings
                        && containers.stream()
                                .anyMatch(container -> container.listed().isBoundToOneAddress()));
    }

    /** Reads the list again if it is needed and may be outdated. After a failure, the previous list is kept. */
    public void refresh(Collection<RunningContainer> containers) {
        Set<String> ids = containers.stream().map(RunningContainer::id).collect(Collectors.toSet());
        long now = nanoTime.getAsLong();
        boolean isCurrent = refreshedAt.isPresent()
                && now - refreshedAt.getAsLong() < interval.toNanos()
                && containersAtRefresh.containsAll(ids);
        if (isCurrent || !isNeededFor(containers)) {
            return;
        }
        refreshedAt = OptionalLong.of(now);
        containersAtRefresh = ids;
        try {
            networks = docker.get();
            outage.recovered();
            report(missing(selected, networks, containers));
        } catch (RollcallException e) {
            outage.failed(e, "network names and bridge addresses are not checked");
        }
    }

    private void report(Map<String, String> now) {
        now.forEach((name, sentence) -> {
            if (!missing.containsKey(name)) {
                LOG.warn(sentence);
            }
        });
        missing.keySet().stream()
                .filter(name -> !now.containsKey(name))
                .forEach(name -> LOG.info("the network exists now", "network", name));
        missing = now;
    }

    /** Returns one sentence for each selected network that Docker does not have, by the network's name. */
    public static Map<String, String> missing(
            List<String> selected, List<DockerNetwork> networks, Collection<RunningContainer> containers) {
        SortedSet<String> names = new TreeSet<>();
        networks.forEach(network -> names.add(network.name()));
        // Podman lists its default network under another name than its containers do.
        containers.forEach(
                container -> names.addAll(container.listed().networks().keySet()));
        Map<String, String> missing = new TreeMap<>();
        for (String name : selected) {
            if (!names.contains(name) && !name.equals(ListedContainer.HOST_NETWORK)) {
                String hint = names.stream()
                        .filter(other -> other.endsWith("_" + name))
                        .findFirst()
                        .map(other -> "; Compose prefixes the name with the project, as in " + other)
                        .orElse("");
                missing.put(
                        name,
                        "--network is " + Printable.quote(name) + ", but Docker has no such network; its networks are "
                                + names.stream().limit(MOST_NAMES_SHOWN).collect(Collectors.joining(", "))
                                + (names.size() > MOST_NAMES_SHOWN ? ", ..." : "") + hint);
            }
        }
        return missing;
    }

    /** Returns the last list, which is empty if Docker has not returned one. */
    public List<DockerNetwork> networks() {
        return networks;
    }

    /** Returns one sentence for each value of {@code --network} that was not in the last list. */
    public Collection<String> warnings() {
        return missing.values();
    }
}
