package io.github.rollcall.etcdcluster.node;

import io.github.rollcall.tool.RollcallException;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** The result of running a program on the PATH to print its version. */
@NullMarked
public sealed interface VersionReport {
    /** Returns the version, or empty if the program is missing or did not print it. */
    default Optional<EtcdVersion> version() {
        return this instanceof Known known ? Optional.of(known.value()) : Optional.empty();
    }

    /** Returns why the version of an installed program is unknown. */
    default Optional<RollcallException> problem() {
        return this instanceof Unknown unknown ? Optional.of(unknown.reason()) : Optional.empty();
    }

    /** The program is not on the PATH. */
    record Missing() implements VersionReport {}

    /** The program printed its version. */
    record Known(EtcdVersion value) implements VersionReport {}

    /**
     * The program is on the PATH, but did not print its version.
     *
     * @param reason names the file. It is a temporary failure if the program timed out, and otherwise a configuration error.
     */
    record Unknown(RollcallException reason) implements VersionReport {}
}
