package io.github.rollcall.install;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Turns a folder of bundles into the files that are attached to a release. A release cannot have folders. */
@NullMarked
final class ReleaseFiles {
    private static final String SUMS = "SHA256SUMS";

    private ReleaseFiles() {}

    /** Adds the installer, the recipes and the checksums. */
    static void complete(Path checkout, String version, Path folder, PublicationUrl url, PublicationUrl catalog)
            throws IOException {
        if (!Files.isDirectory(folder)
                || InstallerScript.bundlesIn(folder, version).isEmpty()) {
            throw new RollcallException(
                    ExitCode.CONFIG,
                    folder + " has no bundle of version " + version + "; create the bundles with install --bundle");
        }
        Recipes recipes = new Recipes(checkout, InstallerScript.release(folder, url, version), catalog, "iam-");
        for (String kind : Recipes.KINDS) {
            // User data is the usual download, so it has the short names.
            String prefix = kind.equals("cloud-init") ? "" : kind + "-";
            for (Map.Entry<String, String> recipe : recipes.of(kind).entrySet()) {
                Folders.write(folder.resolve(prefix + recipe.getKey()), recipe.getValue());
            }
        }
        writeChecksums(folder);
    }

    private static void writeChecksums(Path folder) throws IOException {
        StringBuilder sums = new StringBuilder();
        for (Path file : Folders.list(folder).stream().sorted().toList()) {
            String name = file.getFileName().toString();
            if (Files.isRegularFile(file) && !name.startsWith(".") && !name.equals(SUMS)) {
                sums.append(InstallerScript.digest(file) + "  " + name + "\n");
            }
        }
        Folders.write(folder.resolve(SUMS), sums.toString());
    }
}
