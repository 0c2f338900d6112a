package io.github.rollcall.containers.deploy;

import io.github.rollcall.containers.replica.InspectedReplica;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which changes of mounts and of the project's folder are refused. A volume such as #a is anonymous. */
class MountRulesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            volume:#a:/data       | volume:#b:/data       | false | refusal: empty anonymous volume at /data
            volume:#a:/data       | volume:#b:/data       | true  | refusal: empty anonymous volume at /data
            volume:db:/data       | volume:#b:/data       | true  | refusal: its data is in the volume db
            bind:/srv:/data       | volume:#b:/data       | true  | refusal: its data is in /srv
            volume:#a:/data       | volume:#a:/data       | true  |
                                  | volume:#b:/data       | false |
            volume:#a:/data       | tmpfs::/data          | false |
            volume:#a:/data       | bind:/srv:/data       | false |
            volume:#a:/data       | volume:db:/data       | false | warning: copy it into the volume db
            volume:db:/data       | volume:db:/data       | false | refusal: two replicas will share the writable mount at /data
            volume:db:/data       | volume:db:/moved      | false | refusal: share the writable mount at /moved
            bind:/srv:/data       | bind:/srv:/data       | false | refusal: two replicas will share
            bind:/1/link:/data    | bind:/2/link:/data    | false | refusal: two replicas will share
            volume:db:/data       | volume:db:/data       | true  |
            bind:/srv:/data       | bind:/srv:/data:ro    | false |
            bind:/srv:/data:ro    | bind:/srv:/data       | false |
            bind:/srv:/data       | bind:/mnt:/other      | false |
            volume:db/a:/data     | volume:db/b:/data     | false | warning: stays in the folder a of the volume db
            volume:db:/data       | volume:db/b:/data     | true  | warning: copy it into the folder b of the volume db
            volume:db/a:/data     | volume:db/./a/:/data  | true  |
            volume:db/a:/data     | volume:db/a:/data     | false | refusal: two replicas will share
            volume:db/a:/data     | volume:db/a/b:/other  | false | refusal: two replicas will share
            volume:db/a:/data     | volume:db/ab:/other   | false |
            tmpfs::/data          | tmpfs::/data          | false |
            """)
    void mounts(String old, String next, boolean hasReplicaCount, String expected) {
        assertVerdict(
                new InspectedReplica().mount(old), new InspectedReplica().mount(next), hasReplicaCount, null, expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /a /a/d/c.yaml | /a/d /a/d/c.yaml |                     | refusal: folder /a, and the new replicas would have /a/d
            /a /b/c.yaml   | /b /b/c.yaml     |                     | refusal: --project-directory
            /a/b /a/c.yaml | /c/d /c/d/c.yaml |                     | refusal: --project-directory
            /a /a/d/c.yaml | /b /b/d/c.yaml   | --project-directory |
            /a /a/d/c.yaml | /a /a/c.yaml     |                     |
            /a /a/c.yaml   | /b /b/c.yaml     |                     |
            /a/d d/c.yaml  | /b/d /b/d/c.yaml |                     |
            """)
    void projectFolders(String old, String next, String options, String expected) {
        assertVerdict(
                new InspectedReplica().project(old), new InspectedReplica().project(next), false, options, expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            bind:/a/d:/data    | bind:/b/d:/data    |                     | refusal: Then give --project-directory /b
            bind:/a/d:/data    | bind:/b/d:/data    | --project-directory |
            bind:/a/d:/data:ro | bind:/b/d:/data:ro |                     |
            bind:/srv:/data    | bind:/srv:/data    |                     |
            """)
    void aReleaseInAnotherFolder(String old, String next, String options, String expected) {
        assertVerdict(
                new InspectedReplica().project("/a /a/c.yaml").mount(old),
                new InspectedReplica().project("/b /b/c.yaml").mount(next),
                true,
                options,
                expected);
    }

    /** The old replica has no process on this host, so none of its mounts is found. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            7 | current/data:/data       |     |                     | refusal: mount at /data now leads to
            7 | current/missing/db:/data |     |                     | refusal: r2/missing/db, which was not found
            7 | current:/app             |     |                     | refusal: current lead to the service's data
            7 | r2/link:/data            |     |                     | refusal: r2/data, which was not found
            7 | current/data:/data       |     | --project-directory | refusal: now leads to
            7 | current/data:/data       | :ro |                     |
            7 | current/data:/data:ro    |     |                     |
            7 | current/device:/data     |     |                     |
            7 | r2/data:/data            |     |                     |
            0 | current/data:/data       |     |                     |
            """)
    void aSourceBehindALink(
            long process, String bind, String newMode, String options, String expected, @TempDir Path top)
            throws IOException {
        Files.createSymbolicLink(top.resolve("current"), Path.of("r2"));
        Files.createDirectories(top.resolve("r2/data"));
        Files.createSymbolicLink(top.resolve("r2/link"), Path.of("data"));
        Files.createSymbolicLink(top.resolve("r2/device"), Path.of("/dev/null"));
        String mount = "bind:" + top.toRealPath() + "/" + bind;

        assertVerdict(
                new InspectedReplica().mount(mount).process(process),
                new InspectedReplica().mount(newMode == null ? mount : mount + newMode),
                true,
                options,
                expected);
    }

    private static void assertVerdict(
            InspectedReplica old, InspectedReplica next, boolean hasReplicaCount, String options, String expected) {
        MountRules rules = new MountRules(
                List.of(old.read()), next.created().read(), hasReplicaCount, SampleReplicas.request(options));
        TakeoverTest.assertVerdict(rules.objections().toList(), expected);
    }
}
