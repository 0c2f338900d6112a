package io.github.rollcall.clustercron;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpServer;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Ports;
import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.ToolRunner;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;

/**
 * Debian's cron reads the crontabs of the manual in private namespaces, and starts a stub in {@code /usr/local/bin} that records
 * its arguments and variables. The tool then runs with them. Each schedule is replaced by {@code @reboot}, which fires at once.
 */
class CrontabsTest {
    private static final Pattern CRONTAB = Pattern.compile("(?s)```crontab\n(.*?)```");
    private static final Pattern SCHEDULE = Pattern.compile("(?m)^[*0-9]\\S*(?: +\\S+){4}(?= +root )");

    /** It hides this machine's crontabs, spool, PID file and syslog before cron starts. */
    private static final String START_CRON = """
            set -e
            cp /etc/passwd /etc/group "$1/etc"
            cp "$2" "$1/bin/cron"
            mount --bind "$1/etc" /etc
            mount --bind "$1/bin" /usr/local/bin
            mount -t tmpfs none /run
            mount -t tmpfs none /var
            ln -s /run /var/run
            mkdir -p /run/lock /var/spool/cron/crontabs /var/lib/node_exporter
            [ ! -S /dev/log ] || mount --bind /dev/null /dev/log
            exec /usr/local/bin/cron -f
            """;

    private static final String STUB = """
            #!/bin/sh
            printf '%s\\n' "${CLUSTERCRON_STORE-}" "${CLUSTERCRON_PING_URL-}" "$@" >FOLDER/$$.tmp && mv FOLDER/$$.tmp FOLDER/calls/$$
            """;

    private static final String[] PRIVATE = {"unshare", "--mount", "--net", "--pid", "--fork", "--kill-child"};

    @TempDir
    Path folder;

    @Test
    void cronStartsEveryJobOfTheManualAndTheToolRunsIt() throws IOException {
        Path cron = Servers.unpacked("cron").resolve("usr/sbin/cron");
        assumeTrue(Files.isExecutable(cron), "cron is not on this machine: run tests/run");
        assumeTrue(ToolRunner.command("true").under(PRIVATE).run().exit() == 0, "namespaces need root");
        long jobs = installCrontabs();
        write(
                "etc/pam.d/cron",
                "auth required pam_permit.so\naccount required pam_permit.so\nsession required pam_permit.so\n");
        Programs.write(folder.resolve("bin/clustercron"), STUB.replace("FOLDER", folder.toString()));
        File calls = Files.createDirectory(folder.resolve("calls")).toFile();

        ToolRunner.Run daemon = ToolRunner.command("sh", "-c", START_CRON, "sh", folder.toString(), cron.toString())
                .under(PRIVATE)
                .start();
        try {
            await().atMost(JobScene.LONG)
                    .untilAsserted(
                            () -> assertThat(calls.list()).as("%s", daemon).hasSize((int) jobs));
        } finally {
            daemon.handle().destroyForcibly();
        }

        assertThat(jobs).isGreaterThan(10);
        runRecordedCalls(calls.listFiles());
    }

    /** Returns the number of jobs. */
    private long installCrontabs() throws IOException {
        List<String> crontabs =
                new ArrayList<>(List.of(Files.readString(ToolRunner.root().resolve("examples/cron/clustercron"))));
        for (String page : List.of("docs/clustercron.md", "docs/clustercron-reference.md")) {
            CRONTAB.matcher(Files.readString(ToolRunner.root().resolve(page)))
                    .results()
                    .forEach(block -> crontabs.add(block.group(1)));
        }
        for (int i = 0; i < crontabs.size(); i++) {
            write("etc/cron.d/manual" + i, SCHEDULE.matcher(crontabs.get(i)).replaceAll("@reboot"));
        }
        return crontabs.stream()
                .flatMap(text -> SCHEDULE.matcher(text).results())
                .count();
    }

    private Path write(String name, String text) throws IOException {
        Path file = folder.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    }

    private void runRecordedCalls(File[] calls) throws IOException {
        Moto moto = Moto.shared();
        String id = Workers.shared().master();
        String web = moto.classic();
        String api = moto.targetGroup(TargetTypeEnum.INSTANCE);
        moto.elb.registerInstancesWithLoadBalancer(r -> r.loadBalancerName(web).instances(i -> i.instanceId(id)));
        moto.elbv2.registerTargets(r -> r.targetGroupArn(moto.arn(api)).targets(t -> t.id(id)));
        String bucket = Moto.name("jobs");
        S3StoreTest.S3.createBucket(request -> request.bucket(bucket));
        List<String> pings = new CopyOnWriteArrayList<>();
        HttpServer monitor = HttpServer.create(Ports.loopback(), 0);
        monitor.createContext("/", exchange -> {
            pings.add(exchange.getRequestURI().getPath());
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        monitor.start();
        String pingUrl = "http://127.0.0.1:" + monitor.getAddress().getPort();
        try (EtcdServer etcd = EtcdServer.start()) {
            for (File call : calls) {
                // Several crontabs have the same job, so each call gets its own slots. The log stays out of this
                // machine's syslog.
                List<String> words = Files.readAllLines(call.toPath()).stream()
                        .filter(word -> !word.equals("-s"))
                        .map(word -> word.replace("BUCKET/PREFIX", bucket + "/cron")
                                .replaceFirst("^report$", "report" + call.getName())
                                .replaceFirst("^https://[^/]+", pingUrl)
                                .replaceFirst("^web$", web)
                                .replaceFirst("^api$", api)
                                .replaceFirst("^(/usr/local/bin/.*|logger|docker)$", "true"))
                        .toList();
                InProcess tool = words.get(2).equals("jobs")
                        ? InProcess.script("ClusterCron")
                                .env("AWS_ENDPOINT_URL", moto.url().toString())
                        : Workers.on(id, moto.url());
                InProcess.Run run = tool.env("CLUSTERCRON_STORE", words.get(0))
                        .env("CLUSTERCRON_PING_URL", words.get(1))
                        .env("ETCDCTL_ENDPOINTS", etcd.url().toString())
                        .env("XDG_CACHE_HOME", folder.toString())
                        .args(words.subList(2, words.size()).toArray(String[]::new))
                        .run();

                assertThat(run.exit()).as("%s: %s", words, run).isZero();
            }
        } finally {
            monitor.stop(0);
        }
        assertThat(pings).contains("/ping/UUID/start", "/ping/UUID/0");
    }
}
