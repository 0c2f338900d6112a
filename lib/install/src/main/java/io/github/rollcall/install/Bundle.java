package io.github.rollcall.install;

import io.github.rollcall.install.internal.PackageContact;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Tool;
import java.io.IOException;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Makes bundles: a {@link ToolFolder} with a Java runtime of its own in an archive, to be unpacked anywhere. */
public final class Bundle {
    /** Of the runtime: what jdeps finds in the tools' jars, but for windows and the compiler, which no tool uses. */
    static final String MODULES =
            "java.naming,java.security.jgss,java.sql,jdk.httpserver,jdk.jfr,jdk.net,jdk.unsupported";
    /** This option of jlink leaves out native debug symbols. The modules of Debian 13's JDK 25 contain more than 700 MB of them. */
    static final String WITHOUT_DEBUG_FILES = "--exclude-files=**.debuginfo,**.diz";
    /** As Debian and Docker name it. */
    static final String ARCHITECTURE = System.getProperty("os.arch").replace("aarch64", "arm64");

    /** Names the folder in which the bundles will be unpacked. The release workflow sets it to the installer's folder. */
    static final String PARENT_VARIABLE = "ROLLCALL_BUNDLE_PARENT";

    private static final String JLINK = JavaCommand.OWN_HOME + "/bin/jlink";
    private static final Log LOG = Log.of("bundle");

    private final ToolSource source;
    private final boolean debian;
    private final PackageContact contact;

    /** @param from as {@link Installer#install} @param debian whether to make Debian packages, too */
    public Bundle(String from, boolean debian) {
        this(ToolSource.of(from), debian, PackageContact.UNKNOWN);
    }

    private Bundle(ToolSource source, boolean debian, PackageContact contact) {
        this.source = source;
        this.debian = debian;
        this.contact = contact;
    }

    /**
     * Returns a copy whose Debian packages name this maintainer and home page.
     *
     * @param maintainer {@code NAME <EMAIL>}, or null for the checkout's git identity
     * @param homepage a URL, or null for the web page of the checkout's remote {@code origin}
     * @throws RollcallException with {@link ExitCode#USAGE} if a value is malformed
     */
    public Bundle withContact(@Nullable String maintainer, @Nullable String homepage) {
        return new Bundle(source, debian, new PackageContact(maintainer, homepage));
    }

    /**
     * Makes a bundle of each tool, and the Debian package, each with its checksum beside it.
     *
     * @param to the folder for them
     * @throws RollcallException where a tool cannot be built or does not start
     * @throws IOException where the folder cannot be written to
     */
    public void make(List<String> tools, Path to) throws IOException, InterruptedException {
        source.requireTools(tools);
        // Before minutes of work.
        require(JLINK, "set JAVA_HOME to a full JDK");
        if (debian) {
            require("dpkg-deb", "install the dpkg package, or omit --deb");
        }
        Path folder = to.toAbsolutePath().normalize();
        for (String tool : tools) {
            Path staging = folder.resolve(".new-" + tool);
            // One that was killed may have left it.
            Folders.delete(staging);
            try {
                make(tool, Folders.make(staging), folder);
            } finally {
                Folders.delete(staging);
            }
        }
    }

    private static void require(String program, String wayOut) throws InterruptedException {
        try {
            Program.run(List.of(program, "--version"));
        } catch (IOException e) {
            throw RollcallException.of(
                    ExitCode.CONFIG, "cannot create a bundle without " + program + " (" + wayOut + ")", e);
        }
    }

    private void make(String tool, Path staging, Path folder) throws IOException, InterruptedException {
        LOG.info("building", "tool", tool);
        JavaCommand built = source.build(tool);
        String name = tool + "-" + Tool.version();
        Path root = staging.resolve(name);
        String parent = System.getenv().getOrDefault(PARENT_VARIABLE, "");
        if (parent.isEmpty()) {
            fill(Folders.make(root), tool, built);
        } else {
            fillAt(Path.of(parent, name).toAbsolutePath().normalize(), root, tool, built);
        }
        SystemdUnits.write(tool, root.resolve("lib/systemd/system"), SystemdUnits.BIN, UnitScripts.LOCAL);
        UnitScripts.write(tool, root.resolve("libexec"));
        NeedrestartExclusion.write(tool, root.resolve("lib/systemd/system"));
        LegalFiles.write(root, tool, built.jars());
        if (tool.equals("etcd-presence")) {
            Folders.write(root.resolve("lib/docker-entrypoint"), Folders.resource("etcd-presence-entrypoint.sh"));
        }
        if (debian) {
            Path packed = staging.resolve(tool + "_" + Tool.version() + "_" + ARCHITECTURE + ".deb");
            Path checkout = source.checkout();
            new DebianPackage(tool, checkout != null ? contact.completedFrom(checkout) : contact).make(root, packed);
            place(packed, folder);
        }
        Path packed = staging.resolve(fileName(tool, Tool.version()));
        // Higher levels of gzip take more than twice as long, for less than a hundredth of the size.
        Program.run(
                List.of("tar", "--owner=0", "--group=0", "-C", staging.toString(), "-czf", packed.toString(), name));
        // The last one: by its age publish knows whether all are made.
        place(packed, folder);
    }

    /** A class archive records the paths of its jars, and the tool starts faster if those paths exist. */
    private static void fillAt(Path home, Path root, String tool, JavaCommand built)
            throws IOException, InterruptedException {
        try {
            // This fails if the folder exists, so an installed bundle is never changed or deleted.
            Files.createDirectory(home);
        } catch (IOException e) {
            throw RollcallException.of(
                    ExitCode.CONFIG, "cannot create " + home + "; to build elsewhere, unset " + PARENT_VARIABLE, e);
        }
        try {
            fill(home, tool, built);
            // mv keeps the times of the jars, which the archive also records, even on another file system.
            Program.run(List.of("mv", home.toString(), root.toString()));
        } finally {
            Folders.delete(home);
        }
    }

    private static void fill(Path root, String tool, JavaCommand built) throws IOException, InterruptedException {
        linkRuntime(Folders.make(root.resolve("lib")).resolve("runtime"));
        new ToolFolder(root, tool)
                .fill(
                        built,
                        "A Rollcall command. Its folder can be moved, and includes a Java runtime.",
                        Launcher.Location.MOVABLE);
    }

    /** Makes a Java runtime of what the tools need, from the JDK that runs this. @param folder that is not there yet */
    private static void linkRuntime(Path folder) throws IOException, InterruptedException {
        String modules = Stream.of(MODULES.split(","))
                .filter(name -> ModuleFinder.ofSystem().find(name).isPresent())
                .collect(Collectors.joining(","));
        LOG.info("linking a Java runtime", "modules", modules);
        Program.run(List.of(
                JLINK,
                "--strip-java-debug-attributes",
                WITHOUT_DEBUG_FILES,
                "--add-modules",
                modules,
                "--output",
                folder.toString()));
        for (String unneeded :
                List.of("include", "man", "lib/jrt-fs.jar", "lib/classlist", "bin/keytool", "lib/src.zip")) {
            Folders.delete(folder.resolve(unneeded));
        }
    }

    /** Moves it where it is found, after its checksum: one that is killed in between is made again. */
    static void place(Path packed, Path folder) throws IOException, InterruptedException {
        String name = packed.getFileName().toString();
        Path sum = packed.resolveSibling(name + ".sha256");
        Folders.write(sum, Program.run(List.of("sha256sum", packed.toString())).replace(packed.toString(), name));
        Folders.share(packed);
        for (Path file : List.of(sum, packed)) {
            Files.move(file, folder.resolve(file.getFileName()), StandardCopyOption.ATOMIC_MOVE);
        }
        LOG.info("created", "bundle", folder.resolve(name), "bytes", Files.size(folder.resolve(name)));
    }

    /** A tool's bundle for this machine. */
    static String fileName(String tool, String version) {
        return tool + "-" + version + "-linux-" + ARCHITECTURE + ".tar.gz";
    }
}
