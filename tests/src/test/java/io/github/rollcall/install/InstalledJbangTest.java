package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code ./jbang} with a stand-in for an installed JBang. JBang replaced its argument parser in 0.139. */
class InstalledJbangTest {
    /** Prints the tool's arguments on stdout. Then a real JVM prints the properties that it received on stderr. */
    private static final String STAND_IN = """
            #!/usr/bin/env bash
            echo "$1" >>"$0.calls"
            if [ "$1" = version ]; then
              [ "$VERSION" != unknown ] || exit 1
              exec echo "$VERSION"
            fi
            options=()
            while [[ $1 = --runtime-option=* ]]; do
              parts=("${1#*=}")
              [ "$PARSER" = old ] || IFS=, read -r -a parts <<<"${1#*=}"
              options+=("${parts[@]}")
              shift
            done
            for argument in "${@:2}"; do
              case $PARSER$argument in
                old@@*) argument=${argument#@} ;;
                old@*) argument='the contents of a file' ;;
              esac
              echo "$argument"
            done
            [ ${#options[@]} = 0 ] || exec "$JAVA_HOME/bin/java" "${options[@]}" -XshowSettings:properties -version
            """;

    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource({"0.99.0, old", "0.138.0, old", "unknown, old", "0.139.0, new", "0.141.0.3, new", "1.0.0, new"})
    void anArgumentThatStartsWithAnAtSignArrivesUnchanged(String version, String parser) throws IOException {
        for (String program : new String[] {"clustercron", "mine.jar"}) {
            Run run = jbang(version, parser)
                    .args(program, "-d", "@body.json", "@@b", "a@b")
                    .run();

            assertThat(run.out().lines()).as("%s", run).containsExactly("-d", "@body.json", "@@b", "a@b");
        }
    }

    @ParameterizedTest
    @CsvSource({"0.138.0, old", "0.141.0, new"})
    void javaOptionsWithCommasArriveInOrderAndLeaveNoFile(String version, String parser) throws IOException {
        Path file = Files.writeString(folder.resolve("a,b"), "-Dfile=1,2 -Dlast=file\n");
        Path scratch = Files.createDirectory(folder.resolve("scratch"));
        String password = "a,\"b'\\n#$(false)*%s&,";

        Run run = jbang(version, parser)
                .env("TMPDIR", scratch.toString())
                .env("XDG_CACHE_HOME", scratch.toString())
                .env("ROLLCALL_JAVA_OPTIONS", "-Dfile=0,0 @" + file + " -Dpassword=" + password + " -Dlast=variable")
                .args("clustercron")
                .run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.errWithBuilding().lines().map(String::strip))
                .contains("file = 1,2", "password = " + password, "last = variable");
        try (Stream<Path> files = Files.walk(scratch)) {
            assertThat(files.filter(Files::isRegularFile)).isEmpty();
        }
    }

    /** Each call of a real JBang starts a JVM. */
    @Test
    void theVersionIsRequestedOnlyIfItMattersAndOnlyOnce() throws IOException {
        ToolRunner tool = jbang("0.141.0", "new").args("clustercron");
        Path calls = folder.resolve("jbang.calls");

        tool.args("a,b", "a@b").run();
        assertThat(Files.readAllLines(calls)).hasSize(1).doesNotContain("version");

        tool.args("@a", "@b").env("ROLLCALL_JAVA_OPTIONS", "-Da=1,2").run();
        assertThat(Files.readAllLines(calls)).containsOnlyOnce("version");
    }

    private ToolRunner jbang(String version, String parser) throws IOException {
        // This builds the library before a test replaces the cache folder.
        ToolRunner.tool("clustercron");
        Programs.write(folder.resolve("jbang"), STAND_IN);
        return ToolRunner.command(ToolRunner.root().resolve("jbang").toString())
                .env("PATH", folder + ":" + System.getenv("PATH"))
                .env("JAVA_HOME", System.getProperty("java.home"))
                .env("VERSION", version)
                .env("PARSER", parser);
    }
}
