package io.github.rollcall.containers.docker;

import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** The names of the container labels that etcd-presence reads. */
@NullMarked
public final class LabelNames {
    public static final String OWN_PREFIX = "rollcall.";
    public static final String REGISTRATOR_PREFIX = "SERVICE_";
    public static final String COMPOSE_SERVICE = "com.docker.compose.service";
    public static final String COMPOSE_PROJECT = "com.docker.compose.project";
    public static final String COMPOSE_ONE_OFF = "com.docker.compose.oneoff";

    /** Matches our prefix in any case, with a common typing error, or behind a quote or another prefix. */
    private static final Pattern SIMILAR = Pattern.compile(
            "(?i)^\\W{0,9}ro{1,2}l{1,3}[-_]?cal{1,3}s?([\\W_]|$)|[\\W_]rollcall[\\W_].{0,12}(announce|service)");

    private LabelNames() {}

    /** Returns true if the label seems to be meant for etcd-presence, whether or not its name is valid. */
    public static boolean looksLikeOurs(String name) {
        return SIMILAR.matcher(name).find();
    }

    static boolean isRead(String name) {
        return name.startsWith(REGISTRATOR_PREFIX)
                || name.equals(COMPOSE_SERVICE)
                || name.equals(COMPOSE_PROJECT)
                || name.equals(COMPOSE_ONE_OFF)
                || name.endsWith(".announce")
                || looksLikeOurs(name);
    }
}
