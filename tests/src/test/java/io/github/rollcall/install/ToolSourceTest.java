package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.harness.Programs;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is reported of a checkout, or of JBang, that is not as it should be. */
class ToolSourceTest {
    @TempDir
    private Path folder;

    private static void assertFails(int exit, String reason, ThrowingCallable code) {
        assertThatThrownBy(code)
                .isInstanceOfSatisfying(
                        RollcallException.class, e -> assertThat(e.exit()).isEqualTo(exit))
                .hasMessageContaining(reason);
    }

    @Test
    void aCatalogWithoutJbangNamesTheWayOut() {
        ToolSource catalog = new ToolSource("no-such-jbang", "@https://tools.example.org/jbang-catalog.json", null);

        assertFails(
                69,
                "cannot build one (a catalog needs JBang on the PATH; a checkout does not): Cannot run program",
                () -> catalog.build("one"));
    }

    @Test
    void aCatalogThatCannotBeReadNamesTheCause() {
        assertFails(64, "jbang-catalog.json: no such file or directory", ToolSource.of(folder.toString())::catalog);
    }

    @Test
    void whatIsMalformedIs65() throws IOException {
        Programs.write(folder.resolve("jbang"), "#!/bin/sh\necho Update available\n");
        ToolSource checkout = ToolSource.of(folder.toString());
        assertFails(65, "unexpected output from JBang for one: 'Update available'", () -> checkout.build("one"));

        for (String catalog : List.of("", "[]", "{\"aliases\": <<<<<<< HEAD")) {
            Files.writeString(folder.resolve("jbang-catalog.json"), catalog);
            assertFails(65, "jbang-catalog.json is malformed: ", () -> checkout.requireTools(List.of("one")));
        }
    }
}
