package io.github.rollcall.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Library;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks what a script gets from the modules, and that {@code rollcall} and {@code rollcall-all} still have everything. */
class ModulesTest {
    private static final String GROUP = "io.github.rollcall:";
    private static final String VERSION = ToolRunner.version();
    private static final String PARENT = GROUP + "rollcall-parent:" + VERSION + "@pom";

    @TempDir
    private Path folder;

    /** Every check of the library finds its files through this list. */
    @Test
    void theListOfModulesHasEverySourceFile() throws IOException {
        assertThat(Parsed.files("lib"))
                .filteredOn(
                        file -> !ToolRunner.root().relativize(file).toString().contains("/target/"))
                .hasSizeGreaterThan(500)
                .containsExactlyInAnyOrderElementsOf(Library.sources());
    }

    @Test
    void theManualListsEachModuleWithItsPackages() throws IOException {
        List<String> rows = Files.readAllLines(ToolRunner.root().resolve("docs/library-reference.md"));
        for (Path module : Library.modules()) {
            try (Stream<Path> folders = Files.list(module.resolve("src/main/java/io/github/rollcall"))) {
                String packages = folders.map(name -> "`" + name.getFileName() + "`")
                        .sorted()
                        .collect(Collectors.joining(", "));

                assertThat(rows)
                        .anyMatch(row -> row.startsWith("| `" + Library.artifact(module) + "` | " + packages + " |"));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "ElbPresence, elb-presence, core aws loadbalancer",
        "ClusterCron, clustercron, core aws loadbalancer etcd",
        "LbManager, lbmanager, core aws loadbalancer etcd membership",
        "EtcdPresence, etcd-presence, core aws loadbalancer etcd membership",
        "EtcdAwsCluster, etcd-aws-cluster, core aws etcd",
        "RollcallCommand, command, core aws loadbalancer etcd membership maintenance lbmanager clustercron etcd-aws-cluster",
        "Install, install, core"
    })
    void aToolGetsItsOwnModuleAndNoOtherTool(String script, String module, String shared) throws IOException {
        assertThat(Files.readAllLines(ToolRunner.root().resolve("scripts/" + script + ".java")))
                .filteredOn(line -> line.startsWith("//DEPS "))
                .containsExactly("//DEPS " + PARENT, "//DEPS " + GROUP + "rollcall-" + module + ":" + VERSION);
        assertThat(ToolRunner.classPath(script))
                .map(ModulesTest::artifactOf)
                .filteredOn(name -> name.startsWith("rollcall"))
                .map(name -> name.replaceFirst("^rollcall-", ""))
                .containsExactlyInAnyOrder((module + " " + shared).split(" "));
    }

    @ParameterizedTest
    @ValueSource(strings = {".jar", "-sources.jar"})
    void theMergedJarHasTheFilesOfAllModules(String ending) throws IOException {
        ToolRunner.built();
        Map<String, Long> expected = new HashMap<>();
        for (Path module : Library.modules()) {
            Map<String, Long> files = checksums(Library.artifact(module), ending);
            assertThat(files.keySet()).as("%s", module).isNotEmpty().noneMatch(expected::containsKey);
            expected.putAll(files);
        }

        assertThat(checksums("rollcall", ending)).isEqualTo(expected);
    }

    /** An exclusion in the parent's dependency management would also remove the HTTP clients of the user's own SDK clients. */
    @Test
    void aScriptThatNamesTheSignInModulesKeepsTheirHttpClients() throws IOException {
        for (String module : List.of("sso", "ssooidc", "signin")) {
            assertThat(jars(PARENT, GROUP + "rollcall-all:" + VERSION, "software.amazon.awssdk:" + module))
                    .as(module)
                    .contains("apache5-client", "netty-nio-client");
        }
    }

    @Test
    void aModuleKeepsItsLibrariesBesideTheMergedJar() throws IOException {
        assertThat(jars(PARENT, GROUP + "rollcall:" + VERSION, GROUP + "rollcall-lbmanager:" + VERSION))
                .containsAll(ToolRunner.classPath("LbManager").stream()
                        .skip(1)
                        .map(ModulesTest::artifactOf)
                        .toList());
    }

    @Test
    void anOperatorsScriptNeedsOneLineAndGetsNeitherEc2NorDocker() throws IOException {
        assertThat(jars(GROUP + "rollcall-scripting:" + VERSION))
                .contains("elasticloadbalancingv2", "jetcd-core", "s3")
                .doesNotContain("ec2", "docker-java-core", "netty-nio-client", "rollcall", "rollcall-install");
    }

    /** Without the parent's versions, Maven chooses the nearest version of each library. An older core fails at the first call. */
    @ParameterizedTest
    @ValueSource(strings = {"rollcall-scripting", "rollcall-etcd-presence"})
    void aMavenProjectWithoutTheParentGetsTheTestedSdkAndLogging(String module) throws IOException {
        Files.writeString(folder.resolve("pom.xml"), """
                <project>
                  <modelVersion>4.0.0</modelVersion>
                  <groupId>com.example</groupId><artifactId>mine</artifactId><version>1</version>
                  <dependencies>
                    <dependency><groupId>io.github.rollcall</groupId><artifactId>%s</artifactId><version>%s</version></dependency>
                  </dependencies>
                </project>
                """.formatted(module, VERSION));
        List<String> tested = ToolRunner.classPath("LbManager").stream()
                .filter(jar -> artifactOf(jar).matches("sdk-core|aws-core|slf4j-api"))
                .map(jar -> ":" + artifactOf(jar) + ":jar:" + jar.getName(jar.getNameCount() - 2) + ":")
                .toList();

        ToolRunner.Run maven = ToolRunner.command("mvn", "-B", "-ntp", "-Dmaven.repo.local=" + Servers.repository())
                .args("org.apache.maven.plugins:maven-dependency-plugin:3.11.0:tree")
                .env("MAVEN_OPTS", "-XX:TieredStopAtLevel=1")
                .start(folder, "");

        assertThat(maven.exit(ToolRunner.LONG_PATIENCE)).as("%s", maven).isZero();
        assertThat(tested).hasSize(3);
        assertThat(maven.out()).contains(tested);
    }

    /** Returns the artifacts that JBang resolves for a script with these dependencies. */
    private List<String> jars(String... dependencies) throws IOException {
        Path script = Files.writeString(
                folder.resolve("Empty.java"),
                Stream.of(dependencies).collect(Collectors.joining("\n//DEPS ", "//DEPS ", "\nclass Empty {}\n")));
        ToolRunner.Run run = ToolRunner.tool("info")
                .args("classpath", "--deps-only", script.toString())
                .withOwnJbangCache(folder)
                .run();
        assertThat(run.exit()).as("%s", run).isZero();
        return Pattern.compile(":")
                .splitAsStream(run.out().strip())
                .map(Path::of)
                .map(ModulesTest::artifactOf)
                .toList();
    }

    /** In a Maven repository, the folder above the version has the artifact's name. */
    private static String artifactOf(Path jar) {
        return jar.getName(jar.getNameCount() - 3).toString();
    }

    private static Map<String, Long> checksums(String artifact, String ending) throws IOException {
        Path jar = Servers.repository()
                .resolve("io/github/rollcall/%1$s/%2$s/%1$s-%2$s%3$s".formatted(artifact, VERSION, ending));
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            return zip.stream()
                    .filter(entry ->
                            !entry.isDirectory() && !entry.getName().matches("META-INF/(MANIFEST.MF|maven/.*)"))
                    .collect(Collectors.toMap(ZipEntry::getName, ZipEntry::getCrc));
        }
    }
}
