package io.github.rollcall.install;

import io.github.rollcall.install.internal.PackageContact;
import io.github.rollcall.install.internal.RequiredLibc;
import io.github.rollcall.tool.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A bundle as a Debian package: the folder below {@code /usr/lib/rollcall}, command, units, completion and manual page where
 * Debian has them. Made by Debian's own {@code dpkg-deb}: the JDK's {@code jpackage} has a launcher of its own.
 *
 * @param tool whose name is the package's
 * @param contact the maintainer and the home page
 */
record DebianPackage(String tool, PackageContact contact) {
    /**
     * Makes the package of an unpacked bundle, whose files stay as they are.
     *
     * @param root the bundle's folder, beside which the package is put together
     * @param target the package's file
     */
    void make(Path root, Path target) throws IOException, InterruptedException {
        Path tree = root.resolveSibling("deb");
        Path usr = tree.resolve("usr");
        Path home = Folders.make(usr.resolve("lib/rollcall")).resolve(tool);
        // Links, so that the age of the jars stays, for which the class archive is.
        Program.run(List.of("cp", "-al", root.toString(), home.toString()));
        Folders.delete(home.resolve("lib/systemd"));
        Folders.delete(home.resolve("libexec"));
        Folders.delete(home.resolve("etc"));
        for (String file : ToolFolder.links(tool)) {
            Path folder = Folders.make(usr.resolve(file).getParent());
            Files.createSymbolicLink(usr.resolve(file), folder.relativize(home.resolve(file)));
        }
        String libc = RequiredLibc.version(home);
        Path control = tree.resolve("DEBIAN");
        Map<String, String> values = Map.of(
                "{TOOL}",
                tool,
                "{VERSION}",
                Tool.version(),
                "{ARCHITECTURE}",
                Bundle.ARCHITECTURE,
                "{CONTACT}",
                contact.controlFields(),
                "{LIBC}",
                libc,
                "{DESCRIPTION}",
                description());
        Folders.write(control.resolve("control"), Templates.fill("debian/control", values));
        Path doc = usr.resolve("share/doc").resolve(tool);
        Folders.write(doc.resolve("copyright"), Templates.fill("debian/copyright", values));
        for (String file : LegalFiles.NAMES) {
            Files.createSymbolicLink(doc.resolve(file), doc.relativize(home.resolve("share/doc/" + tool + "/" + file)));
        }
        String units = String.join(" ", SystemdUnits.of(tool));
        if (!units.isEmpty()) {
            SystemdUnits.write(tool, usr.resolve("lib/systemd/system"), Path.of("/usr/bin"), UnitScripts.PACKAGED);
            UnitScripts.write(tool, Path.of(tree.toString(), UnitScripts.PACKAGED.toString(), tool));
            Folders.write(
                    control.resolve("prerm"), Folders.resource("debian/prerm").replace("UNITS", units));
            Folders.write(control.resolve("postinst"), Folders.resource("debian/reload"));
            Folders.write(control.resolve("postrm"), Folders.resource("debian/reload"));
            // On Ubuntu needrestart restarts what an upgrade has replaced. One file a package: several may be there.
            String file = "etc/needrestart/conf.d/rollcall-" + tool + ".conf";
            Folders.write(tree.resolve(file), NeedrestartExclusion.text());
            Folders.write(control.resolve("conffiles"), "/" + file + "\n");
        }
        // Packed as they are: the units' users have to read all of it, whatever the umask is.
        Folders.share(tree);
        Program.run(List.of(
                "dpkg-deb", "--root-owner-group", "-Zzstd", "-z9", "--build", tree.toString(), target.toString()));
        Folders.delete(tree);
    }

    /** Returns the synopsis and the indented long description. A tool that a fork adds gets a generic synopsis. */
    private String description() throws IOException {
        return Stream.of(Folders.resource("debian/descriptions").split("\n\n"))
                .filter(paragraph -> paragraph.startsWith(tool + ": "))
                .map(paragraph -> paragraph.substring(tool.length() + 2).strip())
                .findFirst()
                .orElse("the " + tool + " command\n Run '" + tool + " --help' for a description.");
    }
}
