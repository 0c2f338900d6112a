package io.github.rollcall.harness;

import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.StandardLocation;
import javax.tools.ToolProvider;
import org.jspecify.annotations.NullMarked;

/** Compiles sources in this process, with the class path of the tests. Thread-safe. */
@NullMarked
final class SourceCompiler {
    private static final JavaCompiler JAVAC = ToolProvider.getSystemJavaCompiler();

    /** Opening the jars takes longer than compiling a script. The file manager keeps them open, and is not thread-safe. */
    private static final StandardJavaFileManager FILES = newFileManager();

    private SourceCompiler() {}

    /**
     * Writes the classes of the sources into a folder.
     *
     * @throws IllegalStateException with the compiler's messages, if the sources have an error
     */
    static synchronized void compile(List<Path> sources, Path classes) {
        try {
            FILES.setLocationFromPaths(StandardLocation.CLASS_OUTPUT, List.of(Files.createDirectories(classes)));
            StringWriter messages = new StringWriter();
            boolean succeeded = JAVAC.getTask(
                            messages,
                            FILES,
                            null,
                            List.of("-proc:none", "-nowarn"),
                            null,
                            FILES.getJavaFileObjectsFromPaths(sources))
                    .call();
            if (!succeeded) {
                throw new IllegalStateException(messages.toString());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static StandardJavaFileManager newFileManager() {
        String classPath = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        StandardJavaFileManager files = JAVAC.getStandardFileManager(null, null, StandardCharsets.UTF_8);
        files.handleOption("--class-path", List.of(classPath).iterator());
        return files;
    }
}
