package io.github.rollcall.etcd.secured;

import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.Tier;
import java.util.List;
import java.util.stream.Stream;

/** One combination of the settings of a secured etcd. */
record SetUp(Identity identity, Role role, Version version, Route route) {
    /** How a tool identifies itself. */
    enum Identity {
        /** A certificate that names the user, and no password. */
        CERTIFICATE,
        /** A password, and no TLS. */
        PASSWORD,
        /** A password, and a certificate that names the same user. */
        BOTH,
        /** A password, and a certificate that names no user, as in the etcd guide. */
        PASSWORD_AND_OTHER_CERTIFICATE
    }

    enum Role {
        ROOT,
        /** Each command has only the rights that the manual lists for it. */
        LIMITED
    }

    enum Version {
        DEBIAN_12,
        NEWEST
    }

    enum Route {
        DIRECT,
        GATEWAY,
        /** This proxy ends the TLS connection, so etcd never sees a tool's certificate. */
        GRPC_PROXY
    }

    /** The set-ups that {@code --rest} runs. */
    private static final List<SetUp> SHORT_FORM = List.of(
            new SetUp(Identity.PASSWORD_AND_OTHER_CERTIFICATE, Role.LIMITED, Version.NEWEST, Route.DIRECT),
            new SetUp(Identity.PASSWORD_AND_OTHER_CERTIFICATE, Role.ROOT, Version.DEBIAN_12, Route.DIRECT),
            new SetUp(Identity.PASSWORD, Role.LIMITED, Version.DEBIAN_12, Route.GRPC_PROXY));

    static final List<SetUp> ALL = Stream.concat(
                    SHORT_FORM.stream(),
                    Stream.of(
                            new SetUp(Identity.CERTIFICATE, Role.LIMITED, Version.NEWEST, Route.DIRECT),
                            new SetUp(Identity.CERTIFICATE, Role.ROOT, Version.DEBIAN_12, Route.GATEWAY),
                            new SetUp(Identity.PASSWORD, Role.LIMITED, Version.NEWEST, Route.DIRECT),
                            new SetUp(Identity.PASSWORD, Role.ROOT, Version.NEWEST, Route.GATEWAY),
                            new SetUp(Identity.BOTH, Role.LIMITED, Version.DEBIAN_12, Route.DIRECT),
                            new SetUp(Identity.BOTH, Role.LIMITED, Version.NEWEST, Route.GATEWAY),
                            new SetUp(Identity.BOTH, Role.ROOT, Version.NEWEST, Route.GRPC_PROXY),
                            new SetUp(
                                    Identity.PASSWORD_AND_OTHER_CERTIFICATE,
                                    Role.ROOT,
                                    Version.DEBIAN_12,
                                    Route.GATEWAY),
                            new SetUp(
                                    Identity.PASSWORD_AND_OTHER_CERTIFICATE,
                                    Role.LIMITED,
                                    Version.NEWEST,
                                    Route.GRPC_PROXY)))
            .toList();

    /** Returns the set-ups of this tier for the version of etcd that this JVM runs. */
    static List<SetUp> ofThisRun() {
        return (Tier.current() == Tier.ALL ? ALL : SHORT_FORM)
                .stream().filter(setUp -> setUp.version() == runningVersion()).toList();
    }

    static Version runningVersion() {
        return Servers.areNewest() ? Version.NEWEST : Version.DEBIAN_12;
    }

    boolean hasTls() {
        return identity != Identity.PASSWORD;
    }

    /** The grpc-proxy of etcd 3.5.30 does not forward the token of a renewal. */
    boolean renewsLeases() {
        return route != Route.GRPC_PROXY || version != Version.NEWEST;
    }
}
