package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.github.rollcall.harness.Ports;
import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the manual's downloads as a reader pastes them, in a shell that continues after a failed command. */
class PastedDownloadsTest {
    private static final String FLEET = "docs/guides/fleet.md";
    private static final String BUNDLE = "elb-presence-1.0-linux-amd64.tar.gz";

    @TempDir
    private Path folder;

    /** The next download of each of these files is interrupted. */
    private final Set<String> interrupted = ConcurrentHashMap.newKeySet();

    private HttpServer server;
    private String host;

    @BeforeEach
    void serveARelease() throws IOException {
        server = HttpServer.create(Ports.loopback(), 0);
        server.createContext("/", this::respond);
        server.start();
        host = "http://127.0.0.1:" + server.getAddress().getPort();
        Programs.write(Files.createDirectory(folder.resolve("bin")).resolve("aws"), "#!/bin/sh\necho \"aws $2\"\n");
        Files.writeString(folder.resolve("user-data.yaml"), userData());
    }

    @AfterEach
    void stopTheServer() {
        server.stop(0);
    }

    private String userData() {
        return "      url=" + host + "/OWNER/REPO/releases/download/v1.0 digest=0 installer=$url/install-1.0.sh\n";
    }

    private void respond(HttpExchange exchange) throws IOException {
        String name = exchange.getRequestURI().getPath().replaceFirst(".*/", "");
        String text = switch (name) {
            case "SHA256SUMS" -> "0  " + BUNDLE + "\n0  install-1.0.sh\n";
            case "elb-presence.yaml" -> userData().replace("1.0", "2.0");
            default -> "{\necho installed\n}\n";
        };
        byte[] body = text.getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(200, body.length);
        exchange.getResponseBody().write(body, 0, interrupted.remove(name) ? body.length - 10 : body.length);
        exchange.getResponseBody().flush();
        exchange.close();
    }

    private String block(String page, String part) throws IOException {
        return Pattern.compile("(?ms)^```\\w+\\n(.*?)^```")
                .matcher(Files.readString(ToolRunner.root().resolve(page)))
                .results()
                .map(found -> found.group(1))
                .filter(text -> text.contains(part))
                .findFirst()
                .orElseThrow()
                .replace("https://github.com", host);
    }

    private Run paste(String commands) {
        Run run = ToolRunner.command("sh", "-c", commands)
                .env("PATH", folder.resolve("bin") + ":/usr/bin:/bin")
                .start(folder, "");
        run.exit();
        return run;
    }

    /** JBang's first attempt hangs, and the later ones fail until the given attempt. */
    @ParameterizedTest
    @CsvSource({"3, 3, 0", "99, 10, 1"})
    void theUserDataWithJbangRetriesALimitedNumberOfTimes(int succeeding, int attempts, int exit) throws IOException {
        interrupted.add("jbang.sh");
        Programs.write(folder.resolve("bin/sleep"), "#!/bin/sh\n");
        // SIGALRM makes timeout act as if its time were over.
        Programs.write(folder.resolve("bin/jbang"), """
                #!/bin/sh
                [ "$1" != trust ] || exit 0
                echo "$*" >>attempts
                count=$(wc -l <attempts)
                while [ $count = 1 ]; do /bin/sleep 0.1; kill -ALRM $PPID || exit 1; done
                [ $count = %d ]
                """.formatted(succeeding));

        Run run = paste(block("docs/publishing.md", "#cloud-config")
                .replaceAll("(?m)^(packages:.*|runcmd:|  - export .*|  - )|/run/", "")
                .replace("https://sh.jbang.dev", host + "/jbang.sh"));

        assertThat(run.exit()).as("%s", run).isEqualTo(exit);
        assertThat(run.out()).contains("installed");
        // JBang caches a truncated script, and only --fresh downloads it again.
        assertThat(Files.readAllLines(folder.resolve("attempts")))
                .hasSize(attempts)
                .allMatch(line -> line.startsWith("--fresh "));
    }

    @ParameterizedTest
    @CsvSource({"clustercron-paste, install", "elb-presence-jbang, install", "elb-presence-jbang, build elb-presence"})
    void theLongUserDataDownloadsEachScriptAgainInEachAttempt(String file, String command) {
        assertThat(ToolRunner.root().resolve("examples/cloud-init/" + file + ".yaml"))
                .content()
                .contains("retry jbang --fresh " + command + "@");
    }

    @Test
    void theUserDataOfTheReadmeRetriesAnInterruptedDownload() throws IOException {
        interrupted.add("install.sh");

        Run run = paste(block("README.md", "#cloud-config")
                .replaceAll("(?m)^(runcmd:|  - )", "")
                .replaceAll("/run/|/etc/default/", ""));

        assertThat(run.out()).as("%s", run).contains("installed");
    }

    @Test
    void aFailedDownloadOfTheUserDataLaunchesNothing() throws IOException {
        interrupted.add("elb-presence.yaml");

        assertThat(paste(block(FLEET, "download/elb-presence.yaml")).out()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"SHA256SUMS", BUNDLE, "install-1.0.sh"})
    void anIncompleteMirrorIsNeitherUploadedNorUsed(String file) throws IOException {
        interrupted.add(file);

        assertThat(paste(block(FLEET, "SHA256SUMS")).out()).isEmpty();
    }

    @Test
    void aFailedPublicationIsNeitherUploadedNorUsed() throws IOException {
        Programs.write(folder.resolve("jbang"), "#!/bin/sh\nexit 1\n");

        assertThat(paste(block(FLEET, "./jbang publish")).out()).isEmpty();
    }

    /** A package in /run can fill that file system, and systemd then refuses to reload. */
    @ParameterizedTest
    @ValueSource(strings = {"$dir/new.deb", "$dir/old.deb"})
    void aPackageIsDownloadedToAPrivateFolderOnDiskAndDeleted(String file) throws IOException {
        Path bin = folder.resolve("bin");
        Programs.write(bin.resolve("dpkg"), "#!/bin/sh\necho amd64\n");
        Programs.write(bin.resolve("apt-get"), "#!/bin/sh\nfor deb; do :; done\nls -ld \"${deb%/*}\"\ncat \"$deb\"\n");
        Programs.write(bin.resolve("systemctl"), "#!/bin/sh\necho restarted\n");
        Programs.write(bin.resolve("elb-presence"), "#!/bin/sh\n");
        Path disk = Files.createDirectory(folder.resolve("disk"));
        String commands = block("docs/guides/upgrade.md", file)
                .replaceAll("(NEW|OLD)_VERSION", "1.0")
                .replace("/var/tmp", disk.toString());
        interrupted.add("elb-presence_1.0_amd64.deb");

        assertThat(paste(commands).out()).as("after a failed download").isEmpty();
        assertThat(disk).isEmptyDirectory();
        assertThat(paste(commands).out()).contains("drwx------", disk.toString(), "installed");
        assertThat(disk).isEmptyDirectory();
    }

    @Test
    void mirroringAndUpgradingKeepTheReadersOwnUrls() throws IOException {
        String own = "      url=" + host + "/me/app.git\n";
        Files.writeString(folder.resolve("user-data.yaml"), userData() + own);

        Run run = paste(block(FLEET, "SHA256SUMS") + block("docs/guides/upgrade.md", "upgraded.yaml"));

        assertThat(run.out()).as("%s", run).contains("aws sync", "aws create-launch-template-version");
        assertThat(folder.resolve("mirror").resolve(BUNDLE)).isNotEmptyFile();
        assertThat(folder.resolve("mirrored.yaml")).content().contains("/rollcall digest=0", own);
        assertThat(folder.resolve("upgraded.yaml")).content().contains("/v2.0 digest=0", own);
    }
}
