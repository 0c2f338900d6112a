package io.github.rollcall.etcdcluster.node;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** The version of etcd or of one of its commands. Immutable. */
@NullMarked
public record EtcdVersion(int major, int minor, int patch) implements Comparable<EtcdVersion> {
    public static final EtcdVersion OLDEST_SUPPORTED = new EtcdVersion(3, 4, 0);

    /** The first releases from which an upgrade to the next minor version is safe, according to etcd's upgrade guides. */
    private static final List<EtcdVersion> UPGRADABLE = List.of(new EtcdVersion(3, 5, 26), new EtcdVersion(3, 6, 11));

    private static final Pattern NUMBERS = Pattern.compile("(?<![\\d.])(\\d{1,4})\\.(\\d{1,4})\\.(\\d{1,4})");
    private static final Comparator<EtcdVersion> ORDER = Comparator.comparingInt(EtcdVersion::major)
            .thenComparingInt(EtcdVersion::minor)
            .thenComparingInt(EtcdVersion::patch);

    /** Returns the first version in a text such as {@code etcd Version: 3.5.16}. */
    public static Optional<EtcdVersion> find(String text) {
        Matcher numbers = NUMBERS.matcher(text);
        if (!numbers.find()) {
            return Optional.empty();
        }
        return Optional.of(new EtcdVersion(
                Integer.parseInt(numbers.group(1)),
                Integer.parseInt(numbers.group(2)),
                Integer.parseInt(numbers.group(3))));
    }

    /** Returns the first release of this minor version. */
    public EtcdVersion series() {
        return new EtcdVersion(major, minor, 0);
    }

    public EtcdVersion nextSeries() {
        return new EtcdVersion(major, minor + 1, 0);
    }

    /** Returns the release that this member needs before a member with the next minor version starts, if it is older than that. */
    public Optional<EtcdVersion> missingPatch() {
        return UPGRADABLE.stream()
                .filter(required -> required.series().equals(series()) && isBefore(required))
                .findFirst();
    }

    /** Returns the minor version as it is usually written, such as {@code 3.5}. */
    public String seriesName() {
        return major + "." + minor;
    }

    public boolean isBefore(EtcdVersion other) {
        return compareTo(other) < 0;
    }

    @Override
    public int compareTo(EtcdVersion other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return seriesName() + "." + patch;
    }
}
