package io.github.rollcall.containers.compose;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.containers.ComposeProject;
import io.github.rollcall.harness.DockerServer;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the preview of {@code deploy --check} with real replicas. {@code EtcdPresenceDeployTest} also does so for its own files. */
@Order(3)
@Tag("compose")
class ComposePreviewTest {
    private static final String IMAGE = "registry.example.com/team/app:1";

    @TempDir
    private Path folder;

    private DockerServer docker;
    private ComposeProject shop;
    private final Map<String, String> variables = new HashMap<>();

    @BeforeEach
    void start() throws IOException {
        ComposeProject.mustBeThere();
        docker = DockerServer.start();
        ComposeProject.buildImage(docker, folder, "first");
        docker.importImage(
                Files.createDirectory(folder.resolve("app")),
                IMAGE,
                "CMD sleep 600",
                "LABEL rollcall.81.announce=alb/us-east-1/image/multiple rollcall.service=image",
                "EXPOSE 81 53/udp",
                "VOLUME /data /cache /kept",
                "HEALTHCHECK CMD true");
        shop = new ComposeProject(docker, "shop", folder);
        variables.putAll(shop.variables());
    }

    @AfterEach
    void stop() {
        if (docker != null) {
            docker.close();
        }
    }

    private void assertPreviewed(String yaml) throws IOException {
        shop.overrideFile(yaml);
        assertThat(PreviewComparison.assertEqual(variables, List.of(), List.of(), Optional.empty()))
                .as(yaml)
                .isTrue();
    }

    private void assertServicePreviewed(String settings) throws IOException {
        assertPreviewed("services: {api: {image: '" + IMAGE + "', " + settings + "}}");
    }

    @Test
    @Tag("servers")
    void theSubpathOfAVolumeIsPreviewed() throws IOException {
        assumeTrue(Servers.areNewest(), "a subpath needs Docker 26 or later");

        assertPreviewed("""
                services: {api: {volumes: [{type: volume, source: data, target: /data/, volume: {subpath: v2}}]}}
                volumes: {data: {}}
                """);
    }

    @Test
    @Tag("compose-faults")
    void theSettingsOfTheImageAndOfTheServiceAreMerged() throws IOException {
        Files.writeString(Files.createDirectory(folder.resolve("a$b")).resolve("key"), "");
        assertPreviewed("""
                services:
                  api:
                    image: %1$s
                    labels: {rollcall.service: 'a$$b$$$$c'}
                    ports: ['21100:81', '127.0.0.1::82', '21153:53/udp']
                    expose: [83, 84/udp]
                    healthcheck: !override {interval: 1s}
                    networks: [default, second]
                    tmpfs: ['/cache:size=1m']
                    volumes: ['named:/data/', /anonymous, '%2$s/a$$b/:/bound:ro', {type: tmpfs, target: /scratch}]
                    secrets: [key, {source: key, target: renamed}]
                    configs: [site, {source: site, target: /etc/site}]
                networks: {second: {name: lan}}
                volumes: {named: {}}
                secrets: {key: {file: '%2$s/a$$b/key'}}
                configs: {site: {file: '%2$s/a$$b/key'}}
                """.formatted(IMAGE, folder));
    }

    @Test
    @Tag(Tier.LONG)
    void healthChecksAndPorts() throws IOException {
        assertServicePreviewed("healthcheck: {disable: true}");
        assertServicePreviewed("healthcheck: {test: [NONE]}");
        assertServicePreviewed("healthcheck: !reset null, labels: {rollcall.81.announce: ''}");
        assertServicePreviewed(
                "ports: !override ['21100-21101:80-81', '[::1]:21102:82', {target: 83, published: 21103}]");
        assertServicePreviewed("expose: ['8000-8002']");
    }

    @Test
    @Tag(Tier.LONG)
    void networks() throws IOException {
        for (String mode : List.of("host", "none", "bridge")) {
            assertServicePreviewed("ports: !reset [], network_mode: " + mode);
        }
        assertPreviewed(
                "services: {api: {ports: !reset [], network_mode: 'service:other'}, other: {image: 'nginx:stable-alpine'}}");
        docker.docker("network", "create", "lan");
        assertPreviewed(
                "services: {api: {ports: !reset [], expose: [80], networks: [lan]}}\nnetworks: {lan: {external: true}}");
    }

    @Test
    @Tag(Tier.LONG)
    void aServiceWithOnlyABuildHasTheImageOfItsProject() throws IOException {
        String yaml = "services: {api: {image: !reset null, build: ., profiles: [web]}}";
        docker.docker("tag", IMAGE, "twin-api");
        docker.docker("tag", "nginx:stable-alpine", "twin_api");

        assertPreviewed(yaml);
        variables.put("COMPOSE_COMPATIBILITY", "true");
        assertPreviewed(yaml);
    }

    @Test
    @Tag(Tier.LONG)
    void theFilesAndTheProjectFolder() throws IOException {
        Path site = Files.createDirectories(folder.resolve("site/deploy")).getParent();
        Files.writeString(site.resolve(".env"), "SOURCE=./default\n");
        Files.writeString(site.resolve("live.env"), "SOURCE=./live\n");
        Files.writeString(site.resolve("base.yaml"), "services: {base: {image: '" + IMAGE + "'}}");
        Files.writeString(site.resolve("deploy/compose.yaml"), """
                include: [%1$s/base.yaml]
                services: {api: {extends: {file: %1$s/base.yaml, service: base}, volumes: ['${SOURCE:-.}:/uploads']}}
                """.formatted(site));
        List<String> files = List.of(site + "/deploy/../deploy/compose.yaml");

        for (Optional<String> directory : List.of(Optional.<String>empty(), Optional.of(site + "/"))) {
            for (List<String> envFiles : List.of(List.<String>of(), List.of(site + "/live.env"))) {
                assertThat(PreviewComparison.assertEqual(variables, files, envFiles, directory))
                        .isTrue();
            }
        }
    }

    @Test
    @Tag(Tier.LONG)
    void aFileOfLabels() throws IOException {
        assumeFalse(ComposeProject.isOfDebian13(), "this Compose has no label_file");
        Path labels = Files.writeString(folder.resolve("labels"), "rollcall.service=file\n");

        assertServicePreviewed("label_file: '" + labels + "'");
    }
}
