package io.github.rollcall.install.internal;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.github.rollcall.tool.Digests;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A bundle's software bill of materials, as CycloneDX 1.5 JSON. It has no timestamp, so equal bundles have equal bills. */
@NullMarked
public final class Sbom {
    private Sbom() {}

    /**
     * Describes a tool, its libraries and the Java runtime of this process.
     *
     * @param jars the folder with the bundle's copies of the libraries, whose checksums are listed
     */
    public static String json(String tool, String version, List<MavenArtifact> libraries, Path jars)
            throws IOException {
        JsonObject runtime =
                component("platform", "java-runtime", Runtime.version().toString());
        runtime.addProperty("publisher", System.getProperty("java.vendor"));
        JsonArray components = array(runtime);
        for (MavenArtifact library : libraries) {
            components.add(library(library, jars.resolve(library.jar().getFileName())));
        }
        JsonObject metadata = new JsonObject();
        metadata.add("component", component("application", tool, version));
        JsonObject bom = new JsonObject();
        bom.addProperty("bomFormat", "CycloneDX");
        bom.addProperty("specVersion", "1.5");
        bom.addProperty("version", 1);
        bom.add("metadata", metadata);
        bom.add("components", components);
        return new GsonBuilder()
                        .setPrettyPrinting()
                        .disableHtmlEscaping()
                        .create()
                        .toJson(bom) + "\n";
    }

    private static JsonObject library(MavenArtifact library, Path copy) throws IOException {
        JsonObject hash = new JsonObject();
        hash.addProperty("alg", "SHA-256");
        hash.addProperty("content", Digests.hex("SHA-256", Files.readAllBytes(copy)));
        JsonArray licences = new JsonArray();
        for (MavenArtifact.Licence declared : library.licences()) {
            JsonObject licence = new JsonObject();
            licence.addProperty("name", declared.name());
            if (!declared.url().isEmpty()) {
                licence.addProperty("url", declared.url());
            }
            JsonObject choice = new JsonObject();
            choice.add("license", licence);
            licences.add(choice);
        }
        JsonObject component = component("library", library.name(), library.version());
        component.addProperty("group", library.group());
        component.addProperty("purl", library.packageUrl());
        component.add("hashes", array(hash));
        component.add("licenses", licences);
        return component;
    }

    private static JsonObject component(String type, String name, String version) {
        JsonObject component = new JsonObject();
        component.addProperty("type", type);
        component.addProperty("name", name);
        component.addProperty("version", version);
        return component;
    }

    private static JsonArray array(JsonObject first) {
        JsonArray array = new JsonArray();
        array.add(first);
        return array;
    }
}
