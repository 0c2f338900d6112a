package io.github.rollcall.tests;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.github.rollcall.elbpresence.ElbPresenceScene;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import io.github.rollcall.tool.Digests;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A bundle needs nothing of the machine, no Java either. */
@Order(3)
@Tag("install")
class BundleTest extends ElbPresenceScene {
    private static final long MOST_BYTES = 46L * 1024 * 1024;

    /** As on a host that does not have C.UTF-8, and whose shell is bash. */
    private static final String WITHOUT_LOCALES =
            "/bin/mount -t tmpfs none /usr/lib/locale && exec /bin/bash \"$0\" \"$@\"";

    private final Path bundle = Packed.bundle("elb-presence", ".tar.gz");
    /** With a space in its path. */
    private Path root;

    @BeforeEach
    void unpack() throws IOException {
        Path to = Files.createDirectory(folder.resolve("some where"));
        Run run = ToolRunner.command("tar", "-xzf", bundle.toString(), "-C", to.toString())
                .run();
        assertThat(run.exit()).as("%s", run).isZero();
        root = to.resolve("elb-presence-" + ToolRunner.version());
    }

    /** Without a Java, a home and a JBang, and with no command on the PATH but the one that the launcher needs. */
    private ToolRunner bare(String... args) throws IOException {
        Path bin = folder.resolve("bin");
        if (!Files.exists(bin)) {
            Files.createSymbolicLink(Files.createDirectory(bin).resolve("readlink"), Path.of("/usr/bin/readlink"));
        }
        return ToolRunner.command(root.resolve("bin/elb-presence").toString())
                .args(args)
                .env("PATH", bin.toString())
                .env("JAVA_HOME", null)
                .env("HOME", null)
                .aws(aws.url())
                .on(metadata);
    }

    @Test
    void runsWhereverItIsUnpackedAndNeedsNoJava() throws IOException {
        String web = moto.classic();
        Run withoutLocales = bare("--elb=any?", "--version")
                .under("/usr/bin/unshare", "--user", "--map-root-user", "--mount", "/bin/sh", "-c", WITHOUT_LOCALES)
                .run();
        assertThat(withoutLocales.exit()).as("%s", withoutLocales).isZero();
        assertThat(withoutLocales.err()).isEmpty();
        root = Files.move(root, folder.resolve("moved"));

        Run run = closedAfterwards(bare("--elb", web).start()).says("ready");

        assertThat(run.handle().info().command().orElseThrow()).startsWith(root.toString());
        assertThat(moto.members(web)).containsExactly(id);
        assertThat(run.signal("TERM").exit()).as("%s", run).isZero();
        assertThat(moto.members(web)).isEmpty();
    }

    @Test
    void licencesAndTheBillOfMaterialsCoverEveryJar() throws IOException {
        Path doc = root.resolve("share/doc/elb-presence");
        assertThat(doc.resolve("LICENSE"))
                .hasSameTextualContentAs(ToolRunner.root().resolve("LICENSE"));
        assertThat(root.resolve("lib/runtime/legal/java.base")).isNotEmptyDirectory();
        String notices = Files.readString(doc.resolve("THIRD-PARTY-NOTICES"));
        assertThat(notices)
                .contains("META-INF/NOTICE.txt in software.amazon.awssdk:", "Permission is hereby granted")
                .containsPattern("info.picocli:picocli:.*\n.*Apache.*\n +Modified: ");

        JsonObject bom = JsonParser.parseString(Files.readString(doc.resolve("sbom.cdx.json")))
                .getAsJsonObject();
        assertThat(bom.get("bomFormat").getAsString()).isEqualTo("CycloneDX");
        List<String> listed = new ArrayList<>(List.of("ElbPresence.jar"));
        for (JsonElement element : bom.getAsJsonArray("components")) {
            JsonObject component = element.getAsJsonObject();
            if (component.has("purl")) {
                String name = component.get("name").getAsString();
                String version = component.get("version").getAsString();
                Path jar = root.resolve("lib/jars/" + name + "-" + version + ".jar");
                assertThat(component.get("hashes").toString())
                        .contains(Digests.hex("SHA-256", Files.readAllBytes(jar)));
                assertThat(notices).contains(":" + name + ":" + version + "\n");
                listed.add(jar.getFileName().toString());
            }
        }
        assertThat(root.resolve("lib/jars").toFile().list()).containsExactlyInAnyOrderElementsOf(listed);
    }

    @Test
    void allOfItIsThereAndItsArchiveFits() throws IOException {
        Run sum = ToolRunner.command("sha256sum", "-c", bundle.getFileName() + ".sha256")
                .start(bundle.getParent(), "");
        assertThat(sum.exit()).as("%s", sum).isZero();
        assertThat(root.resolve("lib/systemd/system/elb-presence@.service")).exists();
        assertThat(root.resolve("share/man/man1/elb-presence.1")).content().startsWith(".TH ELB-PRESENCE 1");
        assertThat(root.resolve("share/bash-completion/completions/elb-presence"))
                .content()
                .contains("--drain-timeout");

        assertThat(Files.size(bundle)).isLessThanOrEqualTo(MOST_BYTES);
        ToolRunner strict = bare("--version").env("ROLLCALL_JAVA_OPTIONS", "-Xshare:on");
        assertThat(strict.run().exit()).isZero();
        Files.writeString(root.resolve("lib/archive"), "nonsense");
        assertThat(strict.run().exit()).as("the check can fail").isNotZero();
        assertThat(bare("--version").run().exit()).isZero();
    }
}
