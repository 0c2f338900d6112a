package io.github.rollcall.install.internal;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonObject;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** A JBang catalog that is being prepared for publication. */
@NullMarked
public final class Catalog {
    /** The file name of a catalog. */
    public static final String FILE = "jbang-catalog.json";

    /** The file that {@code jbang init -t script} copies. */
    public static final String TEMPLATE = "examples/library/script.java";

    private static final Pattern DESCRIPTION = Pattern.compile("(?m)^//DESCRIPTION (.+)");
    private static final List<String> CHECKOUT_ONLY = List.of("demo", "publish");
    private static final Pattern SCRIPT_FILE = Pattern.compile(".*/([\\w-]+)\\.(?:java|jsh)");
    private static final Gson GSON =
            new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().create();

    private final JsonObject json;
    private final JsonObject aliases;

    public Catalog(JsonObject json) {
        this.json = json;
        this.aliases = json.getAsJsonObject("aliases");
    }

    /** Returns the aliases that work without a checkout. */
    public List<String> names() {
        return aliases.keySet().stream()
                .filter(name -> !CHECKOUT_ONLY.contains(name))
                .toList();
    }

    public String script(String name) {
        return aliases.getAsJsonObject(name).get("script-ref").getAsString();
    }

    public String description(String name) {
        return aliases.getAsJsonObject(name).get("description").getAsString();
    }

    /** Returns true if a path has the name of a script that can get an alias. */
    public static boolean isScript(String path) {
        return SCRIPT_FILE.matcher(path).matches();
    }

    /** Adds an alias with the name of the script's file, unless the catalog has that alias or the file is not a script. */
    public void addOperatorScript(String script, String text) {
        Matcher file = SCRIPT_FILE.matcher(script);
        if (file.matches() && !aliases.has(file.group(1))) {
            JsonObject alias = new JsonObject();
            alias.addProperty("script-ref", script);
            DESCRIPTION
                    .matcher(text)
                    .results()
                    .findFirst()
                    .ifPresent(line -> alias.addProperty("description", line.group(1)));
            aliases.add(file.group(1), alias);
        }
    }

    public void removeCheckoutOnlyAliases() {
        CHECKOUT_ONLY.forEach(aliases::remove);
    }

    /** Makes the aliases search a publication first, so that an artifact of the same name on Maven Central is never used. */
    public void useRepositoryOf(String url) {
        for (String name : names()) {
            aliases.getAsJsonObject(name)
                    .add("repositories", GSON.toJsonTree(List.of("rollcall=" + url + "/maven", "central")));
        }
    }

    /** Sets the default of {@code install --from}. */
    public void installFrom(String catalog) {
        JsonObject install = aliases.getAsJsonObject("install");
        if (!install.has("properties")) {
            install.add("properties", new JsonObject());
        }
        install.getAsJsonObject("properties").addProperty("rollcall.catalog", catalog);
    }

    public String json() {
        return GSON.toJson(json) + "\n";
    }
}
