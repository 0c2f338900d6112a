package io.github.rollcall.compatibility;

import static io.github.rollcall.compatibility.OptionalFeatures.succeeded;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.ToolRun;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import io.github.rollcall.harness.aws.StrictAws;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * Runs the tools of the {@link PreviousRelease}, and records their interfaces. If the newest {@link Format} has no sample yet, it also
 * keeps their stored data. It is not part of the suite. Run it after a release: {@code tests/run -Dtest=ReleaseRecorder}.
 */
class ReleaseRecorder {
    @Test
    void recordThePreviousRelease(@TempDir Path folder) throws Exception {
        assertThat(Servers.areNewest())
                .as("record without -Drollcall.servers=newest, because an older etcd cannot restore a newer backup")
                .isFalse();
        // The folder gets its name last, so that an interrupted recording is repeated.
        Path to = Files.createDirectory(
                ToolRunner.root().resolve("tests/target/recording-" + System.currentTimeMillis()));
        Path checkout = PreviousRelease.export(folder.resolve("checkout"));
        Interfaces interfaces = new Interfaces();
        Map<String, ToolRunner> tools = new TreeMap<>();
        JsonObject aliases = JsonParser.parseString(Files.readString(checkout.resolve("jbang-catalog.json")))
                .getAsJsonObject()
                .getAsJsonObject("aliases");
        aliases.remove("demo");
        aliases.remove("shell");
        for (String tool : aliases.keySet()) {
            jbang(checkout, "build", tool);
            JsonObject built = JsonParser.parseString(jbang(checkout, "info", "tools", tool))
                    .getAsJsonObject();
            List<String> jars =
                    new ArrayList<>(List.of(built.get("applicationJar").getAsString()));
            built.getAsJsonArray("resolvedDependencies").forEach(jar -> jars.add(jar.getAsString()));
            String main = built.get("mainClass").getAsString();
            addOptions(interfaces, tool, main, jars);
            tools.put(
                    tool,
                    ToolRunner.command(
                            System.getProperty("java.home") + "/bin/java", "-cp", String.join(":", jars), main));
        }
        try (Fleet fleet = new Fleet(tools::get, folder.resolve("home"))) {
            fleet.startDaemons();
            fleet.observe(interfaces);
            recordStoredData(fleet, to);
        }
        try (Fleet fleet = new Fleet(tools::get, folder.resolve("features"));
                OptionalFeatures features = new OptionalFeatures(fleet)) {
            recordFeatures(features, interfaces, to);
        }
        try (Fleet fleet = new Fleet(tools::get, folder.resolve("stores"));
                OptionalFeatures features = new OptionalFeatures(fleet)) {
            features.observeCheck(interfaces);
            recordJobStore(features, to);
            recordBackupStore(features, to);
            recordStandby(features, to);
        }
        try (Fleet fleet = new Fleet(tools::get, folder.resolve("heartbeats"));
                OptionalFeatures features = new OptionalFeatures(fleet)) {
            recordHeartbeats(features, to);
        }
        try (Fleet fleet = new Fleet(tools::get, folder.resolve("lock"));
                OptionalFeatures features = new OptionalFeatures(fleet)) {
            features.startLockedRun();
            new StoreSample(to.resolve("lock-store")).record(features.s3, features.bucket, "cron/jobs/locked/lock");
        }
        try (Fleet fleet = new Fleet(tools::get, folder.resolve("starts"));
                OptionalFeatures features = new OptionalFeatures(fleet)) {
            recordReplacedStart(features, to);
        }
        recordReplacement(tools.get("lbmanager"), to);
        recordCordons(tools, interfaces, folder, to);
        recordDnsChanges(tools.get("lbmanager"), to);
        recordImport(tools.get("lbmanager"), to);
        recordDepartureMarks(tools.get("elb-presence"), Files.createDirectory(to.resolve("departure-marks")));
        Files.write(Interfaces.PREVIOUS, interfaces.lines());
        if (!Files.exists(Format.newest().sample())) {
            Files.move(to, Format.newest().sample());
        }
    }

    private static void recordDnsChanges(ToolRunner lbmanager, Path to) throws IOException {
        Moto moto = Moto.shared();
        String name = "/lbManager/route53/us-east-1/" + moto.zone("example.com") + "/www.example.com/single/";
        try (EtcdServer etcd = EtcdServer.start()) {
            for (String address : List.of("10.0.0.1", "10.0.0.2")) {
                etcd.put(name + address, "");
                succeeded(lbmanager
                        .aws(moto.url())
                        .args("--once", "--endpoints=" + etcd.url())
                        .run());
            }
            write(to.resolve("dns-keys.json"), etcd.all("/"));
        }
    }

    /** Records a target group in which i-1 is existing, and i-2 waits for its unhealthy successor i-3. */
    private static void recordReplacement(ToolRunner lbmanager, Path to) throws IOException {
        String folder = "/lbManager/alb/us-east-1/api/multiple/";
        try (StrictAws aws = StrictAws.inRealTime().withoutLimits();
                EtcdServer server = EtcdServer.start();
                EtcdConnection etcd = server.connect()) {
            aws.targetGroup("api")
                    .healthyAfter(Duration.ZERO)
                    .with("i-1", "i-2")
                    .failHealthChecks("i-3");
            ToolRunner once =
                    lbmanager.aws(aws.url()).args("--once", "--switch-timeout=1s", "--endpoints=" + server.url());
            server.put(folder + "i-2", "");
            succeeded(once.run());
            etcd.transaction().delete(folder + "i-2").put(folder + "i-3", "").commit();
            assertThat(once.run().exit()).isEqualTo(75);
            write(to.resolve("replacement-keys.json"), server.all("/"));
        }
    }

    private static void recordImport(ToolRunner lbmanager, Path to) throws Exception {
        try (EtcdServer etcd = EtcdServer.start("--enable-v2")) {
            StoredBalancerRecordsTest.setInV2(etcd, StoredBalancerRecordsTest.IMPORTED);
            succeeded(lbmanager.args("import-v2", "--endpoints=" + etcd.url()).run());
            write(to.resolve("import-keys.json"), etcd.all("/"));
        }
    }

    private static void recordDepartureMarks(ToolRunner elbPresence, Path state) {
        try (StrictAws aws = StrictAws.inRealTime().withoutLimits()) {
            aws.targetGroup("web").healthyAfter(Duration.ZERO);
            succeeded(elbPresence
                    .aws(aws.url())
                    .env("STATE_DIRECTORY", state.toString())
                    .args("--target-group=web", "--instance-id=i-1")
                    .start()
                    .says(": ready")
                    .signal("TERM"));
        }
    }

    private static void recordHeartbeats(OptionalFeatures features, Path to) throws IOException {
        Files.writeString(
                to.resolve("heartbeat-history.json"),
                features.startOverlappingRuns(features.fleet.tool("clustercron")));
        write(to.resolve("heartbeat-keys.json"), features.fleet.etcd.all("/clustercron/"));
        Files.writeString(
                to.resolve("heartbeat-store-history.json"), features.startOverlappingRuns(features.withS3Store()));
        new StoreSample(to.resolve("heartbeat-store")).record(features.s3, features.bucket, "cron/");
    }

    private static void recordCordons(Map<String, ToolRunner> tools, Interfaces interfaces, Path folder, Path to)
            throws IOException {
        try (CordonSample sample = new CordonSample();
                EtcdServer etcd = EtcdServer.start()) {
            write(
                    to.resolve("cordon-tags.json"),
                    sample.record(tools.get("rollcall"), PreviousRelease.tool("Shell"), folder));
            String status = sample.status(tools.get("rollcall"));
            Files.writeString(to.resolve("cordon-status.json"), status);
            interfaces.addJson("rollcall status --json", status);

            CordonSample.Case out = CordonSample.Case.LASTING;
            for (String id : List.of(out.instance(), out.peer())) {
                etcd.put("/lbManager/alb/us-east-1/" + out.group() + "/multiple/" + id, "");
            }
            succeeded(sample.once(tools.get("lbmanager"), etcd).run());
            write(to.resolve("cordoned-keys.json"), etcd.all("/"));

            Path state = Files.createDirectory(to.resolve("cordon-state"));
            try (ToolRun _ = sample.presence(tools.get("elb-presence"), state).start()) {
                await().until(() -> Files.exists(state.resolve(".cordons")));
            }
        }
    }

    private static void recordJobStore(OptionalFeatures features, Path to) throws IOException {
        succeeded(features.jobInS3("nightly", "echo all done"));
        assertThat(features.jobInS3("broken", "echo no disk; exit 3").exit()).isEqualTo(3);
        succeeded(features.withS3Store()
                .args("--instance-id=" + features.fleet.instance, "--job=manual", "--now", "elb", "web", "true")
                .run());
        succeeded(features.inS3("pause", "--new", "paused"));
        new StoreSample(to.resolve("job-store")).record(features.s3, features.bucket, "cron/");
        Files.writeString(
                to.resolve("job-store-jobs.json"),
                features.inS3("jobs", "--json").out());
        Files.writeString(
                to.resolve("job-store-history.json"), succeeded(features.inS3("history", "--json", "nightly")));
    }

    /** Records a store in which an operator went back to the older of two backups. The restored cluster has a policy. */
    private static void recordBackupStore(OptionalFeatures features, Path to) throws IOException {
        EtcdLab lab = features.newGroup();
        features.startCluster(lab);
        lab.write(OptionalFeatures.DATA);
        String older = succeeded(features.clusterTool(lab).args("--backup").run());
        lab.write("/data/abandoned");
        succeeded(features.clusterTool(lab).args("--backup").run());
        lab.nodes().forEach(lab::retire);
        lab.scale(1);
        features.startCluster(lab, "--restore", older.strip());
        lab.write("/data/after-the-restore");
        succeeded(features.clusterTool(lab).args("--backup", "--keep-last=30").run());
        new StoreSample(to.resolve("backup-store")).record(features.s3, features.bucket, "etcd/");
    }

    private static void recordStandby(OptionalFeatures features, Path to) throws IOException {
        try (MetadataServer metadata =
                MetadataServer.of(OptionalFeatures.INSTANCE, "10.0.0.7").targetState("Standby")) {
            features.followScaling(metadata);
            Path file = features.fleet.stateFolder().resolve("target-lifecycle-state");
            await().until(() -> Files.exists(file));
            Files.copy(file, to.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
        }
    }

    /** A container has the traffic in class {@code single}, and then loses it to another instance. */
    private static void recordReplacedStart(OptionalFeatures features, Path to) throws IOException {
        String folder = "/lbManager/elb/us-east-1/shop/single/";
        EtcdServer server = features.fleet.etcd;
        features.runContainer(features.fleet.container, "elb/us-east-1/shop/single");
        features.startEtcdPresence(features.fleet.container);
        String own = await().until(() -> server.all(folder).keySet(), keys -> !keys.isEmpty())
                .iterator()
                .next();
        try (EtcdConnection etcd = server.connect()) {
            etcd.transaction().put(folder + "i-2", "").delete(own).commit();
        }
        Map<String, String> keys = new TreeMap<>(await().until(
                        () -> server.all("/rollcall/etcd-presence/"),
                        records -> records.toString().contains("\"replaced\":[\"" + own)));
        keys.putAll(server.all(folder));
        write(to.resolve("start-keys.json"), keys);
    }

    private static void recordFeatures(OptionalFeatures features, Interfaces interfaces, Path to) throws Exception {
        features.announce(Format.newest().container());
        write(to.resolve("container-keys.json"), features.fleet.etcd.all("/"));

        features.runJobs();
        write(to.resolve("job-keys.json"), features.fleet.etcd.all("/clustercron/"));
        Files.writeString(
                to.resolve("jobs.json"), features.clustercron("jobs", "--json").out());
        Files.writeString(
                to.resolve("history.json"),
                features.clustercron("history", "--json", "nightly").out());

        EtcdLab lab = features.backUpAndWatch();
        features.observeLists(lab, interfaces);
        await().until(() -> {
            features.observeWatch(interfaces);
            return interfaces
                    .lines()
                    .containsAll(List.of(
                            "etcd-aws-cluster route /readyz",
                            "etcd-aws-cluster metric rollcall_etcd_backup_size_bytes",
                            "etcd-aws-cluster metric rollcall_etcd_database_size_bytes"));
        });
        String key = features.s3.listObjectsV2(request -> request.bucket(features.bucket)).contents().stream()
                .map(S3Object::key)
                .filter(name -> name.endsWith(".db"))
                .findFirst()
                .orElseThrow();
        var backup = features.s3.getObjectAsBytes(
                request -> request.bucket(features.bucket).key(key));
        Files.write(to.resolve("backup.db"), backup.asByteArray());
        write(
                to.resolve("backup.json"),
                Map.of("key", key, "metadata", new TreeMap<>(backup.response().metadata())));
    }

    private static void write(Path file, Map<String, ?> entries) throws IOException {
        Gson gson = new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().create();
        Files.writeString(file, gson.toJson(new TreeMap<>(entries)) + "\n");
    }

    private static void recordStoredData(Fleet fleet, Path to) throws Exception {
        assertThat(fleet.clustercron("-c").out()).isEqualTo("ran\n");
        assertThat(fleet.clustercron(Fleet.SLOT).out()).isEqualTo("ran\n");
        Path revision = fleet.stateFolder().resolve("etcd-revision");
        await().until(() -> Files.exists(revision));
        Files.copy(revision, to.resolve("etcd-revision"), StandardCopyOption.REPLACE_EXISTING);
        Files.copy(fleet.cacheFile(), to.resolve("clustercron_cache.json"), StandardCopyOption.REPLACE_EXISTING);
        write(to.resolve("etcd-keys.json"), fleet.etcd.all("/"));
    }

    private static String jbang(Path checkout, String... args) {
        Run run = ToolRunner.command(checkout.resolve("jbang").toString())
                .env("JBANG_REPO", Servers.repository().toString())
                .args(args)
                .start();
        assertThat(run.exit(ToolRunner.LONG_PATIENCE)).as("%s", run).isZero();
        return run.out();
    }

    /** Loads the release's script with its own library, and with this JVM's picocli, which reads its options. */
    private static void addOptions(Interfaces interfaces, String tool, String main, List<String> jars)
            throws Exception {
        ClassLoader picocliOnly = new ClassLoader(ClassLoader.getPlatformClassLoader()) {
            @Override
            protected Class<?> findClass(String name) throws ClassNotFoundException {
                return name.startsWith("picocli.") ? Class.forName(name) : super.findClass(name);
            }
        };
        List<URL> urls = new ArrayList<>();
        for (String jar : jars) {
            urls.add(Path.of(jar).toUri().toURL());
        }
        try (URLClassLoader loader = new URLClassLoader(urls.toArray(URL[]::new), picocliOnly)) {
            Constructor<?> constructor = loader.loadClass(main).getDeclaredConstructor();
            constructor.setAccessible(true);
            interfaces.addCommand(tool, new CommandLine(constructor.newInstance()).getCommandSpec());
            String subcommand =
                    Map.of("clustercron", "jobs", "etcd-presence", "deploy").get(tool);
            if (subcommand != null) {
                // These tools have their subcommands only if the command line names one.
                Object control = loader.loadClass("io.github.rollcall.tool.Tool")
                        .getMethod("commandFor", String[].class)
                        .invoke(constructor.newInstance(), (Object) new String[] {subcommand});
                interfaces.addCommand(tool, new CommandLine(control).getCommandSpec());
            }
        }
    }
}
