package io.github.rollcall.install;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Installs tools as commands that start without JBang, Maven or network, and removes them. A command is a copy of that in the
 * {@link ToolFolder} of its version, to which it leads; it is replaced at once, and by one that starts. The version before it stays, for the processes
 * that run from it; a copy of this that is killed leaves nothing that counts.
 */
public final class Installer {
    private static final String MARK = "An installed Rollcall command";

    /** In a version's folder, this file names the library folder of the version before it, if that was another folder. */
    private static final String PREVIOUS_LIB = "previous-lib";

    private final Path bin;
    private final Path lib;
    private final Path systemd;

    /**
     * @param bin the folder of the commands
     * @param lib the folder of jars and archives; null for {@code lib/rollcall} beside {@code bin}
     * @param systemd the folder of systemd's units; null to write none
     * @throws RollcallException with {@link ExitCode#USAGE} where the path of {@code lib} cannot be part of a class path
     */
    public Installer(Path bin, Path lib, Path systemd) {
        this.systemd = systemd;
        this.bin = bin.toAbsolutePath().normalize();
        this.lib = lib != null ? lib.toAbsolutePath().normalize() : this.bin.resolveSibling("lib/rollcall");
        if (this.lib.toString().matches("(?s).*[':\\p{Cntrl}].*")) {
            throw new RollcallException(
                    ExitCode.USAGE, "--lib-dir is '" + this.lib + "': expected a path without colons and quotes");
        }
    }

    /**
     * Installs tools, one after another.
     *
     * @param from a checkout's folder, or a JBang catalog
     * @throws RollcallException where there is no such tool, or it cannot be built or does not start
     * @throws IOException where a folder cannot be written to
     */
    public void install(List<String> tools, String from) throws IOException, InterruptedException {
        ToolSource source = ToolSource.of(from);
        source.requireTools(tools);
        if ("root".equals(System.getProperty("user.name"))) {
            SharedJdk.require(JavaCommand.OWN_HOME, lib);
        }
        if (systemd != null) {
            SystemdUnits.requireUsable(bin);
        }
        for (String tool : tools) {
            install(tool, source);
        }
    }

    /** Removes commands and all that they had; also what is left of an installation that was killed. */
    public void remove(List<String> tools) throws IOException {
        tools.forEach(ToolSource::requireName);
        for (String tool : tools) {
            remove(tool);
        }
    }

    private void install(String tool, ToolSource source) throws IOException, InterruptedException {
        current(tool);
        Log.of(tool).info("building");
        JavaCommand built = source.build(tool);
        Optional<Path> obsoleteLib;
        try (FileChannel lock = lock(lib)) {
            Path replacedLib = libInUse(tool);
            obsoleteLib = previousLib(tool).filter(folder -> !isSame(folder, lib) && !isSame(folder, replacedLib));
            // A class archive records the jars' real path.
            Path versions = Folders.make(lib.resolve(versions(tool))).toRealPath();
            Path root = versions.resolve(String.valueOf(number(current(tool)) + 1));
            // One that was killed may have left it.
            Folders.delete(root);
            try {
                Files.createSymbolicLink(Folders.make(root.resolve("lib")).resolve("runtime"), JavaCommand.OWN_HOME);
                String removal = source.installer() + " --remove " + tool + " --to " + Launcher.quoted(bin.toString());
                new ToolFolder(root, tool).fill(built, MARK + ". To remove it: " + removal, Launcher.Location.FIXED);
                if (!isSame(replacedLib, lib)) {
                    Folders.write(root.resolve(PREVIOUS_LIB), replacedLib.toString());
                }
                for (String file : ToolFolder.links(tool)) {
                    // No link: where SELinux is enforcing, systemd starts only what was made in a folder of commands.
                    Folders.write(place(file), Files.readString(root.resolve(file)));
                }
            } finally {
                int current = number(current(tool));
                List<String> needed = List.of(String.valueOf(current), String.valueOf(current - 1));
                for (Path version : Folders.list(versions)) {
                    if (!needed.contains(version.getFileName().toString())) {
                        Folders.delete(version);
                    }
                }
            }
        }
        if (obsoleteLib.isPresent()) {
            deleteVersions(tool, obsoleteLib.get());
        }
        if (systemd != null) {
            // The scripts come first, because a unit does not start without them.
            Path scripts = UnitScripts.folderFor(tool, systemd);
            UnitScripts.write(tool, scripts);
            SystemdUnits.write(tool, Folders.make(systemd), bin, UnitScripts.LOCAL);
            Path expected = UnitScripts.LOCAL.resolve(tool);
            if (!UnitScripts.of(tool).isEmpty() && !isSame(scripts, expected)) {
                Log.of(tool)
                        .info(
                                "the units start only after root has copied their scripts",
                                "from",
                                scripts,
                                "to",
                                expected);
            }
            if (!NeedrestartExclusion.write(tool, systemd)) {
                Log.of(tool).info("no needrestart exclusion was written, because --unit-dir is not a system folder");
            }
        }
        Log.of(tool).info("installed", "command", bin.resolve(tool), "lib", lib);
    }

    private void remove(String tool) throws IOException {
        Path libInUse = libInUse(tool);
        Optional<Path> previousLib = previousLib(tool);
        boolean removed = Files.exists(bin.resolve(tool), LinkOption.NOFOLLOW_LINKS);
        if (previousLib.isPresent() && !isSame(previousLib.get(), libInUse)) {
            deleteVersions(tool, previousLib.get());
        }
        // If nothing is installed, no folder has to be writable.
        if (removed || hasVersions(tool, libInUse)) {
            // The lock waits for an installation that is in progress.
            try (FileChannel lock = lock(libInUse)) {
                for (String file : ToolFolder.links(tool)) {
                    Files.deleteIfExists(place(file));
                    Files.deleteIfExists(Folders.next(place(file)));
                }
                Folders.delete(libInUse.resolve(versions(tool)));
            }
        }
        if (!isSame(lib, libInUse)) {
            deleteVersions(tool, lib);
        }
        if (systemd != null) {
            for (String unit : SystemdUnits.of(tool)) {
                Files.deleteIfExists(systemd.resolve(unit));
            }
            UnitScripts.remove(UnitScripts.folderFor(tool, systemd));
            NeedrestartExclusion.remove(tool, systemd);
        }
        Log.of(tool).info(removed ? "removed" : "is not installed", "command", bin.resolve(tool));
    }

    private boolean hasVersions(String tool, Path folder) {
        return Files.exists(folder.resolve(versions(tool)));
    }

    /** Deletes all that a library folder holds for a command. */
    private void deleteVersions(String tool, Path folder) throws IOException {
        if (hasVersions(tool, folder)) {
            try (FileChannel lock = lock(folder)) {
                Folders.delete(folder.resolve(versions(tool)));
            }
        }
    }

    /** The name of the folder of a command's versions; two of one name in two folders have two. */
    private String versions(String tool) {
        return bin.resolve(tool).toString().substring(1).replace('/', '-');
    }

    private static int number(Path version) {
        return Integer.parseInt(version.getFileName().toString());
    }

    /**
     * The version that a command leads to: a numbered folder, wherever {@code --lib-dir} was then; number 0 where there is none.
     *
     * @throws RollcallException where the command is something else
     */
    private Path current(String tool) throws IOException {
        Path command = bin.resolve(tool);
        String text = launcher(tool);
        Matcher self = Pattern.compile("(?m)^self='?(.*/" + Pattern.quote(versions(tool)) + "/\\d{1,9})/bin/")
                .matcher(text);
        if (self.find()) {
            return Path.of(self.group(1));
        }
        if (Files.exists(command, LinkOption.NOFOLLOW_LINKS) && !text.contains(MARK)) {
            throw new RollcallException(
                    ExitCode.CONFIG,
                    command
                            + " exists and was not installed by Rollcall, so it was not replaced; see docs/install-reference.md#another-program-has-the-tools-name");
        }
        return lib.resolve(versions(tool)).resolve("0");
    }

    /** Returns the text of the installed command, or an empty string if the file is missing or too large for a launcher. */
    private String launcher(String tool) throws IOException {
        Path command = bin.resolve(tool);
        return Files.isRegularFile(command) && Files.size(command) < 1 << 20
                ? new String(Files.readAllBytes(command), StandardCharsets.UTF_8)
                : "";
    }

    /** Returns the library folder that the installed command runs from. */
    private Path libInUse(String tool) throws IOException {
        return current(tool).getParent().getParent();
    }

    /** Returns the library folder of the version before the installed one, if that was another folder. */
    private Optional<Path> previousLib(String tool) throws IOException {
        Path note = current(tool).resolve(PREVIOUS_LIB);
        return Files.exists(note) ? Optional.of(Path.of(Files.readString(note))) : Optional.empty();
    }

    private static boolean isSame(Path one, Path other) {
        try {
            return Files.isSameFile(one, other);
        } catch (IOException missing) {
            return false;
        }
    }

    /** Where users look for one of {@link ToolFolder#links}. */
    private Path place(String file) {
        return file.startsWith("bin/") ? bin.resolve(file.substring("bin/".length())) : bin.resolveSibling(file);
    }

    /** Held by one process at a time, until it is closed. */
    private static FileChannel lock(Path lib) throws IOException {
        Path file = Folders.make(lib).resolve("lock");
        FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        if (channel.tryLock() == null) {
            Log.of("install").info("waiting for another installation", "lib", lib);
            channel.lock();
        }
        return channel;
    }
}
