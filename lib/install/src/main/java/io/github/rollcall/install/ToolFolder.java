package io.github.rollcall.install;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A folder with all that a tool needs: its command, jars, class archive, Java runtime, manual page and completion. What install
 * leaves and what is in a bundle are both such folders; the runtime of an installed one is a link to the JDK.
 *
 * @param root the folder, in which {@code lib/runtime} is there already
 * @param tool the tool's name
 */
record ToolFolder(Path root, String tool) {
    /** What users look for in folders of their own: the command, which comes first, completion and manual page. */
    static List<String> links(String tool) {
        return List.of("bin/" + tool, "share/bash-completion/completions/" + tool, "share/man/man1/" + tool + ".1");
    }

    /**
     * Puts everything but the runtime there.
     *
     * @param note for who reads the command, on one line
     */
    void fill(JavaCommand built, String note, Launcher.Location location) throws IOException, InterruptedException {
        Path lib = root.resolve("lib");
        Path folder = Folders.make(lib.resolve("jars"));
        List<Path> jars = new ArrayList<>();
        for (Path jar : built.jars()) {
            jars.add(Files.write(folder.resolve(jar.getFileName()), ArchivableJar.read(jar)));
        }
        JavaCommand command = new JavaCommand(lib.resolve("runtime"), built.options(), jars, built.mainClass());
        command = new ClassArchive(tool, lib, location).train(command);
        Launcher.write(root, tool, note, location, command);
        ManualPage.write(command, tool, root);
        Folders.share(root);
    }
}
