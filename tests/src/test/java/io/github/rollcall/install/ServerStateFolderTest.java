package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the command of {@code server-with-presence.service} with a drop-in that gives the server a state folder. */
class ServerStateFolderTest {
    private static final String UNIT = "server-with-presence.service";

    private final Moto moto = Moto.shared();

    @TempDir
    private Path varLib;

    /** systemd sorts the folders, so {@code app} comes before the unit's own folder and {@code shop} after it. */
    @ParameterizedTest
    @CsvSource({"shop, shop", "app shop, app:shop", "'', server-with-presence"})
    void theServerGetsTheFoldersOfItsDropIn(String dropIn, String expected) throws IOException {
        assertThat(serversFolders(ToolRunner.withoutJbang("ElbPresence"), UnitFile.shipped(UNIT), dropIn))
                .isEqualTo(expected);
    }

    private String serversFolders(ToolRunner elbPresence, UnitFile unit, String dropIn) throws IOException {
        TreeSet<String> names = new TreeSet<>(unit.words("StateDirectory"));
        names.addAll(dropIn.isEmpty() ? List.of() : List.of(dropIn.split(" ", -1)));
        List<String> folders = new ArrayList<>();
        for (String name : names) {
            folders.add(Files.createDirectories(varLib.resolve(name)).toString());
        }
        Map<String, String> settings = Map.of(
                "ELB_NAME", moto.classic(),
                "SERVER", "sh -c 'printenv STATE_DIRECTORY; exit 3'",
                "STATE_DIRECTORY", String.join(":", folders));
        ToolRunner start =
                elbPresence.args(unit.toolCommand(settings).stream().skip(1).toArray(String[]::new));
        for (Map.Entry<String, String> variable : unit.environment(settings).entrySet()) {
            start = start.env(variable.getKey(), variable.getValue().replace("%S", varLib.toString()));
        }
        try (MetadataServer metadata = MetadataServer.of(moto.instance().instanceId(), "10.0.0.7")) {
            Run run = start.aws(moto.url()).on(metadata).run();
            assertThat(run.exit()).as("%s", run).isEqualTo(3);
            return run.out().strip().replace(varLib + "/", "");
        }
    }
}
