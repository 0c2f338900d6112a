package io.github.rollcall.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.harness.DockerServer;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The table of servers that the tests run on, between {@code <!-- servers -->} and {@code <!-- end -->}, has versions that these
 * servers gave: {@code tests/run -Dtest=ServerVersionsTest -Drollcall.docs=write} writes the column of what is run by default, and
 * with {@code -Drollcall.servers=newest} the other one.
 */
@Tag("servers")
class ServerVersionsTest {
    private static final Path PAGE = ToolRunner.root().resolve("docs/operating-reference.md");
    private static final String BEGIN = "<!-- servers -->\n";

    /** After the empty first cell of a line and the server's name. */
    private static final int COLUMN = Servers.areNewest() ? 3 : 2;

    @Test
    void theTableHasWhatTheServersSaidOrOlder() throws IOException {
        Map<String, String> seen = seen();
        if (GeneratedText.isToBeWritten()) {
            String page = Files.readString(PAGE);
            String written =
                    rows(page).stream().map(row -> rewritten(row, seen)).collect(Collectors.joining("\n", "", "\n"));
            Files.writeString(PAGE, page.replace(table(page), written));
        }
        Map<String, String> claimed = new LinkedHashMap<>();
        rows(Files.readString(PAGE)).stream()
                .map(ServerVersionsTest::cells)
                .filter(row -> seen.containsKey(row.get(1)))
                .forEach(row -> claimed.put(row.get(1), row.get(COLUMN)));

        assertThat(claimed).containsOnlyKeys(seen.keySet());
        // Newer ones come to the archive, and are no failure.
        assertThat(claimed)
                .allSatisfy((server, version) -> assertThat(number(version))
                        .as("%s %s in the table, %s seen", server, version, seen.get(server))
                        .isLessThanOrEqualTo(number(seen.get(server))));
    }

    private static Map<String, String> seen() {
        Map<String, String> seen = new LinkedHashMap<>();
        try (EtcdServer etcd = EtcdServer.start();
                EtcdConnection connection = etcd.connect()) {
            seen.put("etcd", connection.cluster().status().version());
        }
        if (DockerServer.whyNot() == null) {
            seen.put("Docker", version(DockerServer.shared()));
        }
        if (Servers.areNewest()) {
            try (DockerServer podman = DockerServer.startPodman()) {
                seen.put("Podman", version(podman));
            }
        }
        return seen;
    }

    private static String version(DockerServer docker) {
        return docker.docker("version", "--format", "{{.Server.Version}}")
                .strip()
                .replaceFirst("[+~-].*", "");
    }

    private static String table(String page) {
        int begin = page.indexOf(BEGIN) + BEGIN.length();
        return page.substring(begin, page.indexOf("<!-- end -->", begin));
    }

    private static List<String> rows(String page) {
        return table(page).lines().toList();
    }

    private static List<String> cells(String row) {
        return Stream.of(row.split("\\|", -1)).map(String::strip).toList();
    }

    private static String rewritten(String row, Map<String, String> seen) {
        List<String> cells = new ArrayList<>(cells(row));
        if (seen.containsKey(cells.get(1))) {
            cells.set(COLUMN, seen.get(cells.get(1)));
        }
        return cells.subList(1, cells.size() - 1).stream().collect(Collectors.joining(" | ", "| ", " |"));
    }

    /** To compare versions by; of three parts at most. */
    private static long number(String version) {
        long number = 0;
        String[] parts = version.split("\\.");
        for (int i = 0; i < 3; i++) {
            number = number * 100_000 + (i < parts.length ? Long.parseLong(parts[i]) : 0);
        }
        return number;
    }
}
