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
import japicmp.model.JApiCompatibility;
import japicmp.model.JApiCompatibilityChange;
import japicmp.model.JApiField;
import japicmp.model.JApiMethod;
import japicmp.output.OutputFilter;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the {@link LibraryApi} with that of the previous release, using japicmp. */
class LibraryApiTest {
    private static final String ROOT = "io.github.rollcall.";
    private static final List<String> CLASS_PATH =
            List.of(System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"))
                    .split(":"));

    @TempDir
    private Path folder;

    @Test
    void onlyTheListedBreaksRemoveOrChangeAMember() throws Exception {
        assertThat(incompatibilities(LibraryApi::has, PreviousRelease.library(), library()))
                .map(name -> name.replace(ROOT, ""))
                .containsExactlyInAnyOrderElementsOf(Breaks.ofLibrary());
    }

    @Test
    void theExamplesOfThePreviousReleaseCompileWithThisLibrary() throws IOException {
        Path release = PreviousRelease.export(folder.resolve("release"));
        List<Path> scripts = new ArrayList<>(sources(release.resolve("examples/library")));
        scripts.addAll(sources(release.resolve("examples/operator")));

        assertThat(scripts).hasSizeGreaterThanOrEqualTo(4);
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
        assertThat(incompatibilities(
                        type -> true, api("before", "public interface Api { int size(); }"), api("after", changed)))
                .isNotEmpty()
                .allMatch(name -> name.startsWith("Api"));
    }

    @Test
    void aNestedTypeCountsOnlyIfAScriptCanNameIt() throws IOException {
        Path after = api("after", "public interface Api {}");
        Path hidden = api("hidden", "public interface Api {} interface Hidden { record Part() {} }");
        Path visible = api("visible", "public interface Api { record Part() {} }");

        assertThat(incompatibilities(type -> true, hidden, after)).isEmpty();
        assertThat(incompatibilities(type -> true, visible, after)).contains("Api$Part");
    }

    @Test
    void everyTypeThatTheManualOrAnExampleShowsIsListed() throws IOException {
        StringBuilder shown = new StringBuilder();
        for (String page : List.of("README.md", "docs/library.md", "docs/library-reference.md")) {
            Pattern.compile("(?ms)^```java.*?^```|`[A-Z][\\w.]+`")
                    .matcher(Files.readString(ToolRunner.root().resolve(page)))
                    .results()
                    .forEach(code -> shown.append(code.group()));
        }
        for (String examples : List.of("examples/library", "examples/operator")) {
            for (Path file : sources(ToolRunner.root().resolve(examples))) {
                Files.readAllLines(file).stream()
                        .filter(line -> line.startsWith("import "))
                        .forEach(shown::append);
            }
        }
        Set<String> words = Set.copyOf(List.of(shown.toString().split("\\W+", -1)));

        List<String> types = Library.sources().stream()
                .map(file -> file.toString()
                        .replaceAll(".*/src/main/java/|\\.java$", "")
                        .replace('/', '.'))
                .toList();

        assertThat(types).containsAll(LibraryApi.TYPES);
        assertThat(types)
                .filteredOn(type -> words.contains(type.substring(type.lastIndexOf('.') + 1)))
                .isNotEmpty()
                .isSubsetOf(LibraryApi.TYPES);
    }

    private Path api(String name, String source) throws IOException {
        Path file = Files.createDirectories(folder.resolve(name + "-source")).resolve("Api.java");
        return compiled(name, List.of(Files.writeString(file, source)));
    }

    /** Returns each member with a source or binary incompatibility as {@code TYPE#NAME}, and each such type by its name. */
    private static Set<String> incompatibilities(Predicate<String> isApi, Path before, Path... after) {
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
        classes.removeIf(type -> !isApi.test(type.getFullyQualifiedName()));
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
        Set<String> broken = new TreeSet<>();
        for (JApiClass type : classes) {
            String name = type.getFullyQualifiedName();
            List<String> members = Stream.of(
                            broken(type.getConstructors(), constructor -> "new"),
                            broken(type.getMethods(), JApiMethod::getName),
                            broken(type.getFields(), JApiField::getName))
                    .flatMap(names -> names)
                    .toList();
            members.forEach(member -> broken.add(name + "#" + member));
            boolean isTypeBroken = type.getCompatibilityChanges().stream().anyMatch(LibraryApiTest::isBroken);
            if (isTypeBroken || (members.isEmpty() && isBroken(type))) {
                broken.add(name);
            }
        }
        return broken;
    }

    private static <T extends JApiCompatibility> Stream<String> broken(List<T> members, Function<T, String> name) {
        return members.stream().filter(LibraryApiTest::isBroken).map(name);
    }

    private static boolean isBroken(JApiCompatibility part) {
        return !part.isBinaryCompatible() || !part.isSourceCompatible();
    }

    private static boolean isBroken(JApiCompatibilityChange change) {
        return !change.isBinaryCompatible() || !change.isSourceCompatible();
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
