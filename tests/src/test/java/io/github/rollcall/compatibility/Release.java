package io.github.rollcall.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.ToolRunner;
import java.nio.file.Path;

/** A released version, whose interfaces and stored data every later version must support. */
public enum Release {
    V0_1_0("0.1.0", "92bd474"),
    V0_2_0("0.2.0", "1c1189c9"),
    V0_3_0("0.3.0", "8a42be63"),
    V0_4_0("0.4.0", "ade9cbc5"),
    V0_5_0("0.5.0", "a6634969"),
    V0_6_0("0.6.0", "5818cf07"),
    V0_7_0("0.7.0", "b5069fd8"),
    V0_8_0("0.8.0", "f59c7dc4"),
    V0_9_0("0.9.0", "7f03089f"),
    V0_10_0("0.10.0", "3f1a3bb6"),
    V0_11_0("0.11.0", "b961dd2b"),
    V0_12_0("0.12.0", "56d17584"),
    V0_13_0("0.13.0", "0784452c"),
    V0_14_0("0.14.0", "8a0d1357"),
    V0_15_0("0.15.0", "af9cdfcb"),
    V0_16_0("0.16.0", "b363a87d"),
    V0_17_0("0.17.0", "03691c99"),
    V0_18_0("0.18.0", "ac63cd92");

    private final String version;
    private final String commit;

    Release(String version, String commit) {
        this.version = version;
        this.commit = commit;
    }

    /** Returns the last release. */
    public static Release newest() {
        return values()[values().length - 1];
    }

    /** Returns this release's commit. Skips the calling test in a copy without git history. */
    public String commit() {
        int exit = ToolRunner.command("sh", "-c", "git -C \"$0\" cat-file -e \"$1\"")
                .args(ToolRunner.root().toString(), commit + "^{commit}")
                .run()
                .exit();
        assumeTrue(exit == 0, "this copy has no git history with commit " + commit + " (" + version + ")");
        return commit;
    }

    /** Skips the calling test, because only {@link PreviousRelease} is built. */
    public ToolRunner tool(String scriptClass) {
        return abort(version + " is not built");
    }

    /** Skips the calling test, because only {@link PreviousRelease} is built. */
    public Path library() {
        return abort(version + " is not built");
    }

    /** Returns the text of a file in this release. Skips the calling test in a copy without git history. */
    public String file(String path) {
        ToolRunner.Run run = ToolRunner.command(
                        "git", "-C", ToolRunner.root().toString(), "show", commit() + ":" + path)
                .run();
        assertThat(run.exit()).as("%s", run).isZero();
        return run.out();
    }

    /** Writes this release's files into a folder. Skips the calling test in a copy without git history. */
    public Path export(Path folder) {
        ToolRunner.Run run = ToolRunner.command(
                        "sh", "-c", "mkdir -p \"$2\" && git -C \"$0\" archive \"$1\" | tar -x -C \"$2\"")
                .args(ToolRunner.root().toString(), commit(), folder.toString())
                .run();
        assertThat(run.exit()).as("%s", run).isZero();
        return folder;
    }

    @Override
    public String toString() {
        return version;
    }
}
