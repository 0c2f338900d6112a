package io.github.rollcall.containers.internal.status;

import io.github.rollcall.containers.internal.docker.LabelNames;
import io.github.rollcall.containers.internal.docker.ListedContainer;
import io.github.rollcall.containers.internal.rules.Announcement;
import io.github.rollcall.containers.internal.rules.Discovery;
import io.github.rollcall.containers.internal.rules.Host;
import io.github.rollcall.containers.internal.rules.Publication;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.membership.BalancerType;
import io.github.rollcall.membership.ConfigPath;
import io.github.rollcall.tool.Printable;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The members that a container can have. The caller may not know the daemon's {@code --config-path}, {@code --network} and
 * {@code --host-ip}, so this class allows for each value that the daemon can use for the container.
 *
 * @param hostAddresses the addresses with which the daemon may announce this host
 */
@NullMarked
public record ContainerTargets(Publication publication, Set<String> hostAddresses) {
    private static final Pattern PATH_IN_LABEL =
            Pattern.compile("(?:^|[,\\s])((?:/[\\w.-]+){1,16}?)/(?:alb|elb|route53)/");
    private static final Pattern TARGET = Pattern.compile("(alb|elb|route53)/[^\\s,]+/(multiple|single)");
    private static final Pattern WORD = Pattern.compile("[^,\\s]+");
    /** Users switch a label off by adding text around its name. deploy.sh has the same pattern. */
    private static final Pattern HIDDEN_NAME = Pattern.compile("(?i)[._#-]rollcall\\.|\\.announce[._-][a-z]+$");

    /** Returns the given options, completed with the path in the container's labels and with its networks. */
    public static Discovery discovery(Discovery given, ListedContainer container) {
        ConfigPath path = given.announcePath()
                .orElseGet(() -> ConfigPath.of(labelValues(container)
                        .flatMap(value -> PATH_IN_LABEL.matcher(value).results())
                        .map(match -> match.group(1))
                        .findFirst()
                        .orElse(ConfigPath.DEFAULT)));
        List<String> networks = given.networks().isEmpty()
                ? container.networks().keySet().stream().sorted().toList()
                : given.networks();
        return new Discovery(Optional.of(path), Optional.empty(), networks);
    }

    private static Stream<String> labelValues(ListedContainer container) {
        return container.labels().entrySet().stream()
                .filter(label -> label.getKey().endsWith(".announce"))
                .filter(label -> !isSwitchedOff(label.getKey(), label.getValue()))
                .map(label -> label.getValue());
    }

    private static boolean isSwitchedOff(String name, String value) {
        return HIDDEN_NAME.matcher(name).find()
                || words(name + " " + value).allMatch(word -> isPlaceholder(word) || word.startsWith("#"));
    }

    /** Every target has a slash. Users write a word without a slash, such as "none", to leave a target out. */
    private static boolean isPlaceholder(String word) {
        return !word.contains("/");
    }

    private static Stream<String> words(String text) {
        return WORD.matcher(text).results().map(match -> match.group());
    }

    String name() {
        return publication.container().name();
    }

    /**
     * Returns true if a label names the load balancer, even if that label yields no member. A label that looks switched off may be
     * mistyped. For compatibility, such a label counts only if the container itself is a member of another load balancer.
     */
    boolean mentions(String balancer) {
        return publication.container().listed().labels().entrySet().stream()
                .filter(label ->
                        label.getKey().endsWith(".announce") && label.getValue().contains(balancer + "/"))
                .anyMatch(label -> !isSwitchedOff(label.getKey(), label.getValue())
                        || !ownAnnouncements().isEmpty());
    }

    boolean announces(String balancer) {
        return publication.announcements().stream()
                .anyMatch(one -> one.balancerName().equals(balancer));
    }

    /**
     * Returns a sentence for each label or target that asks for traffic and is ignored. The key names the label and the target.
     * An unknown host address is left out, because the daemon may know it.
     */
    Map<String, String> ignoredTargets() {
        Map<String, String> ignored = new TreeMap<>();
        publication.container().listed().labels().forEach((name, value) -> {
            if (isSwitchedOff(name, value)) {
                return;
            }
            String label = "label " + Printable.quote(name);
            boolean namesTarget = TARGET.matcher(name + " " + value).find();
            if (namesTarget && !LabelNames.looksLikeOurs(name)) {
                ignored.put(label, label + " is ignored: its name must begin with " + LabelNames.OWN_PREFIX);
            } else if (namesTarget || name.endsWith(".announce")) {
                publication.problems().stream()
                        .filter(problem -> problem.startsWith(label) && !problem.endsWith(Host.NO_ADDRESS))
                        .filter(problem -> words(value)
                                .filter(ContainerTargets::isPlaceholder)
                                .noneMatch(word -> problem.startsWith(label + ": " + Printable.quote(word))))
                        .forEach(problem -> ignored.put(problem.split(" ignored: ", 2)[0], problem));
            }
        });
        return ignored;
    }

    /** Returns the derived member, followed by the same port on the other addresses of the container or the host. */
    List<Member> candidates(Announcement announcement) {
        Member derived = announcement.member().member();
        Stream<Member> others = Stream.<Collection<String>>of(ownAddresses(), hostAddresses)
                .filter(addresses -> addresses.contains(derived.id()))
                .flatMap(Collection::stream)
                .sorted()
                .map(address -> new Member(address, derived.port()));
        return Stream.concat(Stream.of(derived), others).distinct().toList();
    }

    /** Returns the announcements that end with this container. The members of the others are the whole host. */
    List<Announcement> ownAnnouncements() {
        return publication.announcements().stream()
                .filter(one -> one.member().balancer().type() == BalancerType.ALB
                        || ownAddresses().contains(one.member().member().id()))
                .toList();
    }

    private List<String> ownAddresses() {
        return publication.container().listed().networks().values().stream()
                .flatMap(List::stream)
                .toList();
    }
}
