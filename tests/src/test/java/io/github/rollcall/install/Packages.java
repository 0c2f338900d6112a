package io.github.rollcall.install;

import io.github.rollcall.harness.Bundles;
import io.github.rollcall.install.internal.PackageContact;
import io.github.rollcall.tests.Packed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Makes Debian packages from the bundles that all tests share, which saves building each bundle a second time. */
public final class Packages {
    private Packages() {}

    /** Writes a tool's package into a folder, under the name that it has in a release. */
    public static void make(String tool, Path folder) throws IOException, InterruptedException {
        Path work = Files.createTempDirectory(folder, tool);
        Path root = Bundles.unpack(tool, Packed.bundles(tool), work);
        new DebianPackage(tool, PackageContact.UNKNOWN).make(root, folder.resolve(Bundles.fileName(tool, ".deb")));
        Folders.delete(work);
    }
}
