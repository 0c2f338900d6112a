package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Creates a guest's folder in a process whose temporary files are on an overlay, as they are in a container. */
@NullMarked
class GuestFolderTest {
    /** Runs its arguments, and uses the folder that they print for an upper layer. */
    private static final String CONTAINER = """
            mount -t tmpfs none "$0"
            cd "$0"
            mkdir -p lower upper work container volume/rollcall
            mount -t overlay overlay -o lowerdir=lower,upperdir=upper,workdir=work container
            mkdir container/rollcall
            guest=$("$@")
            mkdir "$guest/upper" "$guest/work" "$guest/root"
            mount -t overlay overlay -o "lowerdir=lower,upperdir=$guest/upper,workdir=$guest/work" "$guest/root"
            """;

    @TempDir
    Path folder;

    static final class Creator {
        private Creator() {}

        public static void main(String[] args) throws IOException {
            System.out.println(GuestFolder.create());
        }
    }

    private Run createWithCacheIn(String place) {
        assumeTrue(ToolRunner.command("unshare", "--mount", "true").run().exit() == 0, "only root can mount");
        return ToolRunner.command("unshare", "--mount", "sh", "-ec", CONTAINER, folder.toString())
                .args(Path.of(System.getProperty("java.home"), "bin/java").toString(), "-XX:TieredStopAtLevel=1")
                .args("-Djava.io.tmpdir=" + folder.resolve("container"))
                .args("-cp", System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")))
                .args(Creator.class.getName())
                .env("XDG_CACHE_HOME", folder.resolve(place).toString())
                .run();
    }

    @Test
    void aCacheOnAVolumeCanHoldTheUpperLayer() {
        Run run = createWithCacheIn("volume");

        assertThat(run.exit()).as("%s", run).isZero();
    }

    @Test
    void withoutAVolumeTheFailureNamesTheRemedy() {
        Run run = createWithCacheIn("container");

        assertThat(run.exit()).as("%s", run).isEqualTo(1);
        assertThat(run.err()).contains("mount a volume at one of");
    }
}
