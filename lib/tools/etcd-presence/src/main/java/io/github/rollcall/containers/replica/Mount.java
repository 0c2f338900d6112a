package io.github.rollcall.containers.replica;

import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * A mount whose data outlives its container.
 *
 * @param path the path in the container
 * @param source the name of the volume, or the path on the host
 */
@NullMarked
public record Mount(String path, Kind kind, String source, boolean isWritable) {
    public enum Kind {
        VOLUME,
        BIND
    }

    /** Stands for the name of an anonymous volume in a preview. */
    static final String NEW_VOLUME = "a new anonymous volume";

    private static final Pattern GENERATED_NAME = Pattern.compile("\\p{XDigit}{64}");

    public boolean isAnonymous() {
        return kind == Kind.VOLUME
                && (source.equals(NEW_VOLUME) || GENERATED_NAME.matcher(source).matches());
    }

    public boolean hasSourceOf(Mount other) {
        return kind == other.kind && source.equals(other.source);
    }

    /** Two paths on the host can be links to one folder, as they are if each release has its own folder. */
    public boolean mayShare(Mount other) {
        return hasSourceOf(other) || (kind == Kind.BIND && other.kind == Kind.BIND && path.equals(other.path));
    }

    public String describeSource() {
        return kind == Kind.VOLUME ? "the volume " + source : source;
    }
}
