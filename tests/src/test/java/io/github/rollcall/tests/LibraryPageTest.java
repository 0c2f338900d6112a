package io.github.rollcall.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Library;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Ports;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import io.github.rollcall.loadbalancer.ClassicLoadBalancer;
import io.github.rollcall.loadbalancer.Member;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;

/** Runs the programs in {@code examples/library}, and checks the classes that the library's pages name. */
class LibraryPageTest {
    private static final Path EXAMPLES = ToolRunner.root().resolve("examples/library");

    private final Moto moto = Moto.shared();

    @TempDir
    private Path folder;

    @Test
    void theScriptOfThePageIsComplete() throws IOException {
        Path script = EXAMPLES.resolve("elb-wait.java");
        InProcess elbWait = InProcess.script(script).aws(moto.url());
        String web = moto.classic();
        String id = moto.instance().instanceId();
        new ClassicLoadBalancer(moto.elb, web).register(List.of(new Member(id, null)));

        Run inService =
                ToolRunner.tool(script.toString()).aws(moto.url()).args(web).run();
        moto.ec2.stopInstances(r -> r.instanceIds(id));
        InProcess.Run never = elbWait.args(web, "--timeout", "0").run();
        InProcess.Run missing = elbWait.args("missing").run();
        InProcess.Run misused = elbWait.args("--nonsense").run();

        assertThat(inService.exit()).as("%s", inService).isZero();
        assertThat(never.exit()).as("%s", never).isEqualTo(75);
        assertThat(never.err()).contains("elb-wait: error: 1 members of " + web + " are not in service");
        assertThat(missing.exit()).as("%s", missing).isEqualTo(78);
        assertThat(misused.exit()).as("%s", misused).isEqualTo(64);
    }

    @Test
    void theDaemonOfThePageRunsWithItsOwnDependencies() throws Exception {
        Path script = EXAMPLES.resolve("tg-watch.java");
        AwsProxy aws = AwsProxy.before(moto);
        aws.unavailable(AwsProxy.ANY, AwsProxy.ALWAYS);
        String group = moto.targetGroup(TargetTypeEnum.INSTANCE);
        String id = moto.instance().instanceId();
        moto.elbv2.registerTargets(r -> r.targetGroupArn(moto.arn(group)).targets(target -> target.id(id)));
        String address = Ports.hostAndPort();

        try (aws;
                Run daemon = ToolRunner.tool(script.toString())
                        .aws(aws.url())
                        .args(group, "--http", address)
                        .start()) {
            daemon.says("listening").says("tg/" + group + ": warning");
            assertThat(get(address, "/metrics")).contains("rollcall_ready 0.0");
            aws.heal();
            await().untilAsserted(() -> assertThat(get(address, "/metrics")).contains("tg_watch_healthy_targets 1.0"));
            assertThat(get(address, "/")).contains("1 healthy");
            assertThat(daemon.signal("TERM").exit()).as("%s", daemon).isZero();
        }
        assertThat(InProcess.script(script).args("--version").run().out()).startsWith("tg-watch 1.0");
    }

    @Test
    void theMavenSnippetOfThePageCompilesTheDaemon() throws IOException {
        Files.copy(EXAMPLES.resolve("pom.xml"), folder.resolve("pom.xml"));
        Path sources = Files.createDirectories(folder.resolve("src/main/java"));
        Files.writeString(sources.resolve("TgWatch.java"), Files.readString(EXAMPLES.resolve("tg-watch.java")));
        ToolRunner.built();

        Run maven = ToolRunner.command("mvn", "-B", "-q", "-Dmaven.repo.local=" + Servers.repository())
                .args("org.apache.maven.plugins:maven-compiler-plugin:3.16.0:compile")
                .start(folder, "");

        assertThat(maven.exit(ToolRunner.LONG_PATIENCE)).as("%s", maven).isZero();
        assertThat(folder.resolve("target/classes/TgWatch.class")).exists();
        // Compiling does not show whether the dependencies that are needed only at run time are listed.
        assertThat(Pattern.compile("//DEPS [^:]+:([^:\\s]+)")
                        .matcher(Files.readString(EXAMPLES.resolve("tg-watch.java")))
                        .results())
                .hasSize(4)
                .allSatisfy(dependency -> assertThat(folder.resolve("pom.xml"))
                        .content()
                        .contains("<artifactId>" + dependency.group(1) + "<"));
    }

    private static String get(String address, String path) throws IOException {
        try (InputStream in = URI.create("http://" + address + path).toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void everyNounOfThePageIsInTheLibrary() throws IOException {
        List<String> sources = Library.sources().stream()
                .map(file -> file.getFileName().toString())
                .toList();
        String pages = Files.readString(ToolRunner.root().resolve("docs/library.md"))
                + Files.readString(ToolRunner.root().resolve("docs/library-reference.md"));
        List<String> nouns = pages.lines()
                .filter(line -> line.matches("\\| `[A-Z].*"))
                .map(line -> line.split("\\|")[1])
                .flatMap(cell -> Pattern.compile("`(\\w+)`").matcher(cell).results())
                .map(found -> found.group(1))
                .toList();

        assertThat(nouns)
                .hasSizeGreaterThan(20)
                .allSatisfy(noun -> assertThat(sources).contains(noun + ".java"));
    }
}
