package io.github.rollcall.harness;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonStreamParser;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import picocli.CommandLine;

/**
 * What JBang has made of all scripts: built once, so that no test pays for it and no two build one script at a time, and in one
 * JVM, because each start of JBang costs more than a second.
 */
final class Scripts {
    /** Names the {@link #CHECKOUT} of the process that has started this one. */
    static final String BUILT_BEFORE = "rollcall.built";

    /** By the class of the script, as {@code jbang info tools} tells it. */
    private static final Map<String, JsonObject> BUILT = new HashMap<>();

    /** A checkout in which all is built already. */
    static final Path CHECKOUT;

    /** The jars of JBang itself. */
    static final Path JBANG;

    static {
        try {
            JBANG = fetchJbang();
            Map<String, String> scripts = scripts();
            String before = System.getProperty(BUILT_BEFORE);
            if (before == null) {
                build(scripts.values()).forEach(Scripts::add);
                CHECKOUT = folderOfThisProcess("built");
                writeCheckout(scripts);
            } else {
                CHECKOUT = Path.of(before);
                for (String alias : scripts.keySet()) {
                    add(JsonParser.parseString(Files.readString(CHECKOUT.resolve(alias)))
                            .getAsJsonObject());
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Scripts() {}

    private static void add(JsonObject built) {
        BUILT.put(built.get("mainClass").getAsString(), built);
    }

    /** By ./jbang, which installs the library as well, also where a JBang is installed. */
    private static Path fetchJbang() throws IOException {
        requireSuccess(ToolRunner.command(ToolRunner.root().resolve("jbang").toString(), "--version")
                .env("PATH", pathWithoutJbang()));
        try (Stream<Path> folders = Files.list(Servers.cache())) {
            return folders.filter(folder -> folder.getFileName().toString().startsWith("jbang-"))
                    .max(Path::compareTo)
                    .orElseThrow()
                    .resolve("lib");
        }
    }

    private static String pathWithoutJbang() throws IOException {
        List<String> path = new ArrayList<>();
        for (String folder : System.getenv("PATH").split(":")) {
            if (Files.exists(Path.of(folder, "jbang"))) {
                Path others = folderOfThisProcess("path");
                Servers.linkAllBut("jbang", Path.of(folder), others);
                path.add(others.toString());
            } else {
                path.add(folder);
            }
        }
        return String.join(":", path);
    }

    private static Path folderOfThisProcess(String name) throws IOException {
        Path folder = Files.createTempDirectory("rollcall-" + name);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> Servers.delete(folder)));
        return folder;
    }

    /** The catalog's scripts, by their aliases. */
    private static Map<String, String> scripts() throws IOException {
        Map<String, String> scripts = new TreeMap<>();
        JsonParser.parseString(Files.readString(ToolRunner.root().resolve("jbang-catalog.json")))
                .getAsJsonObject()
                .getAsJsonObject("aliases")
                .asMap()
                .forEach((alias, entry) -> scripts.put(
                        alias,
                        ToolRunner.root()
                                .resolve(entry.getAsJsonObject()
                                        .get("script-ref")
                                        .getAsString())
                                .toString()));
        return scripts;
    }

    /** Builds scripts in one JVM. @return what {@code jbang info tools} tells of each */
    private static List<JsonObject> build(Collection<String> scripts) {
        Path classes = Path.of(Scripts.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .getPath());
        Run all = requireSuccess(ToolRunner.command(
                        "flock",
                        Servers.cache().resolve("lock").toString(),
                        Path.of(System.getProperty("java.home"), "bin/java").toString())
                .args("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", JBANG + "/*:" + classes)
                .args(InOneJvm.class.getName())
                .args(scripts.toArray(String[]::new))
                .env("JBANG_NO_VERSION_CHECK", "true"));
        List<JsonObject> answers = new ArrayList<>();
        new JsonStreamParser(all.out()).forEachRemaining(answer -> answers.add(answer.getAsJsonObject()));
        return answers;
    }

    private static Run requireSuccess(ToolRunner command) {
        Run run = command.start();
        if (run.exit(ToolRunner.LONG_PATIENCE) != 0) {
            throw new IllegalStateException(run.toString());
        }
        return run;
    }

    /** Its {@code jbang} only tells what is known, also of a tool with a catalog's name after it. */
    private static void writeCheckout(Map<String, String> scripts) throws IOException {
        Files.copy(ToolRunner.root().resolve("jbang-catalog.json"), CHECKOUT.resolve("jbang-catalog.json"));
        for (Map.Entry<String, String> script : scripts.entrySet()) {
            JsonObject built = BUILT.get(script.getValue().replaceAll(".*/|\\.java", ""));
            Files.writeString(CHECKOUT.resolve(script.getKey()), built.toString());
        }
        Programs.write(CHECKOUT.resolve("jbang"), "#!/bin/sh\n[ \"$2\" = build ] || exec cat \"${0%/*}/${4%%@*}\"\n");
    }

    /** The jars that a script runs from, its own first. */
    static List<Path> jars(String scriptClass) {
        JsonObject built = BUILT.get(scriptClass);
        return Stream.concat(
                        Stream.of(built.get("applicationJar").getAsString()), strings(built, "resolvedDependencies"))
                .map(Path::of)
                .toList();
    }

    /** The options that a script gives the JVM. */
    static List<String> options(String scriptClass) {
        return strings(BUILT.get(scriptClass), "runtimeOptions").toList();
    }

    private static Stream<String> strings(JsonObject built, String name) {
        return built.has(name)
                ? built.getAsJsonArray(name).asList().stream().map(JsonElement::getAsString)
                : Stream.of();
    }

    /** Builds scripts, and prints what they are made of, by JBang's own classes. */
    static final class InOneJvm {
        private InOneJvm() {}

        public static void main(String... scripts) throws ReflectiveOperationException {
            for (String script : scripts) {
                run("build", script);
                run("info", "tools", script);
            }
            System.exit(0);
        }

        private static void run(String... words) throws ReflectiveOperationException {
            CommandLine jbang = (CommandLine) Class.forName("dev.jbang.cli.JBang")
                    .getMethod("getCommandLine")
                    .invoke(null);
            int code = jbang.execute(words);
            if (code != 0) {
                System.exit(code);
            }
        }
    }
}
