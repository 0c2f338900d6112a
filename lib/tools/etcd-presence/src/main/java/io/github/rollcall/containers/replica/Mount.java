package io.github.rollcall.containers.replica;

import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * A mount whose data outlives its container.
 *
 * @param path the path in the container
 * @param source the name of the volume, or the path on the host
 * @param subpath the folder of a volume that is mounted, or an empty string for the whole source
 */
@NullMarked
public record Mount(String path, Kind kind, String source, String subpath, boolean isWritable) {
    public enum Kind {
        VOLUME,
        BIND
    }

    /** Stands for the name of an anonymous volume in a preview. */
    static final String NEW_VOLUME = "a new anonymous volume";

    private static final Pattern GENERATED_NAME = Pattern.compile("\\p{XDigit}{64}");

    /** Creates a mount of a whole source. */
    public Mount(String path, Kind kind, String source, boolean isWritable) {
        this(path, kind, source, "", isWritable);
    }

    public boolean isAnonymous() {
        return kind == Kind.VOLUME
                && (source.equals(NEW_VOLUME) || GENERATED_NAME.matcher(source).matches());
    }

    public boolean hasSourceOf(Mount other) {
        return kind == other.kind && source.equals(other.source) && subpath.equals(other.subpath);
    }

    /** Two paths on the host can be links to one folder, as they are if each release has its own folder. */
    public boolean mayShare(Mount other) {
        return contains(other)
                || other.contains(this)
                || (kind == Kind.BIND && other.kind == Kind.BIND && path.equals(other.path));
    }

    private boolean contains(Mount other) {
        return kind == other.kind
                && source.equals(other.source)
                && (subpath.isEmpty() || (other.subpath + "/").startsWith(subpath + "/"));
    }

    public String describeSource() {
        String folder = subpath.isEmpty() ? "" : "the folder " + subpath + " of ";
        return kind == Kind.VOLUME ? folder + "the volume " + source : source;
    }
}
