package io.github.rollcall.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Builds the Javadoc with the options of the Maven profile {@code release}, which no other test uses. */
@Tag(Tier.SLOW)
class JavadocTest {
    private final Path sources = ToolRunner.root().resolve("lib/src/main/java");

    @TempDir
    private Path folder;

    @Test
    void theJavadocBuildsAndHasOnlyTheApi() throws IOException {
        String classPath = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        List<String> arguments = new ArrayList<>(List.of("-quiet", "-encoding", "UTF-8", "-Xdoclint:all,-missing"));
        arguments.addAll(List.of("-classpath", classPath, "-sourcepath", sources.toString(), "-d", folder.toString()));
        arguments.addAll(apiPackages());
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output);

        int exit =
                ToolProvider.findFirst("javadoc").orElseThrow().run(writer, writer, arguments.toArray(String[]::new));

        assertThat(exit).as("%s", output).isZero();
        assertThat(folder.resolve("io/github/rollcall/script/Rollcall.html")).exists();
        assertThat(folder.resolve("io/github/rollcall/etcdcluster/GroupChecks.html"))
                .doesNotExist();
    }

    private List<String> apiPackages() throws IOException {
        try (Stream<Path> files = Files.walk(sources)) {
            return files.filter(file -> file.toString().endsWith(".java"))
                    .map(file -> sources.relativize(file.getParent()).toString().replace(File.separatorChar, '.'))
                    .filter(name -> !Promise.excludes(name + "."))
                    .distinct()
                    .toList();
        }
    }
}
