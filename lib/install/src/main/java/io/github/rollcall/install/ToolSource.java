package io.github.rollcall.install;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.github.rollcall.install.internal.Catalog;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * Where tools come from: a checkout, or a JBang catalog. Immutable.
 *
 * @param jbang the command that knows the tools
 * @param suffix what comes after a tool's name to make it an alias that JBang finds
 * @param checkout the checkout's folder, or null where it is a catalog
 */
record ToolSource(String jbang, String suffix, Path checkout) {
    /** The catalog in a checkout, and in what is published. */
    static final String CATALOG = Catalog.FILE;
    /** Aliases that are no tools. */
    private static final List<String> HELPERS = List.of("install", "demo", "publish", "shell");

    /** @param from a checkout's folder, or a catalog as JBang knows it */
    static ToolSource of(String from) {
        Path folder = Path.of(from).toAbsolutePath().normalize();
        return Files.isDirectory(folder)
                ? new ToolSource(folder.resolve("jbang").toString(), "", folder)
                : new ToolSource("jbang", "@" + from, null);
    }

    /** The command line of install, as a person types it: in the checkout, or wherever JBang is. */
    String installer() {
        return checkout != null ? "./jbang install" : "jbang " + Launcher.quoted("install" + suffix);
    }

    /** The checkout's catalog. @throws RollcallException where the folder is no checkout, or the catalog is malformed */
    JsonObject catalog() {
        try {
            return JsonParser.parseString(Files.readString(checkout.resolve(CATALOG)))
                    .getAsJsonObject();
        } catch (IOException e) {
            throw new RollcallException(
                    ExitCode.USAGE,
                    "--from is '" + checkout
                            + "': expected a checkout with a jbang-catalog.json, a catalog or a git URL (" + CATALOG
                            + ": " + RollcallException.reason(e) + ")",
                    e);
        } catch (JsonParseException | IllegalStateException e) {
            throw new RollcallException(
                    ExitCode.DATA, checkout.resolve(CATALOG) + " is malformed: " + e.getMessage(), e);
        }
    }

    /** Returns true if an alias is a tool that can be installed and bundled. */
    static boolean isTool(String alias) {
        return !HELPERS.contains(alias);
    }

    /** Refuses names that are not tools; those of a catalog are JBang's to refuse. */
    void requireTools(List<String> names) {
        names.forEach(ToolSource::requireName);
        if (checkout == null && names.contains("shell")) {
            throw new RollcallException(ExitCode.USAGE, "'shell' cannot be installed; run it with JBang");
        }
        if (checkout != null) {
            TreeSet<String> tools =
                    new TreeSet<>(catalog().getAsJsonObject("aliases").keySet());
            HELPERS.forEach(tools::remove);
            for (String name : names) {
                if (!tools.contains(name)) {
                    throw new RollcallException(
                            ExitCode.USAGE, "unknown tool '" + name + "': expected one of " + String.join(", ", tools));
                }
            }
        }
    }

    /** Refuses what is not a name: a name is part of paths. */
    static void requireName(String name) {
        if (!name.matches("[a-z][a-z0-9-]*")) {
            throw new RollcallException(ExitCode.USAGE, "'" + name + "' is not a valid tool name");
        }
    }

    /** Builds a tool. @throws RollcallException when JBang is not there, or cannot build it */
    JavaCommand build(String tool) throws InterruptedException {
        try {
            ask("build", tool + suffix);
            String answer = ask("info", "tools", tool + suffix).strip();
            if (!answer.startsWith("{")) {
                throw new RollcallException(
                        ExitCode.DATA, "unexpected output from JBang for " + tool + ": '" + answer + "'");
            }
            return JavaCommand.of(answer);
        } catch (IOException e) {
            String needed = checkout != null ? "" : " (a catalog needs JBang on the PATH; a checkout does not)";
            throw RollcallException.of(ExitCode.UNAVAILABLE, "cannot build " + tool + needed, e);
        }
    }

    private String ask(String... words) throws IOException, InterruptedException {
        List<String> line = new ArrayList<>(List.of(jbang, "--quiet"));
        line.addAll(List.of(words));
        ProcessBuilder builder = Program.inCallerEnvironment(line).redirectError(ProcessBuilder.Redirect.INHERIT);
        // The JDK that the archive is for has to be the one that it is built with.
        builder.environment().put("JAVA_HOME", JavaCommand.OWN_HOME.toString());
        return Program.run(builder);
    }
}
