package io.github.rollcall.containers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.github.rollcall.containers.compose.PreviewComparison;
import io.github.rollcall.harness.CheckReport;
import io.github.rollcall.harness.DockerServer;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolCommand;
import io.github.rollcall.harness.ToolRun;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.loadbalancer.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs {@code etcd-presence deploy} with the real Compose, dockerd, etcd, daemon and lbmanager. The simulation covers the faults. */
@Order(3)
@Tag("compose")
class EtcdPresenceDeployTest extends EtcdPresenceScene {
    private static final String API = "alb/us-east-1/api";
    private static final String FAST = "healthcheck: {interval: 1s, timeout: 20s}";

    private final String path = "/lb-" + own;
    private DockerServer daemon;
    private DockerServer twin;
    private ComposeProject shop;
    private StrictAws aws;

    @BeforeEach
    void start() throws IOException {
        ComposeProject.mustBeThere();
        daemon = closed(DockerServer.start());
        ComposeProject.buildImage(daemon, folder, "first");
        shop = new ComposeProject(daemon, "shop", folder);
        aws = closed(StrictAws.inRealTime().withoutLimits());
        aws.targetGroup("api").healthyAfter(Duration.ZERO);
        closed(InProcess.script("LbManager")
                        .env("ETCDCTL_ENDPOINTS", etcd().url().toString())
                        .aws(aws.url())
                        .args("--config-path", path)
                        .start())
                .says("lbmanager: ready");
    }

    @Override
    protected DockerServer docker() {
        return daemon;
    }

    private String[] daemonOptions() {
        return new String[] {"--all", "--announce", "--config-path", path, "--instance-id", "i-1"};
    }

    private List<String> members() {
        return aws.targetGroup("api").registered().stream()
                .map(Member::toString)
                .toList();
    }

    private List<String> containers() {
        return daemon.docker("ps", "--all", "--filter", "name=shop-api", "--format", "{{.Names}}")
                .lines()
                .sorted()
                .toList();
    }

    private void up(String settings) throws IOException {
        shop.override(settings);
        shop.compose("up", "--detach", "--wait");
    }

    private Traffic traffic() throws IOException {
        await().until(() -> members().size() == 1);
        Traffic traffic = closed(new Traffic(daemon, this::members));
        await().until(() -> traffic.responses().contains("first"));
        return traffic;
    }

    private ToolCommand deploy(ToolCommand tool, String... options) {
        ToolCommand command = tool.aws(aws.url())
                .args("deploy", "api", "--instance-id", "i-1", "--config-path", path, "--overlap", "1s")
                .args(options);
        for (var variable : shop.variables().entrySet()) {
            command = command.env(variable.getKey(), variable.getValue());
        }
        return command;
    }

    private Run deploying(String... options) throws IOException {
        if (Tier.current() != Tier.REST) {
            comparePreview(List.of(options));
        }
        return running(options);
    }

    /** Compares the preview of the current files with a real replica. A second Docker keeps that replica out of the scene. */
    private void comparePreview(List<String> options) throws IOException {
        if (twin == null) {
            twin = closed(DockerServer.start());
            ComposeProject.buildImage(twin, folder, "first");
        }
        Map<String, String> variables = new HashMap<>(shop.variables());
        variables.put("DOCKER_HOST", twin.host());
        PreviewComparison.assertEqual(
                variables,
                values("--file=", options).toList(),
                List.of(),
                values("--project-directory=", options).findFirst());
    }

    private static Stream<String> values(String prefix, List<String> options) {
        return options.stream().filter(word -> word.startsWith(prefix)).map(word -> word.substring(prefix.length()));
    }

    private Run running(String... options) {
        ToolCommand command = deploy(InProcess.script("EtcdPresence"), options);
        return closed(
                (Run) (List.of(options).contains("--linger=0s") ? command : command.args("--linger", "8s")).start());
    }

    private CheckReport checked(String... options) {
        Run run = running(Stream.concat(Stream.of("--check", "--json"), Stream.of(options))
                .toArray(String[]::new));
        run.exit(ToolRunner.LONG_PATIENCE);
        return CheckReport.of(run);
    }

    private static String exits(int code, Run run) {
        assertThat(run.exit(ToolRunner.LONG_PATIENCE)).as("%s", run).isEqualTo(code);
        assertThat(run.out()).isEmpty();
        return run.err();
    }

    private void assertRefused(String settings, String... parts) throws IOException {
        shop.override(settings);
        if (Tier.current() != Tier.REST) {
            assertThat(checked("--host-ip", "10.0.1.7").exit()).isEqualTo(78);
        }
        assertThat(exits(78, deploying("--host-ip", "10.0.1.7")))
                .contains(parts)
                .doesNotContain("starting");
        assertThat(containers()).containsExactly("shop-api-1");
    }

    @Test
    @Tag("servers")
    void aLiveServiceIsAdoptedAndDeployedWithoutLosingARequest() throws IOException {
        started(daemonOptions());
        // On Compose 2.26.1, --wait fails if the health check is disabled.
        shop.override("ports: !override ['3000:80'], labels: !reset {}, healthcheck: {disable: true}");
        shop.compose("up", "--detach");
        String key = path + "/" + API + "/multiple/i-1:3000";
        etcd().put(key, "");
        Traffic traffic = traffic();
        ComposeProject.buildImage(daemon, folder, "second");
        boolean hasHooks = !ComposeProject.isOfDebian13();
        assertRefused(FAST + (hasHooks ? ", post_start: [{command: touch /hooked}]" : ""), "#moving-a-live-service");

        Run adoption = deploying("--adopt").says("etcdctl del " + key);
        assertThat(ToolRunner.command(
                                Servers.program("etcd-client", "etcdctl"),
                                "--endpoints",
                                etcd().url().toString(),
                                "del",
                                key)
                        .run()
                        .exit())
                .isZero();
        exits(0, adoption);
        assertThat(adoption.err()).contains("these replicas are deregistered");
        if (hasHooks) {
            daemon.docker("exec", "shop-api-2", "rm", "/hooked");
        }
        ComposeProject.buildImage(daemon, folder, "third");
        shop.compose("run", "--detach", "--name", "migration", "api");
        exits(0, deploying("--replicas", "2"));

        assertThat(containers()).containsExactly("shop-api-3", "shop-api-4");
        assertThat(daemon.docker("ps")).contains("migration");
        assertThat(traffic.responses()).containsOnly("first", "second", "third").endsWith("third");
    }

    @Test
    void mistakesAreRefusedBeforeAContainerStarts() throws IOException {
        up(FAST);
        String label = "labels: {rollcall.80.announce: '%s'}";

        assertRefused(
                label.formatted("alb/us-east-1/apj/multiple/ip"), "apj: the load balancer", "no longer names " + API);
        assertRefused(label.formatted("${UNSET}"), "variable is not set", "names no target");
        assertRefused("labels: {rollcall.81.announce: " + API + "/multiple}", "port 81 is not published");
        assertRefused("ports: !override ['127.0.0.1::80']", "published only on 127.0.0.1");
        assertRefused("container_name: api", "the same container_name");
        assertRefused("imag: x", "imag");
        aws.deny("DescribeTargetHealth");
        assertRefused(FAST, "DescribeTargetHealth", "#if-a-deployment-is-refused");
        aws.heal();
        assertThat(exits(78, deploying("--profile", "web")))
                .contains("COMPOSE_PROFILES")
                .doesNotContain("#if-a-deployment-is-refused");
        daemon.runContainer("sidecar", "--network", "container:shop-api-1");
        assertRefused(FAST, "sidecar would stay in the network namespace");
        daemon.docker("rm", "--force", "sidecar");
        shop.overrideFile("networks: {default: {driver_opts: {com.docker.network.driver.mtu: '1400'}}}");
        if (ComposeProject.isOfDebian13()) {
            // This version keeps a changed network, so it stops nothing.
            assertThat(checked().exit()).isZero();
            assertThat(daemon.docker("ps", "--format", "{{.Names}}")).isEqualToIgnoringWhitespace("shop-api-1");
        } else {
            assertThat(exits(78, deploying())).contains("would stop shop-api-1");
        }

        ToolRunner inExample = shop.shell(ToolRunner.root().resolve("examples/compose"), "exec \"$@\"")
                .args(ToolRunner.withoutJbang("EtcdPresence").words())
                .aws(aws.url())
                .args("deploy", "api", "-p", "shop", "--instance-id", "i-1");
        ToolRunner.Run withoutOverride = inExample.run();
        assertThat(withoutOverride.exit()).as("%s", withoutOverride).isEqualTo(78);
        assertThat(withoutOverride.err()).contains("override.yaml; name all files of this release with --file");
        ToolRunner.Run check = inExample.args("--check").run();
        assertThat(check.exit()).as("%s", check).isZero();
        assertThat(check.out())
                .containsOnlyOnce("the deployment is refused unless")
                .contains("override.yaml");
    }

    @Test
    @Tag("compose-faults")
    void aServiceWithASecretAndADependencyIsCheckedAndDeployed() throws IOException {
        String file = """
                services:
                  api: {labels: !reset {}, secrets: [token], configs: [site], depends_on: [db], image: '%s'}
                  db: {image: 'nginx:stable-alpine'}
                secrets: {token: {environment: COMPOSE_PROJECT_NAME}}
                configs: {site: {content: text}}
                """;
        shop.overrideFile(file.formatted("nginx:stable-alpine"));
        shop.compose("up", "--detach");
        String volumes = daemon.docker("volume", "ls", "--quiet");

        CheckReport report = checked("--no-target");
        shop.overrideFile(file.formatted("missing"));
        CheckReport withoutImage = checked("--no-target");

        assertThat(report.exit()).as("%s", report).isZero();
        assertThat(withoutImage.exit()).isEqualTo(78);
        assertThat(withoutImage.checks())
                .as("%s", withoutImage)
                .allMatch(row -> row.result().equals("not checked"));
        assertThat(containers()).containsExactly("shop-api-1");
        assertThat(daemon.docker("volume", "ls", "--quiet")).isEqualTo(volumes);

        shop.overrideFile(file.formatted("nginx:stable-alpine"));
        String messages = exits(0, deploying("--no-target", "--linger=0s"));
        assertThat(daemon.docker("exec", "shop-api-2", "/bin/busybox", "cat", "/run/secrets/token", "/site"))
                .isEqualTo("shoptext");
        assertThat(messages.contains("Compose 2.29.3 or later")).isEqualTo(ComposeProject.isOfDebian13());
        String id = shop.compose("ps", "--quiet", "api");
        shop.compose("up", "--detach", "--no-deps", "db");
        assertThat(shop.compose("ps", "--quiet", "api")).isEqualTo(id);
        shop.compose("up", "--detach");
        assertThat(shop.compose("ps", "--quiet", "api").equals(id)).isNotEqualTo(ComposeProject.isOfDebian13());
    }

    @Test
    void containersThatDependOnAReplicaAreRefusedUntilTheRemedyIsFollowed() throws IOException {
        String file = """
                services:
                  api: {labels: !reset {}, networks: {default: {aliases: [%s]}}}
                  front: {image: 'nginx:stable-alpine', %s}
                  agent: {image: 'nginx:stable-alpine', command: sleep 600, stop_grace_period: 0s, %s}
                """;
        shop.overrideFile(file.formatted("", "links: ['api:backend']", "pid: 'service:api'"));
        shop.compose("up", "--detach");

        assertThat(exits(78, deploying("--no-target")))
                .contains("shop-front-1 has a link", "shop-agent-1 shares the PID namespace");
        assertThat(containers()).containsExactly("shop-api-1");

        shop.overrideFile(file.formatted("backend", "depends_on: [api]", ""));
        shop.compose("up", "--detach", "--no-deps", "api", "front", "agent");
        exits(0, deploying("--no-target", "--linger=0s"));
        // Docker's DNS server needs iptables, which the test's daemon lacks.
        assertThat(daemon.docker(
                        "inspect", "--format", "{{.NetworkSettings.Networks.shop_default.Aliases}}", "shop-api-2"))
                .contains("backend");
        assertThat(daemon.docker("ps")).contains("shop-front-1", "shop-agent-1");
    }

    @Test
    @Tag(Tier.LONG)
    void theManualsStepsStartAndReplaceOnlyTheirOwnContainers() throws IOException {
        String file = """
                services:
                  api: {labels: !reset {}, environment: {RELEASE: %1$s}, depends_on: [db]}
                  db: {image: 'nginx:stable-alpine', environment: {RELEASE: %1$s}}
                  agent: {image: 'nginx:stable-alpine', command: sleep 600, stop_grace_period: 0s, network_mode: 'service:api'}
                """;
        shop.overrideFile(file.formatted("a"));
        shop.compose("up", "--detach", "db");
        String database = shop.compose("ps", "--quiet", "db");
        shop.overrideFile(file.formatted("b"));
        assertThat(exits(78, deploying("--no-target"))).contains("has no replica");

        shop.compose("up", "--detach", "--no-recreate", "api", "agent");
        shop.overrideFile(file.formatted("c"));
        assertThat(exits(78, deploying("--no-target"))).contains("network namespace");
        shop.compose("up", "--detach", "--no-deps", "api", "agent");

        assertThat(daemon.docker("inspect", "shop-api-1")).contains("RELEASE=c");
        await().ignoreExceptions()
                .until(() -> daemon.docker("exec", "shop-agent-1", "wget", "-qO-", "http://127.0.0.1/")
                        .contains("first"));
        assertThat(shop.compose("ps", "--quiet", "db")).isEqualTo(database);
    }

    @Test
    @Tag(Tier.LONG)
    void aForgottenProjectFolderIsRefused() throws IOException {
        Path site = Files.createDirectories(folder.resolve("site/deploy")).getParent();
        Files.writeString(Files.createDirectory(site.resolve("uploads")).resolve("photo"), "kept");
        Files.writeString(site.resolve("deploy/compose.yaml"), """
                services:
                  api: {image: 'nginx:stable-alpine', scale: 1, volumes: ['./uploads:/uploads'], healthcheck: {test: exit 0, interval: 1s}}
                """);
        String file = "--file=" + site.resolve("deploy/compose.yaml");
        shop.compose(file, "--project-directory", site.toString(), "up", "--detach");

        assertThat(checked(file, "--no-target").row("files").result()).isEqualTo("failed");
        assertThat(exits(78, deploying(file, "--no-target"))).contains("give --project-directory " + site);
        exits(0, deploying(file, "--no-target", "--linger=0s", "--project-directory=" + site));

        assertThat(daemon.docker("exec", "shop-api-2", "/bin/busybox", "cat", "/uploads/photo"))
                .isEqualTo("kept");
    }

    @Test
    @Tag(Tier.LONG)
    void aChangedLinkToTheProjectFolderIsRefused() throws IOException {
        for (String release : List.of("r1", "r2")) {
            Files.writeString(
                    Files.createDirectory(folder.resolve(release)).resolve("compose.yaml"), """
                    services:
                      api: {image: 'nginx:stable-alpine', scale: 1, volumes: ['./uploads:/uploads'], healthcheck: {test: exit 0, interval: 1s},
                            environment: {RELEASE: %s}}
                    """.formatted(release));
        }
        Path uploads = Files.createDirectory(folder.resolve("r1/uploads"));
        Files.writeString(uploads.resolve("photo"), "kept");
        Path current = Files.createSymbolicLink(folder.resolve("current"), Path.of("r1"));
        String file = "--file=" + current.resolve("compose.yaml");
        shop.compose(file, "up", "--detach", "--wait");
        Files.delete(current);
        Files.createSymbolicLink(current, Path.of("r2"));

        assertThat(checked(file, "--no-target").row("mounts").result()).isEqualTo("failed");
        String refusal = exits(78, running(file, "--no-target"));
        Path link =
                Files.createSymbolicLink(folder.resolve("r2/uploads"), Files.createDirectory(folder.resolve("empty")));
        assertThat(exits(78, running(file, "--no-target", "--project-directory=" + current)))
                .contains("now leads to " + folder.resolve("empty"));
        assertThat(refusal).contains("now leads to " + link);
        Files.delete(link);
        Files.createSymbolicLink(link, uploads);
        exits(0, running(file, "--no-target", "--linger=0s"));

        assertThat(daemon.docker(
                        "exec", "shop-api-2", "sh", "-c", "echo -n $RELEASE $(/bin/busybox cat /uploads/photo)"))
                .isEqualTo("r2 kept");
    }

    @Test
    @Tag("compose-faults")
    void dataInMountsIsRefusedUntilTheFileSaysWhatIsMeant() throws IOException {
        Path context = Files.createDirectory(folder.resolve("context"));
        Files.writeString(context.resolve("Dockerfile"), "FROM nginx:stable-alpine\nVOLUME /data\n");
        ToolRunner.Run build = shop.shell(context, "DOCKER_BUILDKIT=0 docker build --tag stateful .")
                .run();
        assertThat(build.exit()).as("%s", build).isZero();
        String service = "labels: !reset {}, image: stateful, " + FAST;
        String shared = service + ", tmpfs: [/data], volumes: ['" + context + ":/shared%s']";
        up(service);
        daemon.docker("exec", "shop-api-1", "touch", "/data/kept");
        String volumes = daemon.docker("volume", "ls", "--quiet");

        assertMountIsRefused("empty anonymous volume at /data");
        assertThat(daemon.docker("volume", "ls", "--quiet")).isEqualTo(volumes);
        shop.compose("up", "--detach", "--no-deps", "--force-recreate", "api");
        daemon.docker("exec", "shop-api-1", "rm", "/data/kept");

        shop.override(shared.formatted(""));
        exits(0, running("--no-target", "--linger=0s"));
        assertMountIsRefused("two replicas will share the writable mount at /shared");
        exits(0, running("--no-target", "--linger=0s", "--replicas=1"));
        for (String remedy : List.of(shared.formatted(":ro"), shared.formatted("") + ", deploy: {replicas: 1}")) {
            shop.override(remedy);
            assertThat(checked("--no-target").exit()).isZero();
        }
        shop.override(shared.formatted(":ro"));
        exits(0, running("--no-target", "--linger=0s"));
    }

    private void assertMountIsRefused(String message) {
        List<String> before = containers();
        CheckReport report = checked("--no-target");

        assertThat(report.exit()).as("%s", report).isEqualTo(78);
        assertThat(report.row("mounts").detail()).contains(message);
        assertThat(exits(78, running("--no-target"))).contains(message);
        assertThat(containers()).isEqualTo(before);
    }

    @Test
    void aCheckGivesComposeNoModelAndStillSeesAChangedNetwork() throws IOException {
        assumeFalse(ComposeProject.isOfDebian13(), "this Compose has no models");
        up(FAST);
        Path calls = folder.resolve("calls");
        Programs.write(
                Path.of(shop.variables().get("DOCKER_CONFIG"), "cli-plugins/docker-model"), """
                #!/bin/sh
                [ "$1" != docker-cli-plugin-metadata ] || exec echo '{"SchemaVersion": "0.1.0", "Vendor": "test", "Version": "v1.0.0"}'
                echo "$@" >>'%s'
                case $1 in ls) echo '[]' ;; status) echo '{}' ;; esac
                """.formatted(calls));
        String models = "models: {chat: {model: ai/example}}\n";
        String service = "services: {api: {models: [chat], environment: {PRICE: '$$5 $${'}}}\n";

        for (String file : List.of(models + service, models)) {
            shop.overrideFile(file);
            CheckReport report = checked();
            assertThat(report.exit()).as("%s", report).isZero();
        }
        shop.overrideFile(
                models + service + "networks: {default: {driver_opts: {com.docker.network.driver.mtu: '1400'}}}");
        assertThat(checked().row("release").detail()).contains("would stop shop-api-1");
        assertThat(calls).doesNotExist();

        shop.overrideFile(models + service);
        shop.compose("up", "--dry-run", "--no-start", "api");
        assertThat(calls).as("the calls of Compose's own dry run").content().contains("pull ai/example");
    }

    @Test
    @Tag(Tier.LONG)
    void aFixedAddressIsRefusedOnlyIfTwoReplicasWouldHaveIt() throws IOException {
        String file = """
                services: {api: {%s}}
                networks: {default: {ipam: {config: [{subnet: 172.30.0.0/24}]}}}
                """;
        String ip = "labels: !reset {}, networks: {default: {ipv4_address: 172.30.0.%d}}";
        String mac = "mac_address: '02:42:AC:11:00:77'";
        shop.overrideFile(file.formatted(ip.formatted(10)));
        shop.compose("up", "--detach");

        assertThat(checked("--no-target").row("addresses").result()).isEqualTo("failed");
        assertThat(exits(78, deploying("--no-target"))).contains("cannot share the address 172.30.0.10");
        shop.overrideFile(file.formatted(ip.formatted(11)));
        assertThat(exits(0, deploying("--no-target", "--linger=0s")))
                .contains("no new replica has the address 172.30.0.10");

        shop.overrideFile(file.formatted("labels: !reset {}, " + mac));
        assertThat(exits(0, deploying("--no-target", "--linger=0s"))).doesNotContain("MAC address");
        // Docker 20.10 ignores the MAC address in the form that the newest Compose sends.
        boolean hasMac = daemon.docker("inspect", "shop-api-3").contains("02:42:ac:11:00:77");
        assertThat(hasMac || !ComposeProject.isOfDebian13()).isTrue();
        assertThat(exits(0, deploying("--no-target", "--linger=0s")).contains("gives the MAC address"))
                .isEqualTo(hasMac);
        shop.overrideFile(file.formatted(mac));
        assertThat(checked().exit()).isEqualTo(hasMac ? 78 : 0);
        assertThat(checked("--replicas=2").row("addresses").result()).isEqualTo(hasMac ? "failed" : "warning");
        if (hasMac) {
            assertThat(exits(78, deploying())).contains("cannot share the MAC address 02:42:ac:11:00:77");
        }
    }

    @Test
    @Tag(Tier.LONG)
    void aClassicLoadBalancerKeepsItsPortAndAContainerNameIsReported() throws IOException {
        aws.classic("web");
        String classic = "labels: {rollcall.80.announce: elb/us-east-1/web/multiple}";
        up(classic + ", ports: !override ['21100:80']");
        assertRefused(classic + ", ports: !override ['21100:80']", "cannot share the host port 21100", "whole host");
        assertRefused(classic, "the host port 21100 closes", "whole host");

        up("labels: !reset {}, container_name: backend");
        shop.override("labels: !reset {}");
        assertThat(exits(0, deploying("--no-target", "--linger=0s"))).contains("no new replica has the name backend");
        assertThat(shop.compose("exec", "-T", "api", "wget", "-qO-", "http://127.0.0.1/"))
                .isEqualTo("first");
    }

    @Test
    @Tag("compose-faults")
    void aCheckCausesNoEventInDocker() throws IOException {
        up(FAST);
        shop.overrideFile("""
                services: {api: {scale: 2, networks: [default, added], volumes: [/data, 'added:/added', '%s:/bound']}}
                networks: {added: {}}
                volumes: {added: {}}
                """.formatted(folder.resolve("missing")));
        // Two events mark the ends of the period, which shows that Docker has reported all of it.
        String start = Instant.now().toString();
        daemon.docker("volume", "create", "start");

        CheckReport report = checked();
        Run interrupted = running("--check", "-v").says("--dry-run").signal("TERM");
        assertThat(interrupted.exit(ToolRunner.LONG_PATIENCE))
                .as("%s", interrupted)
                .isIn(0, 69);

        assertThat(report.exit()).as("%s", report).isZero();
        assertThat(report.row("release").detail()).contains("new replicas: 2");
        daemon.docker("volume", "create", "end");
        String events = daemon.docker(
                "events",
                "--since",
                start,
                "--until",
                Instant.now().toString(),
                "--format",
                "{{.Type}} {{.Action}} {{.Actor.ID}}");
        // The health checks of the old replica continue.
        assertThat(events.lines().filter(event -> !event.startsWith("container exec_")))
                .containsExactly("volume create start", "volume create end");
        assertThat(folder.resolve("missing")).doesNotExist();
    }

    @Test
    @Tag(Tier.LONG)
    void oldReplicasGetTheirStopSignalsTogether() throws IOException {
        Path out = Files.createDirectory(folder.resolve("out"));
        // Each replica exits by itself only after both have received the signal.
        shop.overrideFile("""
                services:
                  api:
                    labels: !reset {}
                    scale: 2
                    volumes: ['%s:/out']
                    stop_grace_period: 30s
                    command:
                      - sh
                      - -c
                      - |
                        stop() {
                          touch /out/$$HOSTNAME.signal
                          until set -- /out/*.signal; [ $$# = 2 ]; do sleep 1; done
                          touch /out/$$HOSTNAME.done; exit
                        }
                        trap stop TERM; httpd -f & wait
                """.formatted(out));
        shop.compose("up", "--detach");

        exits(0, deploying("--no-target", "--linger=0s"));

        assertThat(out.toFile().list()).hasSize(4);
    }

    @Test
    void aFailedReleaseLeavesItsHealthCheckAndAPrivateLog() throws IOException {
        up(FAST);
        shop.override(
                FAST
                        + ", stop_grace_period: 1s, labels: {rollcall.enable: 'true'}, command: 'sh -c \"echo secret >&2; sleep 600\"'");

        String messages = exits(75, deploying("--label", "rollcall.enable=true"));

        assertThat(messages).contains("Connection refused").doesNotContain("secret");
        Path log = Path.of(messages.replaceFirst("(?s).*shop-api-2 is in (\\S+).*", "$1"));
        assertThat(log).hasContent("secret");
        assertThat(Files.getPosixFilePermissions(log)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(containers()).containsExactly("shop-api-1");
    }

    @Test
    void afterAKillComposeLeavesAServingReplicaAndASecondRunCompletes() throws IOException {
        started(daemonOptions());
        up(FAST);
        ToolRun first = closed(deploy(ToolRunner.withoutJbang("EtcdPresence"), "--linger", "10m")
                .start());
        await().until(() -> first.err().contains("are deregistered;"));
        exits(75, deploying().says("another deployment holds the lock").signal("TERM"));
        assertThat(checked().row("lock").result()).isEqualTo("failed");
        first.signal("KILL").exit();

        shop.compose("up", "--detach");

        assertThat(containers()).hasSize(1);
        String member = "i-1:" + published(containers().get(0), "80");
        await().until(() -> members().equals(List.of(member)));
        Traffic traffic = traffic();
        exits(0, deploying());
        assertThat(containers()).singleElement().asString().matches("shop-api-\\d");
        assertThat(traffic.responses()).containsOnly("first");
    }

    @Test
    void aServiceBehindAProxyGetsAWarningAndItsWholeGracePeriod() throws IOException {
        Path volume = Files.createDirectory(folder.resolve("volume"));
        shop.overrideFile("""
                services:
                  api:
                    labels: !reset {}
                    scale: 1
                    volumes: ['%s:/out']
                    command: sh -c 'trap "sleep 12; touch /out/stopped; exit" TERM; httpd -f & wait'
                    stop_grace_period: 2m
                  worker: {image: 'nginx:stable-alpine', depends_on: {api: {condition: service_started, restart: true}}}
                  idle: {image: 'nginx:stable-alpine', profiles: [off], depends_on: {api: {condition: service_started, restart: true}}}
                  proxy: {image: 'nginx:stable-alpine', depends_on: [api], labels: {rollcall.announce: alb/us-east-1/api/multiple}}
                """.formatted(volume));
        shop.compose("up", "--detach");

        assertThat(exits(0, deploying("--no-target")))
                .contains("the service proxy depends on this service", "the service worker depends")
                .doesNotContain("the service idle");
        assertThat(volume.resolve("stopped")).exists();
    }

    @Test
    @Tag(Tier.LONG)
    void anImageIsBuiltOnceAndTheReplicasRunIt() throws IOException {
        Path context = Files.createDirectory(folder.resolve("context"));
        Files.writeString(context.resolve("Dockerfile"), "FROM nginx:stable-alpine\nLABEL built=yes\n");
        up("labels: !reset {}");
        shop.override("labels: !reset {}, image: shop-api, pull_policy: build, build: {no_cache: true, context: '%s'}"
                .formatted(context));

        // The classic builder needs no plugin.
        exits(0, closed((Run) deploy(InProcess.script("EtcdPresence"), "--no-target", "--linger=0s")
                .env("DOCKER_BUILDKIT", "0")
                .start()));

        String image = daemon.docker("image", "inspect", "--format", "{{.Id}}", "shop-api");
        assertThat(daemon.docker("inspect", "--format", "{{.Image}}", "shop-api-2"))
                .isEqualTo(image);
        assertThat(daemon.docker("images", "--quiet", "--filter", "label=built=yes")
                        .lines())
                .hasSize(1);
    }
}
