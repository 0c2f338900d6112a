package io.github.rollcall.tool;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Explains an error that is caused by an optional dependency of the library that a script does not declare. */
@NullMarked
public final class MissingDependency {
    private static final String AWS = "software.amazon.awssdk:";
    private static final Pattern AWS_SERVICE =
            Pattern.compile("software\\.amazon\\.awssdk\\.services\\.([a-z0-9]+)\\.");

    /** Lists the artifacts to add if a class in one of the packages is missing. */
    private record Library(List<String> packages, List<String> artifacts) {}

    /** The first match applies. */
    private static final List<Library> LIBRARIES = List.of(
            new Library(
                    List.of("io.prometheus."),
                    List.of(
                            "io.prometheus:prometheus-metrics-core",
                            "io.prometheus:prometheus-metrics-exposition-textformats")),
            new Library(List.of("software.amazon.awssdk.http.urlconnection."), List.of(AWS + "url-connection-client")),
            // Every service module brings the core of the SDK, and this one is also needed to assume a role.
            new Library(List.of("software.amazon.awssdk."), List.of(AWS + "sts", AWS + "url-connection-client")),
            new Library(
                    List.of("io.etcd.", "io.grpc.", "io.netty.", "io.vertx.", "com.google.protobuf."),
                    List.of("io.etcd:jetcd-core")),
            new Library(
                    List.of("com.github.dockerjava."),
                    List.of(
                            "com.github.docker-java:docker-java-core",
                            "com.github.docker-java:docker-java-transport-httpclient5")));

    private MissingDependency() {}

    /**
     * Returns a message with the {@code //DEPS} lines to add.
     *
     * @return empty unless the error or one of its causes is a missing class of an optional dependency
     */
    public static Optional<String> explain(Throwable error) {
        Throwable cause = error;
        for (int depth = 0; cause != null && depth < 100; depth++) {
            if (cause instanceof NoClassDefFoundError || cause instanceof ClassNotFoundException) {
                // The JVM gives the name with slashes, and sometimes as a descriptor such as [Lio/etcd/Name;.
                String name =
                        String.valueOf(cause.getMessage()).replace('/', '.').replaceAll("^\\[*L|;$", "");
                List<String> artifacts = artifacts(name);
                if (!artifacts.isEmpty()) {
                    return Optional.of("a dependency is missing (class " + name + "); add "
                            + artifacts.stream()
                                    .map(artifact -> "'//DEPS " + artifact + "'")
                                    .collect(Collectors.joining(" and "))
                            + " to the script");
                }
            }
            cause = cause.getCause();
        }
        return Optional.empty();
    }

    private static List<String> artifacts(String className) {
        Matcher service = AWS_SERVICE.matcher(className);
        if (service.lookingAt()) {
            return List.of(AWS + service.group(1));
        }
        return LIBRARIES.stream()
                .filter(library -> library.packages().stream().anyMatch(className::startsWith))
                .findFirst()
                .map(Library::artifacts)
                .orElse(List.of());
    }
}
