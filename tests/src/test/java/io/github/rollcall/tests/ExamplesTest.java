package io.github.rollcall.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.elbpresence.ElbPresenceScene;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import io.github.rollcall.loadbalancer.ClassicLoadBalancer;
import io.github.rollcall.loadbalancer.Member;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;

/** What stands in {@code examples/} is right, and runs. */
class ExamplesTest extends ElbPresenceScene {
    private static final Path EXAMPLES = ToolRunner.root().resolve("examples");

    static Stream<Path> units() {
        return in("systemd", ".service");
    }

    static Stream<Path> cloudConfigs() {
        return in("cloud-init", ".yaml");
    }

    private static Stream<String> lines(Path file) {
        try {
            return Files.readAllLines(file).stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Stream<Path> in(String kind, String ending) {
        try (Stream<Path> files = Files.list(EXAMPLES.resolve(kind))) {
            return files.filter(f -> f.toString().endsWith(ending)).sorted().toList().stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @ParameterizedTest
    @MethodSource("units")
    void aUnitIsRightAndNeedsNeitherJbangNorACheckout(Path unit) throws Exception {
        assumeTrue(isThere("systemd-analyze"), "systemd-analyze is not on this machine");
        Path copy = copy(unit);
        Files.writeString(folder.resolve("nginx.service"), "[Service]\nExecStart=/bin/true\n");

        Run run = ToolRunner.command("systemd-analyze", "verify", "--man=no", copy.toString())
                .run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.out() + run.err()).isEmpty();
        assertThat(unit)
                .content()
                .doesNotContainIgnoringCase("jbang")
                .doesNotContain(".m2", "/opt/", "CacheDirectory", "git");
    }

    /** A copy without what is forgiven: that the programs are not installed here. */
    private Path copy(Path unit) throws IOException {
        String text = Files.readString(unit).replaceAll("(?m)^(Exec[A-Za-z]+=[-+!@]*)/\\S+", "$1/bin/true");
        return Files.writeString(folder.resolve(unit.getFileName().toString().replace("@.", "@nginx.")), text);
    }

    /** What a unit needs to be ready may come by user data, which on Debian and Ubuntu run after multi-user.target. */
    @Test
    void userDataDoNotWaitForAUnit() throws IOException {
        assumeTrue(isThere("systemd-analyze"), "systemd-analyze is not on this machine");
        Path wanted = Files.createDirectory(folder.resolve("multi-user.target.wants"));
        StringBuilder userData = new StringBuilder("[Service]\nExecStart=/bin/true\n[Unit]\nAfter=multi-user.target\n");
        for (Path unit : units().filter(u -> lines(u).anyMatch("WantedBy=multi-user.target"::equals))
                .toList()) {
            Files.createSymbolicLink(wanted.resolve(unit.getFileName()), copy(unit));
            userData.append("Before=" + unit.getFileName() + "\n");
        }
        Path first = Files.writeString(folder.resolve("user-data.service"), userData);
        Files.createSymbolicLink(wanted.resolve(first.getFileName()), first);

        Run run = ToolRunner.command("systemd-analyze", "verify", "--man=no", first.toString(), "multi-user.target")
                .run();

        assertThat(userData).contains("Before=");
        assertThat(run.err()).doesNotContain("cycle");
    }

    @ParameterizedTest
    @MethodSource("units")
    void theToolHasTheOptionsThatAUnitGivesIt(Path unit) throws IOException {
        Matcher line = Pattern.compile("/usr/local/bin/((?:elb|etcd|lb|cluster)[a-z-]+)((?: (?!--? )[^\\s;&|'\\\\]+)*)")
                .matcher(Files.readString(unit)
                        .replaceAll("(?m)^#.*", "")
                        .replaceAll("\"\\$\\$\\{\\w+:-(.*?)}\"", "$1")
                        .replace(" $ROLLCALL_OPTIONS", "")
                        .replace("${ROLLCALL_DRAIN_TIMEOUT}", "60s")
                        .replace("${ROLLCALL_HTTP}", "127.0.0.1:9102")
                        .replace("$PRESENCE", "--all --host-ip 10.0.1.7")
                        .replace("${LEAVE_ON}", "spot,scale-in")
                        .replace("${LINGER}", "15s")
                        .replace(" $OPTIONS", "")
                        .replaceAll(" \"\\$+@\"| \\$\\{?CLUSTERCRON_\\w+}?", "")
                        .replace("${KEY}", "elb/us-east-1/web/multiple"));

        assertThat(line.find()).isTrue();
        do {
            InProcess.Run help = InProcess.script(line.group(1))
                    .args((line.group(2) + " --help").strip().split(" "))
                    .run();
            assertThat(help.exit()).as("%s", help).isZero();
        } while (line.find());
    }

    @Test
    void cloudInitsSchemaAcceptsEveryCloudConfig() {
        Path schema = Servers.unpacked("cloud-init")
                .resolve("usr/lib/python3/dist-packages/cloudinit/config/schemas/schema-cloud-config-v1.json");
        assumeTrue(Files.exists(schema), "cloud-init's schema is not on this machine: run tests/run");
        String check = """
                import json, jsonschema, sys, yaml
                schema = jsonschema.Draft4Validator(json.load(open(sys.argv[1])))
                for config in sys.argv[2:]:
                    print(config)
                    text = open(config).read()
                    assert text.startswith("#cloud-config\\n")
                    schema.validate(yaml.safe_load(text))
                """;

        // moto has brought the libraries, in the Python that runs it.
        Run run = ToolRunner.command(Servers.pythonOfMoto(), "-c", check, schema.toString())
                .args(cloudConfigs().map(Path::toString).toArray(String[]::new))
                .run();

        assertThat(run.exit()).as("%s", run).isZero();
    }

    @ParameterizedTest
    @MethodSource("cloudConfigs")
    void aCloudConfigSuitsAmazonLinuxAndNeedsNoCheckout(Path config) throws Exception {
        String text = Files.readString(config);
        assertThat(text).doesNotContain("git ", "- git", "maven\n", "mvn");
        // Package names and managers differ between the systems, so only the installer may use them.
        assertThat(text).doesNotContain("packages:", "apt-get", "dnf ").contains("INSTALLER_SHA256");
    }

    @Test
    void everyCronLineRunsOnTheMasterInCronsEnvironment(@TempDir Path cache) throws Exception {
        moto.classic("web");
        moto.targetGroup("api", TargetTypeEnum.INSTANCE);
        Member self = new Member(id, null);
        new ClassicLoadBalancer(moto.elb, "web").register(List.of(self));
        moto.elbv2.registerTargets(r -> r.targetGroupArn(moto.arn("api")).targets(t -> t.id(id)));
        Path command = Path.of(ToolRunner.installed("clustercron").words()[0]);
        List<String> jobs = Stream.of("cron/clustercron", "cloud-init/clustercron.yaml")
                .flatMap(file -> lines(EXAMPLES.resolve(file)))
                .map(String::strip)
                .filter(line -> line.matches("[*0-9].*"))
                .map(line -> line.replaceFirst("(\\S+ +){5}root +", ""))
                .toList();

        assertThat(jobs).hasSize(7).allMatch(job -> job.startsWith("clustercron "));
        try (EtcdServer etcd = EtcdServer.start()) {
            for (String job : jobs) {
                Run run = ToolRunner.command(
                                "sh",
                                "-c",
                                job.replaceAll("/usr/local/bin/\\S+", "true").replace("/backup/", cache + "/"))
                        .env("HOME", null)
                        .env("XDG_CACHE_HOME", cache.toString())
                        .env("LANG", null)
                        .env("PATH", command.getParent() + ":/usr/bin:/bin")
                        .env("ETCDCTL_ENDPOINTS", etcd.url().toString())
                        .aws(aws.url())
                        .on(metadata)
                        .run();
                assertThat(run.exit()).as("%s", run).isZero();
            }
            assertThat(etcd.all("/clustercron/report/")).hasSize(1);
        }
    }

    private static boolean isThere(String program) {
        return Stream.of(System.getenv("PATH").split(":")).anyMatch(p -> Files.isExecutable(Path.of(p, program)));
    }
}
