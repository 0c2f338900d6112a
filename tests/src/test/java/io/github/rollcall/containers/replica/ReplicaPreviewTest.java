package io.github.rollcall.containers.replica;

import static io.github.rollcall.containers.replica.InspectedReplica.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.containers.compose.ProjectOptions;
import io.github.rollcall.containers.discovery.Announcement;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the preview without Docker. {@code ComposePreviewTest} compares it with real replicas. */
class ReplicaPreviewTest {
    private static final String IMAGE = """
            {'Config': {'Labels': {'rollcall.80.announce': 'alb/us-east-1/image/multiple'}, 'ExposedPorts': {'80/tcp': {}},
             'Volumes': {'/data': {}, '/cache': {}}, 'Healthcheck': {'Test': ['CMD', 'true']}}}
            """;

    private static Replica preview(String settings) {
        return preview(settings, "5.5.1");
    }

    private static Replica preview(String settings, String version) {
        return InspectedReplica.read(
                ReplicaPreview.of(json(model(settings)), "api", json(IMAGE), Map.of("version", version)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'networks': {'default': null}                                          | image |
            'ports': [{'target': 80, 'published': '21200-21299'}]                  | image |
            'ports': [{'target': 80, 'published': '21100'}]                        | image | 21100
            'ports': [{'target': 80, 'host_ip': '127.0.0.1'}]                      |       |
            'ports': [{'target': 80, 'protocol': 'udp'}]                           |       |
            'ports': [{'target': 80}], 'labels': {'rollcall.80.announce': ''}      |       |
            'ports': [{'target': 81}], 'labels': {'rollcall.81.announce': 'OWN'}   | own   |
            'network_mode': 'host', 'expose': ['81', '90-91/udp']                  |       | 80 81 90 91
            """)
    void targetsAndFixedPorts(String settings, String target, String ports) {
        Replica replica = preview(settings.replace("OWN", "alb/us-east-1/own/multiple"));

        assertThat(replica.members().stream().map(Announcement::balancerName))
                .isEqualTo(target == null ? List.of() : List.of("alb/us-east-1/" + target));
        assertThat(replica.fixedPorts().stream().sorted().map(String::valueOf))
                .isEqualTo(ports == null ? List.of() : List.of(ports.split(" ", -1)));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {"'interval': '1s' | true", "'disable': true | false", "'test': ['NONE'] | false"})
    void theServiceCanDisableTheHealthCheckOfItsImage(String settings, boolean hasHealthCheck) {
        assertThat(preview("'healthcheck': {" + settings + "}").hasHealthCheck())
                .isEqualTo(hasHealthCheck);
    }

    @ParameterizedTest
    @CsvSource({"default, bridge", "bridge, bridge", "host, host"})
    void aNetworkModeNamesItsNetwork(String mode, String network) {
        assertThat(ServiceDefinition.networks(json("{}"), json("{'network_mode': '" + mode + "'}")))
                .containsOnlyKeys(network);
    }

    @Test
    void composeGetsEveryOptionOfTheProject() {
        ProjectOptions options = new ProjectOptions(
                List.of("b.yaml", "a.yaml"), List.of("live.env"), Optional.of("shop"), Optional.of("/srv"));

        assertThat(options.words())
                .containsExactly(
                        "--file=b.yaml",
                        "--file=a.yaml",
                        "--env-file=live.env",
                        "--project-name=shop",
                        "--project-directory=/srv");
    }

    @Test
    void anOldComposeExposesNoRange() {
        assertThat(preview("'network_mode': 'host', 'expose': ['90-91']", "2.40.3")
                        .fixedPorts())
                .containsExactly(80);
    }

    @Test
    void aMountNamesTheFolderOfItsVolume() {
        Replica replica = preview("""
                'tmpfs': ['/cache'], 'volumes': [{'type': 'volume', 'source': 'data', 'target': '/data/', 'volume': {'subpath': 'v2'}}]
                """);

        assertThat(replica.mounts())
                .map(Mount::describeSource)
                .containsExactly("the folder v2 of the volume shop_data");
    }

    @Test
    void theMountsOfTheServiceReplaceTheVolumesOfItsImage() {
        Replica replica = preview("""
                'tmpfs': ['/cache:size=1m'], 'secrets': [{'source': 'key'}, {'source': 'token'}],
                'configs': [{'source': 'site', 'target': '/etc/site'}],
                'volumes': [{'type': 'volume', 'source': 'data', 'target': '/data/'}, {'type': 'bind', 'source': '//a/./', 'target': '/b'}]
                """);

        assertThat(replica.mounts())
                .containsExactly(
                        new Mount("/b", Mount.Kind.BIND, "/a", true),
                        new Mount("/data", Mount.Kind.VOLUME, "shop_data", true),
                        new Mount("/etc/site", Mount.Kind.BIND, "/site.conf", false),
                        new Mount("/run/secrets/key", Mount.Kind.BIND, "/key", false));
        assertThat(replica.origin().composeVersion()).isEqualTo("5.5.1");
        assertThat(preview("").mounts())
                .allMatch(Mount::isAnonymous)
                .map(Mount::path)
                .containsExactly("/cache", "/data");
        assertThat(preview("'volumes_from': ['other']").mounts()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                     | ''           | '' |    | /a   | ''
            d/c.yaml | e.yaml       | '' |    | /a/d | /a/d/c.yaml
            d/c.yaml | ''           | '' | .. | /    | /a/d/c.yaml
                     | /b/c.yaml:d  | '' |    | /b   | /b/c.yaml,/a/d
                     | c:1.yaml+d   | +  |    | /a   | /a/c:1.yaml,/a/d
            """)
    void theFilesAndTheFolder(
            String file, String variable, String separator, String directory, String folder, String files) {
        ProjectOptions options = new ProjectOptions(
                Optional.ofNullable(file).stream().toList(),
                List.of("live.env"),
                Optional.empty(),
                Optional.ofNullable(directory));

        assertThat(options.labels(Map.of("COMPOSE_FILE", variable, "COMPOSE_PATH_SEPARATOR", separator), Path.of("/a")))
                .containsEntry("project.working_dir", folder)
                .containsEntry("project.config_files", files)
                .containsEntry("project.environment_file", "/a/live.env");
    }

    private static String model(String settings) {
        return """
                {'name': 'shop', 'services': {'api': {%s}}, 'networks': {'default': {'name': 'lan'}},
                 'volumes': {'data': {'name': 'shop_data'}}, 'secrets': {'key': {'file': '/key'}, 'token': {'environment': 'A'}},
                 'configs': {'site': {'file': '/site.conf'}}}
                """.formatted(settings);
    }
}
