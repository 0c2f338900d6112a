package io.github.rollcall.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Tier;
import io.github.rollcall.install.BuiltJavadoc;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reads the Javadoc that the Maven profile {@code release} builds for {@code publish}. */
@Tag(Tier.SLOW)
class JavadocTest {
    @Test
    void theJavadocHasOnlyTheApiInTwoGroups() throws Exception {
        try (FileSystem jar = FileSystems.newFileSystem(BuiltJavadoc.jar());
                Stream<Path> files = Files.walk(jar.getPath("/io"))) {
            assertThat(files.map(Path::toString))
                    .filteredOn(name -> name.matches("[a-z0-9/]+[A-Z]\\w+\\.html"))
                    .map(name -> name.substring(1).replace(".html", "").replace('/', '.'))
                    .containsExactlyInAnyOrderElementsOf(LibraryApi.TYPES);
            assertThat(Files.readString(jar.getPath("/index.html")))
                    .contains("Rollcall.open()", "For scripts</button>", "For tools of your own</button>")
                    .as("every package is in a group of pom.xml")
                    .doesNotContain("Other Packages");
            assertThat(Files.readString(jar.getPath("/io/github/rollcall/script/package-summary.html")))
                    .containsSubsequence("Rollcall.open()", "Safety rules");
        }
    }
}
