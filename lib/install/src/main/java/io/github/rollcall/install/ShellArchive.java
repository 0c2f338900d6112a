package io.github.rollcall.install;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Creates the {@link ClassArchive} of the shell, which cannot be installed. Only {@code lib/bootstrap/shell-archive.sh} runs it. */
@NullMarked
final class ShellArchive {
    private ShellArchive() {}

    /**
     * Writes the file {@code archive} into a folder, unless the training fails.
     *
     * @param args the folder, and then JBang's command: java, its options, {@code -classpath}, the jars and the main class
     */
    public static void main(String... args) throws IOException, InterruptedException {
        int last = args.length - 1;
        List<String> options = List.of(args).subList(2, last - 2);
        List<Path> jars = Stream.of(args[last - 1].split(":", -1)).map(Path::of).toList();
        new ClassArchive("shell", Path.of(args[0]), Launcher.Location.FIXED)
                .train(new JavaCommand(JavaCommand.OWN_HOME, options, jars, args[last]));
    }
}
