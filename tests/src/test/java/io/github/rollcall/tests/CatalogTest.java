package io.github.rollcall.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.github.rollcall.docs.GeneratedText;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code jbang-catalog.json}, the scripts behind it, and what they download. */
@Tag("install")
class CatalogTest {
    private static final Path ROOT = ToolRunner.root();

    @TempDir
    private Path folder;

    private static JsonObject aliases() {
        try {
            return JsonParser.parseString(Files.readString(ROOT.resolve("jbang-catalog.json")))
                    .getAsJsonObject()
                    .getAsJsonObject("aliases");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static Stream<String> names() {
        return aliases().keySet().stream();
    }

    private static Path script(String alias) {
        return ROOT.resolve(aliases().getAsJsonObject(alias).get("script-ref").getAsString());
    }

    private static List<String> directives(Path script, String directive) throws IOException {
        return Files.readAllLines(script).stream()
                .filter(line -> line.startsWith("//" + directive + " "))
                .map(line -> line.substring(directive.length() + 3).strip())
                .toList();
    }

    @Test
    void theWrapperListsTheAliasesButNotTheTemplate() {
        assertThat(ToolRunner.command(ROOT + "/jbang").run().out().lines())
                .filteredOn(line -> line.startsWith("  "))
                .map(line -> line.strip().replaceFirst(" .*", ""))
                .containsExactlyInAnyOrderElementsOf(names().toList());
    }

    @Test
    void installAsksForASourceIfTheCatalogNamesNone() {
        InProcess.Run run = InProcess.script("install")
                .args("--to", folder.resolve("bin").toString(), "clustercron")
                .run();

        assertThat(run.exit()).as("%s", run).isEqualTo(64);
        assertThat(run.err()).contains("run ./jbang install in a checkout, or use --from");
    }

    @Test
    void everyScriptHasAnAlias() throws IOException {
        TreeSet<Path> referred = new TreeSet<>();
        names().map(CatalogTest::script).forEach(referred::add);
        try (Stream<Path> scripts = Files.list(ROOT.resolve("scripts"))) {
            assertThat(referred).containsAll(scripts.toList());
        }
    }

    @ParameterizedTest
    @MethodSource("names")
    void aScriptHasTheLinesThatJbangReadsAndTheCatalogsHeader(String alias) throws IOException {
        Path script = script(alias);
        assertThat(script)
                .content()
                .contains("        header = " + aliases().getAsJsonObject(alias).get("description") + ",\n");
        assertThat(Files.readAllLines(script).get(0))
                .as("no shell is left in between")
                .isEqualTo("///usr/bin/env true; exec jbang \"$0\" \"$@\"");
        assertThat(Files.isExecutable(script)).isTrue();
        assertThat(directives(script, "COMPILE_OPTIONS"))
                .as("what is built on any JDK runs on the oldest")
                .containsExactly("--release 25 -XDstringConcat=inline -J-XX:TieredStopAtLevel=1");
    }

    /** Otherwise JDK 24 and later print a warning when the tool notifies systemd. */
    @ParameterizedTest
    @ValueSource(strings = {"elb-presence", "etcd-aws-cluster", "etcd-presence", "lbmanager"})
    void aDaemonAllowsNativeAccess(String alias) throws IOException {
        assertThat(String.join(" ", directives(script(alias), "RUNTIME_OPTIONS")))
                .contains("--enable-native-access=ALL-UNNAMED");
    }

    @Test
    void everyBenchmarkCompiles() throws IOException {
        try (Stream<Path> files = Files.list(ROOT.resolve("tests/bench.d"))) {
            List<Path> benches =
                    files.filter(file -> file.toString().endsWith(".java")).toList();
            for (Path bench : benches) {
                assertThat(directives(bench, "DEPS"))
                        .as("%s", bench)
                        .containsExactlyInAnyOrderElementsOf(directives(benches.get(0), "DEPS"));
            }
            InProcess.compile(benches, folder);
        }
    }

    private static List<Path> jars(String alias) {
        String scriptClass = script(alias).getFileName().toString().replace(".java", "");
        return ToolRunner.classPath(scriptClass).stream().skip(1).toList();
    }

    /**
     * The page's table has a line for each tool: {@code | `elb-presence` | 8.4 MiB | 37 |}. {@code tests/run -Dtest=CatalogTest
     * -Drollcall.docs=write} writes them anew.
     */
    @Test
    void thePageNamesWhatEachToolDownloads() throws IOException {
        Path file = ROOT.resolve("docs/java.md");
        String page = Files.readString(file);
        for (String alias : names().toList()) {
            List<Path> jars = jars(alias);
            double mebibytes = 0;
            for (Path jar : jars) {
                mebibytes += Files.size(jar) / 1024.0 / 1024.0;
            }
            // etcd-presence and the shell need HttpClient for Docker.
            String clients =
                    "netty-nio-client|apache5?-client" + (alias.matches("etcd-presence|shell") ? "" : "|httpclient");
            assertThat(jars)
                    .as("no HTTP client beside the JDK's")
                    .isNotEmpty()
                    .noneMatch(jar -> jar.getFileName().toString().matches("(" + clients + ").*"));

            Matcher line = Pattern.compile("\\| `" + alias + "` \\| ([0-9.]+) MiB \\| (\\d+) \\|")
                    .matcher(page);
            assertThat(line.find()).as("a line of %s", alias).isTrue();
            if (GeneratedText.isToBeWritten()) {
                page = line.replaceFirst(Matcher.quoteReplacement(
                        String.format(Locale.ROOT, "| `%s` | %.1f MiB | %d |", alias, mebibytes, jars.size())));
                Files.writeString(file, page);
                continue;
            }
            // The library grows by a class or two without a new line in the table.
            assertThat(Double.parseDouble(line.group(1)))
                    .as("%s with %s jars", alias, jars.size())
                    .isCloseTo(mebibytes, within(0.25));
            assertThat(line.group(2)).as("jars of %s", alias).isEqualTo(String.valueOf(jars.size()));
        }
    }
}
