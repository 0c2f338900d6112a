package io.github.rollcall.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.loadbalancer.ClassicLoadBalancer;
import io.github.rollcall.loadbalancer.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The scripts of {@code examples/operator}: the {@code .jsh}, which only JBang can run, as an operator runs it. */
@Tag("scripting")
class OperatorTest {
    private static final Path SCRIPTS = ToolRunner.root().resolve("examples/operator");

    /** Of its own: what looks through all load balancers would have those of all tests to look through. */
    private static Moto moto;

    @TempDir
    private Path folder;

    @BeforeAll
    static void start() {
        moto = Moto.start();
    }

    @AfterAll
    static void end() {
        moto.close();
    }

    private InProcess script(String name, String... args) {
        return InProcess.script(SCRIPTS.resolve(name))
                .aws(moto.url())
                .env("XDG_STATE_HOME", folder.toString())
                .args(args);
    }

    private void register(String web, List<String> ids) {
        new ClassicLoadBalancer(moto.elb, web).register(members(ids));
    }

    private static List<Member> members(List<String> ids) {
        return ids.stream().map(id -> new Member(id, null)).toList();
    }

    private List<String> instances(int n) {
        return Stream.generate(() -> moto.instance().instanceId())
                .limit(n)
                .sorted()
                .toList();
    }

    @Test
    void whoIsMasterNamesTheFirstInServiceOfEachLoadBalancer() {
        List<String> ids = instances(3);
        String web = moto.classic();
        String empty = moto.classic();
        register(web, ids);
        moto.ec2.stopInstances(r -> r.instanceIds(ids.get(0)));

        ToolRunner.Run run = ToolRunner.tool(
                        SCRIPTS.resolve("who-is-master.jsh").toString())
                .aws(moto.url())
                .args(web, empty, "missing")
                .run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.out().lines())
                .hasSize(4)
                .anyMatch(line -> line.matches("elb/" + web + " +" + ids.get(1) + " +the first in alphabetic order"))
                .anyMatch(line -> line.matches("elb/" + empty + " +- +no master: 0 members in service"))
                .anyMatch(line -> line.matches("elb/missing +\\? +not found: .*"));
    }

    @Test
    void whoIsMasterFailsWithoutARegion() {
        ToolRunner.Run run = ToolRunner.tool(
                        SCRIPTS.resolve("who-is-master.jsh").toString())
                .aws(moto.url())
                .env("AWS_REGION", null)
                .env("AWS_DEFAULT_REGION", null)
                .env("AWS_EC2_METADATA_DISABLED", "true")
                .args("web")
                .run();

        assertThat(run.exit()).as("%s", run).isEqualTo(78);
        assertThat(run.err()).contains("who-is-master: ", "region");
        assertThat(run.out()).isEmpty();
    }

    @Test
    void everyScriptCanAssumeTheRoleOfAProfile() throws IOException {
        List<Path> scripts = new ArrayList<>();
        for (Path folder : List.of(
                SCRIPTS, SCRIPTS.resolveSibling("library"), ToolRunner.root().resolve("scripts"))) {
            try (Stream<Path> files = Files.list(folder)) {
                files.forEach(scripts::add);
            }
        }

        for (Path script : scripts) {
            String text = Files.readString(script);
            assertThat(text.contains("//DEPS software.amazon.awssdk:sts\n"))
                    .as("%s has the SDK's module for roles if it has a client", script)
                    .isEqualTo(text.contains("//DEPS software.amazon.awssdk:url-connection-client\n"));
        }
    }

    @Test
    void etcdHostsPrintsAnAddressForEachMember() {
        try (EtcdServer etcd = EtcdServer.start()) {
            Run run = script("etcd-hosts.java")
                    .env("ETCDCTL_ENDPOINTS", etcd.url().toString())
                    .run();

            assertThat(run.exit()).as("%s", run).isZero();
            assertThat(run.out()).isEqualTo("127.0.0.1\n");
        }
    }

    @Test
    void aHostListThatCannotBeHadIsNoEmptyOne() {
        Run run = script("etcd-hosts.java")
                .env("ETCDCTL_ENDPOINTS", "http://127.0.0.1:9")
                .run();

        assertThat(run.exit()).as("%s", run).isEqualTo(69);
        assertThat(run.out()).isEmpty();
        assertThat(run.err())
                .contains("etcd-hosts: error: etcd at http://127.0.0.1:9 cannot be reached")
                .containsOnlyOnce("; retrying")
                .hasLineCount(2);
    }
}
