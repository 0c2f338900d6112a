package io.github.rollcall.install;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * The examples that are published with an installer: user data, CloudFormation templates and IAM policies.
 *
 * @param catalog the address of the JBang catalog, which a release keeps apart from its installer
 * @param policyPrefix the text before the file name of a published IAM policy
 */
@NullMarked
record Recipes(Path checkout, InstallerScript installer, PublicationUrl catalog, String policyPrefix) {
    /** The folders below {@code examples} that are published. */
    static final List<String> KINDS = List.of("cloud-init", "cloudformation", "iam");

    /** In a cloud-init file, this line stands for the text of a script. */
    private static final Pattern PASTE = Pattern.compile("(?m)^( +)@(scripts/\\w+\\.java)@\\n");

    /** This comment line is true only in a checkout. */
    private static final String CHECKOUT_NOTE = "(?m)^ *# Use the copy in a release .*\\n";

    /**
     * Returns the recipes of one kind by file name. The addresses, the installer's digest, the names of the policies and any pasted
     * script are filled in.
     */
    Map<String, String> of(String kind) throws IOException {
        Path examples = checkout.resolve("examples").resolve(kind);
        Map<String, String> recipes = new TreeMap<>();
        for (Path example : Files.isDirectory(examples) ? Folders.list(examples) : List.<Path>of()) {
            recipes.put(example.getFileName().toString(), fill(Files.readString(example)));
        }
        return recipes;
    }

    private String fill(String example) throws IOException {
        String recipe = example.replaceAll(CHECKOUT_NOTE, "")
                .replace("examples/iam/", policyPrefix)
                .replace("VERSION", installer.version())
                .replace("INSTALLER_SHA256", installer.digest())
                .replace("INSTALLER_FILE", installer.pathInUserData())
                .replace("https://rollcall.example.com", installer.url().word())
                .replace("https://catalog.example.com", catalog.forJbang());
        Matcher paste = PASTE.matcher(recipe);
        if (!paste.find()) {
            return recipe;
        }
        String script = catalog.addRepositoryTo(Files.readString(checkout.resolve(paste.group(2))));
        return recipe.replace(paste.group(), script.replaceAll("(?m)^(?=.)", paste.group(1)));
    }
}
