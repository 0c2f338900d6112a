package io.github.rollcall.containers.status;

import io.github.rollcall.containers.discovery.Announcement;
import io.github.rollcall.containers.discovery.Discovery;
import io.github.rollcall.containers.discovery.Publication;
import io.github.rollcall.containers.docker.ListedContainer;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.membership.ConfigPath;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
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
    private static final Pattern WORD = Pattern.compile("[^,\\s]+");
    /** Users switch a label off by adding text around its name. */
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

    private List<String> ownAddresses() {
        return publication.container().listed().networks().values().stream()
                .flatMap(List::stream)
                .toList();
    }
}
