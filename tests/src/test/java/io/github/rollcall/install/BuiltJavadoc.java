package io.github.rollcall.install;

import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.ToolRunner;
import java.nio.file.Path;

/** Builds the Javadoc as {@code publish} does. All tests share the result, and {@code publish} then finds it current. */
public final class BuiltJavadoc {
    private BuiltJavadoc() {}

    /** Returns the jar in the tests' Maven repository. */
    public static synchronized Path jar() throws InterruptedException {
        ToolRunner.built();
        JavadocJar javadoc = new JavadocJar(Servers.repository(), ToolRunner.version());
        javadoc.install(ToolRunner.root());
        if (!javadoc.isCurrent()) {
            throw new AssertionError("the Javadoc was not built; see the warning in the test's output");
        }
        return Servers.repository().resolve(PublishedFiles.artifact("rollcall", ToolRunner.version(), "-javadoc.jar"));
    }
}
