package io.github.rollcall.clustercron.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.github.rollcall.clustercron.history.RunIdentity;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the log names the run that holds a slot or a lock. */
class HolderTest {
    @Test
    void theClaimOfEveryFormatShowsItsInstanceAndStart() throws IOException {
        List<Path> formats;
        try (Stream<Path> folders = Files.list(ToolRunner.root().resolve("tests/src/test/resources/formats"))) {
            formats = folders.filter(folder -> Files.exists(folder.resolve("etcd-keys.json")))
                    .toList();
        }
        assertThat(formats).isNotEmpty();
        for (Path format : formats) {
            List<String> claims = JsonParser.parseString(Files.readString(format.resolve("etcd-keys.json")))
                    .getAsJsonObject()
                    .entrySet()
                    .stream()
                    .filter(key -> key.getKey().matches("/clustercron/[^.].*"))
                    .map(key -> key.getValue().getAsString())
                    .toList();
            assertThat(claims)
                    .as("%s", format)
                    .isNotEmpty()
                    .allSatisfy(
                            claim -> assertThat(List.of(Holder.details(claim)).toString())
                                    .matches("\\[by, i-\\w+, started, 20[-\\d]+T[:.\\d]+Z]"));
        }
    }

    @Test
    void aLockShowsItsInstanceAndProcess() {
        assertThat(Holder.details(new RunIdentity("report", "1f", "i-1", 42).toJson(), "job", "report"))
                .containsExactly("job", "report", "by", "i-1", "pid", "42");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "null", "taken by hand", "{}", "[1]", "{\"instance\":", "{\"instance\":{}}"})
    void anyOtherValueIsShownAsItIs(String stored) {
        assertThat(Holder.details(stored)).containsExactly("by", stored);
    }
}
