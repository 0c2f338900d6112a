package io.github.rollcall.install;

import com.google.gson.Gson;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A tool as a JVM runs it. Immutable.
 *
 * @param home of the Java runtime
 * @param options the tool's own, for the JVM
 * @param jars the class path
 * @param mainClass the tool's
 */
record JavaCommand(Path home, List<String> options, List<Path> jars, String mainClass) {
    /** The runtime that runs this. */
    static final Path OWN_HOME = Path.of(System.getProperty("java.home"));

    /**
     * Without any line of the JVM's own on stderr, and so that an option that another JDK does not know costs speed, not the
     * start. An archive fits only the options that it was made with: they are there in training, too.
     */
    private static final List<String> COMMON = List.of(
            "-XX:+IgnoreUnrecognizedVMOptions",
            // Java would warn about protobuf, Netty and the notification of systemd.
            "--sun-misc-unsafe-memory-access=allow",
            "--enable-native-access=ALL-UNNAMED");

    /** As {@code jbang info tools} prints it; a list that is empty may be missing. */
    private record Built(
            String applicationJar, List<String> resolvedDependencies, List<String> runtimeOptions, String mainClass) {}

    /** What JBang has made of a script, on the runtime that runs this; the script's own jar is the first. */
    static JavaCommand of(String json) {
        Built built = new Gson().fromJson(json, Built.class);
        List<String> options = new ArrayList<>(COMMON);
        options.addAll(Objects.requireNonNullElse(built.runtimeOptions, List.of()));
        List<Path> jars = new ArrayList<>(List.of(Path.of(built.applicationJar)));
        Objects.requireNonNullElse(built.resolvedDependencies, List.<String>of())
                .forEach(jar -> jars.add(Path.of(jar)));
        return new JavaCommand(OWN_HOME, options.stream().distinct().toList(), jars, built.mainClass);
    }

    /** The same tool with more options for the JVM, after its own. */
    JavaCommand with(String... more) {
        return new JavaCommand(
                home, Stream.concat(options.stream(), Stream.of(more)).toList(), jars, mainClass);
    }

    /** A command line that runs a class on the tool's class path. */
    List<String> line(String main, String... args) {
        List<String> line = new ArrayList<>(List.of(home + "/bin/java"));
        line.addAll(options);
        line.add("-cp");
        line.add(jars.stream().map(Path::toString).collect(Collectors.joining(":")));
        line.add(main);
        line.addAll(List.of(args));
        return line;
    }
}
