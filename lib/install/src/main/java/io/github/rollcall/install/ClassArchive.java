package io.github.rollcall.install;

import io.github.rollcall.install.internal.TrainingPlan;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The archive of the classes that a tool loads in training, which makes the tool start faster. It is an ahead-of-time cache
 * (JEP 483 and 514), which stays valid when it is moved.
 *
 * <p>The JVM links every class of an ahead-of-time cache at each start, whether it is used or not. Classes that few runs need are
 * therefore in a layer above the cache (JEP 350), from which they are loaded on demand. Turning the linking off with
 * {@code -XX:-AOTClassLinking} makes the start much slower.
 *
 * <p>While the command line is parsed, {@code AwsClients.prepare} reads the trust store on a second thread. All HTTPS requests
 * share {@code TlsSockets}, and so reuse their connections. {@code KeyExchange} avoids the slowest step of the first handshake.
 * These alternatives are not used:
 *
 * <ul>
 *   <li>One merged jar, compact object headers, or smaller stacks: The gain is a few percent at most.
 *   <li>A linked runtime for installed commands: The gain is small, and the copy does not get the JDK's security updates.
 *   <li>JBang's own class archive ({@code //CDS}): The tool's own JVM writes it at exit, and exits with 1 if that fails.
 *   <li>Disabling bytecode verification instead of converting picocli: It gains less and is unsafe.
 *   <li>Parsing only the needed certificates of the trust store: It would replace the JDK's verification with our own, to save
 *       time on the second thread only.
 *   <li>Building picocli's model without reflection: Scripts declare their options with annotations, which require reflection.
 * </ul>
 *
 * @param tool the name of the tool
 * @param folder receives the file {@code archive} and, for some tools, {@code layer}
 * @param location whether the folder is moved after the training
 */
@NullMarked
record ClassArchive(String tool, Path folder, Launcher.Location location) {
    /** Only G1, with enough memory, can write objects to an archive. Any collector can read them later. */
    static final List<String> MAKING = List.of("-XX:-UseSerialGC", "-XX:+UseG1GC", "-Xmx512m");

    /**
     * Trains the tool and writes the archive. A failure, such as a full disk, is only logged, because the tool also works without
     * an archive.
     *
     * @return the command that uses the archive, or the given command if there is no archive
     */
    JavaCommand train(JavaCommand command) throws IOException, InterruptedException {
        Log log = Log.of(tool);
        log.info("creating the class archive", "java", System.getProperty("java.version"));
        try {
            record(command, new TrainingProcess(command, Folders.make(folder.resolve("training"))));
            return using(command);
        } catch (IOException e) {
            log.warn(
                    "cannot create the class archive; the command will start slowly",
                    "cause",
                    RollcallException.reason(e));
            for (String left : List.of("archive", "layer", "archive.config")) {
                Folders.delete(folder.resolve(left));
            }
            return command;
        } finally {
            Folders.delete(folder.resolve("training"));
        }
    }

    private void record(JavaCommand command, TrainingProcess training) throws IOException, InterruptedException {
        TrainingPlan plan = TrainingPlan.of(tool);
        String archive = folder + "/archive";
        // Only the second-tier compiler uses method profiles, and a short run is slower with that compiler.
        String[] noProfiles = {"-XX:+UnlockDiagnosticVMOptions", "-XX:-AOTRecordTraining"};
        training.run(command.with("-XX:AOTCacheOutput=" + archive).with(noProfiles), plan.usual());
        if (!Files.exists(Path.of(archive))) {
            // A second JVM assembles the cache. If it fails, the recording JVM still exits with 0.
            throw new IOException("the JVM could not write the archive; check the disk space, or use -v");
        }
        if (!plan.seldom().isEmpty()) {
            recordLayer(command, training, plan.seldom());
        }
    }

    /** A failure is only logged, because the archive is useful without the layer. */
    private void recordLayer(JavaCommand command, TrainingProcess training, List<String> runs)
            throws IOException, InterruptedException {
        try {
            if (location == Launcher.Location.MOVABLE) {
                makeDefaultArchive();
            }
            training.run(using(command).with("-XX:ArchiveClassesAtExit=" + folder + "/layer"), runs);
        } catch (IOException e) {
            Log.of(tool)
                    .warn(
                            "cannot create the second class archive; the command will start slowly for slots in etcd and for backups",
                            "cause",
                            RollcallException.reason(e));
            Folders.delete(folder.resolve("layer"));
        }
    }

    /**
     * A layer records the absolute path of its base, unless the base is the runtime's default archive. Without this link, the JVM
     * would ignore the layer after a move. Only a movable folder has its own runtime. Any other folder links to the host's JDK, which
     * must not be changed.
     */
    private void makeDefaultArchive() throws IOException {
        Path server = folder.resolve("runtime/lib/server");
        Files.createSymbolicLink(server.resolve("classes.jsa"), server.relativize(folder.resolve("archive")));
    }

    private JavaCommand using(JavaCommand command) {
        String layer = Files.exists(folder.resolve("layer")) ? ":" + folder + "/layer" : "";
        return command.with(
                // Mapping the archive at its original address leaves its pages unmodified, so all processes share them.
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:ArchiveRelocationMode=0",
                // With -XX:AOTCache, the JVM would also spend time looking for method profiles, and there are none.
                "-XX:SharedArchiveFile=" + folder + "/archive" + layer);
    }
}
