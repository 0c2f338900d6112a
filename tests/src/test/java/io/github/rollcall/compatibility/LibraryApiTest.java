package io.github.rollcall.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Library;
import io.github.rollcall.harness.ToolRunner;
import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.config.Options;
import japicmp.model.AccessModifier;
import japicmp.model.JApiClass;
import japicmp.output.OutputFilter;
import japicmp.output.stdout.StdoutOutputGenerator;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the library's public API with that of the newest release, using japicmp. */
class LibraryApiTest {
    private static final List<String> CLASS_PATH =
            List.of(System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"))
                    .split(":"));

    @TempDir
    private Path folder;

    @Test
    void noPublicMemberOfTheLastReleaseIsRemovedOrChanged() throws Exception {
        Path release = PreviousRelease.export(folder.resolve("release"));
        Path before = compiled("before", Library.sources(release));

        assertThat(incompatibilities(before, library())).isEmpty();
    }

    @Test
    void theScriptsOfTheLastReleaseCompileWithThisLibrary() throws IOException {
        Path release = PreviousRelease.export(folder.resolve("release"));
        List<Path> scripts = new ArrayList<>(sources(release.resolve("scripts")));
        scripts.addAll(sources(release.resolve("examples/operator")));

        assertThat(scripts).hasSizeGreaterThanOrEqualTo(11);
        assertThatCode(() -> InProcess.compile(scripts, folder.resolve("classes")))
                .doesNotThrowAnyException();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "public interface Api {}",
                "public interface Api { long size(); }",
                "public interface Api { int size(); int more(); }",
                "public interface Api { int size() throws Exception; }",
                "interface Api { int size(); }"
            })
    void anIncompatibleChangeIsReported(String changed) throws IOException {
        assertThat(incompatibilities(api("before", "public interface Api { int size(); }"), api("after", changed)))
                .contains("Api");
    }

    @Test
    void aNestedTypeCountsOnlyIfAScriptCanNameIt() throws IOException {
        Path after = api("after", "public interface Api {}");
        Path hidden = api("hidden", "public interface Api {} interface Hidden { record Part() {} }");
        Path visible = api("visible", "public interface Api { record Part() {} }");

        assertThat(incompatibilities(hidden, after)).isEmpty();
        assertThat(incompatibilities(visible, after)).contains("Api$Part");
    }

    @Test
    void aChangeInAnInternalPackageIsNotReported() throws IOException {
        String internal = "package tool.internal.run; public interface Api ";

        assertThat(incompatibilities(api("before", internal + "{ int size(); }"), api("after", internal + "{}")))
                .isEmpty();
    }

    @Test
    void scriptsAndExamplesUseNoInternalPackage() throws IOException {
        List<Path> files = new ArrayList<>();
        for (String name : List.of("scripts", "examples", "docs")) {
            try (Stream<Path> all = Files.walk(ToolRunner.root().resolve(name))) {
                all.filter(file -> file.toString().matches(".*\\.(java|jsh|md)"))
                        .forEach(files::add);
            }
        }

        assertThat(files).isNotEmpty().allSatisfy(file -> assertThat(file)
                .content()
                .doesNotContainPattern("io\\.github\\.rollcall\\.[\\w.]*internal\\."));
    }

    private Path api(String name, String source) throws IOException {
        Path file = Files.createDirectories(folder.resolve(name + "-source")).resolve("Api.java");
        return compiled(name, List.of(Files.writeString(file, source)));
    }

    /** Returns japicmp's report of the source and binary incompatibilities, or an empty string if there are none. */
    private static String incompatibilities(Path before, Path... after) {
        JarArchiveComparatorOptions comparison = new JarArchiveComparatorOptions();
        comparison.setAccessModifier(AccessModifier.PROTECTED);
        comparison.getClassPathEntries().addAll(CLASS_PATH);
        List<JApiClass> classes = new ArrayList<>(new JarArchiveComparator(comparison)
                .compare(
                        List.of(new JApiCmpArchive(before.toFile(), "before")),
                        Stream.of(after)
                                .map(jar -> new JApiCmpArchive(jar.toFile(), "after"))
                                .toList()));
        assertThat(classes).as("compared classes").isNotEmpty();
        classes.removeIf(type -> Promise.excludes(type.getFullyQualifiedName()));
        Set<String> wasPublic = classes.stream()
                .filter(type -> type.getOldClass()
                        .filter(old -> Modifier.isPublic(old.getModifiers()))
                        .isPresent())
                .map(JApiClass::getFullyQualifiedName)
                .collect(Collectors.toSet());
        // The members of an interface are marked as public even if no script can name the interface.
        classes.removeIf(type -> !enclosing(type.getFullyQualifiedName()).allMatch(wasPublic::contains));
        Options report = Options.newDefault();
        report.setOutputOnlyModifications(true);
        // Without this filter, a change of a private member's generic type would count.
        report.setAccessModifier(AccessModifier.PROTECTED);
        new OutputFilter(report).filter(classes);
        classes.removeIf(type -> type.isBinaryCompatible() && type.isSourceCompatible());
        return classes.isEmpty() ? "" : new StdoutOutputGenerator(report, classes).generate();
    }

    /** Returns the names of the types in which a nested type is declared. */
    private static Stream<String> enclosing(String name) {
        return IntStream.range(0, name.length())
                .filter(index -> name.charAt(index) == '$')
                .mapToObj(index -> name.substring(0, index));
    }

    private Path[] library() {
        return Library.modules().stream().map(this::jarOf).toArray(Path[]::new);
    }

    /** The class path has a module as a jar, unless Maven has stopped before the phase package. */
    private Path jarOf(Path module) {
        String artifact = Library.artifact(module);
        return CLASS_PATH.stream()
                .map(Path::of)
                .filter(entry -> entry.endsWith(artifact + "-" + ToolRunner.version() + ".jar"))
                .findFirst()
                .orElseGet(() -> jar(artifact, module.resolve("target/classes")));
    }

    private Path compiled(String name, List<Path> sources) {
        InProcess.compile(sources, folder.resolve(name));
        return jar(name, folder.resolve(name));
    }

    private Path jar(String name, Path classes) {
        Path jar = folder.resolve(name + ".jar");
        int exit = ToolProvider.findFirst("jar")
                .orElseThrow()
                .run(System.out, System.err, "--create", "--file", jar.toString(), "-C", classes.toString(), ".");
        assertThat(exit).isZero();
        return jar;
    }

    private static List<Path> sources(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(file -> file.toString().endsWith(".java")).toList();
        }
    }
}
