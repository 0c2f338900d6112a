package io.github.rollcall.install;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The command of a {@link ToolFolder}: a few lines of shell, which become the JVM. */
final class Launcher {
    private Launcher() {}

    /** Writes the command. @param movable whether it looks for its folder; else it names it, as a copy of it is elsewhere */
    static void write(Path root, String tool, String note, boolean movable, JavaCommand command) throws IOException {
        Path lib = root.resolve("lib");
        Path file = root.resolve("bin").resolve(tool);
        // A crontab's PATH, which expands nothing, often leaves the system's folders out.
        String self = movable ? "$(PATH=/usr/bin:/bin:$PATH; readlink -f \"$0\")" : quoted(file.toString());
        String jars = command.jars().stream()
                .map(jar -> "$here/" + lib.relativize(jar))
                .collect(Collectors.joining(":"));
        String options = Stream.concat(Stream.of("-Xlog:disable", "-Drollcall.exact=true"), command.options().stream())
                .map(option -> below(lib, option))
                .collect(Collectors.joining(" "));
        // Jars and version are checked: the JVM would end with 1, which means something else of some tools.
        String script =
                """
                #!/bin/sh
                for n in 0 1 2; do [ -L /proc/self/fd/$n ] || [ ! -e /proc/self ] || eval "exec $n<>/dev/null"; done
                # %5$s
                fail() { echo "%1$s: error: $1" >&2; exit "${2:-69}"; }
                self=%6$s
                here=${self%%/bin/*}/lib
                case $here in *:*) fail "$here: move it to a folder without colons" 78 ;; esac
                jars=%2$s
                IFS=:
                for jar in $jars; do [ -r "$jar" ] || fail "cannot read $jar: install %1$s again"; done
                unset IFS
                java=$here/runtime/bin/java
                if [ ! -x "$java" ]; then
                  java=${JAVA_HOME:+$JAVA_HOME/bin/java}
                  [ -x "$java" ] || java=java
                  command -v "$java" >/dev/null || fail "no $java: install a JDK, or set JAVA_HOME"
                  case $("$java" -version 2>&1) in *' version "1.'* | *' version "9'* | *' version "1'[0-6]*)
                    fail "$java is older than Java 17: install a newer JDK, or set JAVA_HOME" ;;
                  esac
                fi
                { export ROLLCALL_LC_ALL="$LC_ALL" LC_ALL=C.UTF-8; } 2>/dev/null # bash warns where there is none
                exec "$java" %3$s -cp "$jars" %4$s "$@"
                """
                        .formatted(tool, jars, options, command.mainClass(), note, self);
        Folders.write(file, script);
    }

    /** For a shell, with {@code $here} for the folder. */
    private static String below(Path here, String word) {
        return word.contains(here + "/") ? "\"" + word.replace(here + "/", "$here/") + "\"" : quoted(word);
    }

    /** For a shell. */
    static String quoted(String word) {
        return word.matches("[\\w@%+=:,./-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
