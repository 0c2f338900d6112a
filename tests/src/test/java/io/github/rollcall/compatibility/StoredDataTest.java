package io.github.rollcall.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonParser;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.harness.DockerServer;
import io.github.rollcall.harness.ToolRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Opens the keys and files of each format version, as recorded by {@link ReleaseRecorder}, with today's tools. */
class StoredDataTest {
    private static final String STATE = "/rollcall/lbmanager/lbManager/";

    @AutoClose
    private static final FleetServers.Pool SERVERS = new FleetServers.Pool();

    private Fleet fleet;

    @BeforeEach
    void takeServers(@TempDir Path home) throws IOException {
        fleet = new Fleet(SERVERS, home);
    }

    @AfterEach
    void returnServers() {
        fleet.close();
    }

    @ParameterizedTest
    @EnumSource
    void lbmanagerKnowsTheMembersThatTheReleaseAdded(Format format) throws IOException {
        keys(format, "/lbManager/").forEach(fleet.etcd::put);
        register("10.0.0.9");
        assertThat(once("--policy", "owned").exit()).isZero();
        assertThat(fleet.moto.targets("api")).containsExactlyInAnyOrder("10.0.0.1:80", "10.0.0.9:80");
        try (EtcdConnection etcd = fleet.etcd.connect()) {
            keys(format, "/lbManager/")
                    .keySet()
                    .forEach(key -> etcd.transaction().delete(key).commit());
            fleet.etcd
                    .all(STATE)
                    .keySet()
                    .forEach(key -> etcd.transaction().delete(key).commit());
        }
        keys(format, STATE + "managed/").forEach(fleet.etcd::put);

        ToolRun run = once("--policy", "owned");

        assertThat(fleet.moto.targets("api")).as("%s", run).containsExactly("10.0.0.9:80");
    }

    @ParameterizedTest
    @EnumSource
    void lbmanagerReadsTheClusterIdInEtcd(Format format) throws IOException {
        keys(format, "/").forEach(fleet.etcd::put);

        assertRemovalsAreSuspended(format);
    }

    @ParameterizedTest
    @EnumSource
    void lbmanagerReadsTheClusterIdInItsStateFolder(Format format) throws IOException {
        keys(format, "/lbManager/").forEach(fleet.etcd::put);
        Files.copy(format.sample().resolve("etcd-revision"), fleet.stateFolder().resolve("etcd-revision"));

        assertRemovalsAreSuspended(format);
    }

    /** The test's etcd is not the cluster that the release used, and lbmanager can know that only from stored data. */
    private void assertRemovalsAreSuspended(Format format) throws IOException {
        register("10.0.0.9");

        ToolRun run = once();

        assertThat(run.err()).contains(keys(format, STATE).get(STATE + "cluster"), "--accept-reset");
        assertThat(fleet.moto.targets("api")).containsExactlyInAnyOrder("10.0.0.1:80", "10.0.0.9:80");
    }

    @ParameterizedTest
    @EnumSource
    void clustercronRespectsASlotThatTheReleaseTook(Format format) throws IOException {
        Map<String, String> slots = keys(format, "/clustercron/");
        slots.forEach(fleet.etcd::put);

        ToolRun run = fleet.clustercron(Fleet.SLOT);

        assertThat(run.exit()).as("%s", run).isEqualTo(1);
        assertThat(run.out()).isEmpty();
        assertThat(run.err()).isEmpty();
        assertThat(fleet.etcd.all("/clustercron/")).isEqualTo(slots);
    }

    @ParameterizedTest
    @EnumSource
    void clustercronOpensTheCacheOfTheRelease(Format format) throws IOException {
        Files.copy(format.sample().resolve("clustercron_cache.json"), fleet.cacheFile());

        ToolRun run = fleet.clustercron("-c");

        assertThat(run.out()).as("%s", run).isEqualTo("ran\n");
        assertThat(run.err()).isEmpty();
        assertThat(fleet.cacheFile()).content().contains(fleet.instance);
    }

    @ParameterizedTest
    @EnumSource
    void etcdPresenceTakesOverTheKeysOfTheRelease(Format format) throws IOException {
        assumeTrue(DockerServer.whyNot() == null, DockerServer.whyNot());
        Map<String, String> stored = new TreeMap<>();
        keys(format, "/containers/")
                .forEach((key, value) -> stored.put(key.replaceFirst("app-\\d+", fleet.container), value));
        stored.forEach(fleet.etcd::put);

        fleet.startEtcdPresence();

        stored.replaceAll((key, value) -> key.endsWith("/port")
                ? DockerServer.shared()
                        .port(fleet.container, key.contains("53-udp") ? "53/udp" : "80")
                        .replace("127.0.0.1:", "")
                : value);
        assertThat(fleet.etcd.all("/containers/")).isEqualTo(stored);
    }

    private ToolRun once(String... options) {
        return fleet.tool("lbmanager").args("--once").args(options).run();
    }

    private void register(String address) {
        fleet.moto.elbv2.registerTargets(r -> r.targetGroupArn(fleet.moto.arn("api"))
                .targets(target -> target.id(address).port(80)));
    }

    private static Map<String, String> keys(Format format, String prefix) throws IOException {
        Map<String, String> keys = new TreeMap<>();
        JsonParser.parseString(Files.readString(format.sample().resolve("etcd-keys.json")))
                .getAsJsonObject()
                .asMap()
                .forEach((key, value) -> keys.put(key, value.getAsString()));
        keys.keySet().removeIf(key -> !key.startsWith(prefix));
        assertThat(keys).as("recorded keys below %s", prefix).isNotEmpty();
        return keys;
    }
}
