package io.github.rollcall.install;

import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The library's Javadoc in a Maven repository. It takes longer to build than the library, so only {@code publish} builds it, once for
 * each build of the library.
 */
@NullMarked
record JavadocJar(Path repository, String version) {
    private static final Log LOG = Log.of("publish");
    /** This module builds the Javadoc from the sources of all other modules, which it takes from the Maven repository. */
    private static final String MODULE = "lib/merged/rollcall";

    /** Returns true if the jar exists and is not older than the library. */
    boolean isCurrent() {
        return Files.exists(file("-javadoc.jar"))
                && file("-javadoc.jar").toFile().lastModified()
                        >= file(".jar").toFile().lastModified();
    }

    /** Builds the jar unless it is current. A failure is only a warning, because no tool needs the Javadoc. */
    void install(Path checkout) throws InterruptedException {
        if (isCurrent()) {
            return;
        }
        LOG.info("building the Javadoc");
        // The build uses a copy, because the checkout may be read-only.
        try (TemporaryFolder folder = new TemporaryFolder("javadoc")) {
            Path module = folder.path().resolve(MODULE);
            Files.createDirectories(module);
            Files.copy(checkout.resolve("pom.xml"), folder.path().resolve("pom.xml"));
            Files.copy(checkout.resolve(MODULE).resolve("pom.xml"), module.resolve("pom.xml"));
            Program.run(List.of(
                    "cp",
                    "-R",
                    "--no-preserve=mode",
                    checkout.toAbsolutePath() + "/" + MODULE + "/src",
                    module + "/src"));
            Process maven = maven(module)
                    .redirectErrorStream(true)
                    .redirectOutput(module.resolve("maven.log").toFile())
                    .start();
            folder.usedBy(maven);
            maven.getOutputStream().close();
            if (maven.waitFor() != 0) {
                throw new IOException(firstError(module.resolve("maven.log")));
            }
            Path jar = file("-javadoc.jar");
            Folders.write(jar, Files.readAllBytes(module.resolve("target").resolve(jar.getFileName())), "rw-r--r--");
        } catch (IOException e) {
            LOG.warn(
                    "cannot build the Javadoc, so it is not published; run 'mvn -f lib/pom.xml -Prelease package' for details",
                    "cause",
                    RollcallException.reason(e));
        }
    }

    private ProcessBuilder maven(Path module) {
        ProcessBuilder maven = Program.inCallerEnvironment(List.of(
                "mvn",
                "-B",
                "-ntp",
                "-Dstyle.color=never",
                "-Dmaven.repo.local=" + repository.toAbsolutePath(),
                "-f",
                module + "/pom.xml",
                "-Prelease",
                "dependency:unpack-dependencies@api",
                "javadoc:jar"));
        maven.environment().merge("MAVEN_OPTS", "-XX:TieredStopAtLevel=1", (theirs, ours) -> ours + " " + theirs);
        maven.environment().putIfAbsent("JAVA_HOME", JavaCommand.OWN_HOME.toString());
        return maven;
    }

    private static String firstError(Path log) throws IOException {
        return Files.readAllLines(log).stream()
                .filter(line -> line.startsWith("[ERROR]"))
                .findFirst()
                .orElse("Maven failed");
    }

    private Path file(String ending) {
        return repository.resolve(PublishedFiles.artifact("rollcall", version, ending));
    }
}
