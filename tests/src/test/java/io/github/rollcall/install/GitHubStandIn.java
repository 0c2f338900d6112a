package io.github.rollcall.install;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.github.rollcall.etcd.PemFiles;
import io.github.rollcall.harness.Ports;
import io.github.rollcall.harness.Programs;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Serves one repository's branches and releases on the loopback address, under GitHub's host names and with its redirects. Clients
 * reach it through a proxy that leads nowhere else, so the manual's URLs are tested unchanged.
 */
public final class GitHubStandIn implements AutoCloseable {
    /** The value of the manual's placeholder OWNER/REPO. */
    public static final String REPOSITORY = "example/rollcall";

    /** The names in the server's certificate. */
    public static final List<String> HOSTS =
            List.of("github.com", "raw.githubusercontent.com", "release-assets.githubusercontent.com");

    private static final Pattern LATEST =
            Pattern.compile("github.com/" + REPOSITORY + "/releases/latest/download/([^/]+)");
    private static final Pattern OF_TAG =
            Pattern.compile("github.com/" + REPOSITORY + "/releases/download/([^/]+)/([^/]+)");
    private static final Pattern ASSET = Pattern.compile("release-assets.githubusercontent.com/([^/]+)/([^/]+)");
    private static final Pattern RAW = Pattern.compile("raw.githubusercontent.com/" + REPOSITORY + "/([^/]+)/(.+)");

    /**
     * Keeps each release in a folder. With the file {@code immutable}, a published release accepts no files. With the file
     * {@code unlisted}, listing the releases fails. As on GitHub, a stable release becomes the latest unless the request says no.
     */
    private static final String GH = """
            #!/bin/sh -e
            [ "$1" = release ] || exit 0
            verb=$2 tag=$3 releases=${0%/*}/../releases
            release=$releases/$tag
            shift 3
            case "$verb $*" in
              'view '*assets*) ls "$release" ;;
              'view '*) [ -d "$release" ]; if [ -e "$release/.draft" ]; then echo true; else echo false; fi ;;
              'create --draft '*) mkdir "$release"; touch "$release/.draft" ;;
              'upload --clobber '*) [ -e "$release/.draft" ] || [ ! -e "$releases/immutable" ]; shift; cp "$@" "$release" ;;
              'edit '*--prerelease=true*--latest=true*) exit 1 ;;
              'edit --draft=false'*--prerelease=true*) mv "$release/.draft" "$release/.prerelease" ;;
              'edit --draft=false'*--latest=false*) rm "$release/.draft" ;;
              'edit --draft=false'*) rm "$release/.draft"; echo "$tag" >"$releases/latest" ;;
              'list --exclude-pre-releases '*)
                [ "$tag" = --exclude-drafts ]; cd "$releases"; [ ! -e unlisted ]
                for tag in *; do [ ! -d "$tag" ] || [ -e "$tag/.draft" ] || [ -e "$tag/.prerelease" ] || echo "$tag"; done ;;
              *) exit 1 ;;
            esac
            """;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Path folder;
    private final HttpsServer server;
    private final ServerSocket proxy;

    /** Starts the server with an empty repository, which it keeps in a new folder. */
    public GitHubStandIn(Path folder) throws IOException {
        this.folder = folder;
        installGh(folder);
        GitScene.sh(folder, """
                git init -q --bare -b main repository.git
                openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=stand-in \\
                  -addext subjectAltName=DNS:%s -keyout key.pem -out cert.pem
                """.formatted(String.join(",DNS:", HOSTS)));
        server = HttpsServer.create(Ports.loopback(), 0);
        server.setHttpsConfigurator(
                new HttpsConfigurator(PemFiles.sslContext(certificate(), certificate(), folder.resolve("key.pem"))));
        server.setExecutor(threads);
        server.createContext("/", this::respond);
        server.start();
        proxy = Ports.listen(0);
        Future<?> _ = threads.submit(() -> {
            while (true) {
                Socket client = proxy.accept();
                threads.execute(() -> tunnel(client));
            }
        });
    }

    /** Writes a stand-in for {@code gh} that keeps the releases in {@code FOLDER/releases}, and returns a PATH that has it. */
    static String installGh(Path folder) throws IOException {
        Files.createDirectories(folder.resolve("releases"));
        Programs.write(Files.createDirectories(folder.resolve("bin")).resolve("gh"), GH);
        return pathWithGh(folder);
    }

    private static String pathWithGh(Path folder) {
        return folder.resolve("bin") + ":" + System.getenv("PATH");
    }

    String pathWithGh() {
        return pathWithGh(folder);
    }

    Path repository() {
        return folder.resolve("repository.git");
    }

    /** Returns the folder with a release's files. */
    public Path release(String tag) {
        return folder.resolve("releases").resolve(tag);
    }

    /** Returns the server's certificate, which is also its own authority. */
    public Path certificate() {
        return folder.resolve("cert.pem");
    }

    /** Returns the server's own address, for a client that resolves the host names itself. */
    public URI url() {
        return URI.create("https://127.0.0.1:" + server.getAddress().getPort());
    }

    int proxyPort() {
        return proxy.getLocalPort();
    }

    /** Returns the variables that send all of curl's HTTPS requests to this server. */
    public Map<String, String> curlEnvironment() {
        return Map.of(
                "https_proxy",
                "http://127.0.0.1:" + proxyPort(),
                "CURL_CA_BUNDLE",
                certificate().toString());
    }

    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            String address = exchange.getRequestHeaders().getFirst("Host")
                    + exchange.getRequestURI().getPath();
            Matcher latest = LATEST.matcher(address);
            Matcher ofTag = OF_TAG.matcher(address);
            Matcher asset = ASSET.matcher(address);
            Matcher raw = RAW.matcher(address);
            Path latestTag = folder.resolve("releases/latest");
            if (latest.matches() && Files.exists(latestTag)) {
                String tag = Files.readString(latestTag).strip();
                redirect(exchange, "github.com/" + REPOSITORY + "/releases/download/" + tag + "/" + latest.group(1));
            } else if (ofTag.matches() && isPublished(ofTag.group(1), ofTag.group(2))) {
                redirect(exchange, HOSTS.get(2) + "/" + ofTag.group(1) + "/" + ofTag.group(2) + "?sig=temporary");
            } else if (asset.matches() && isPublished(asset.group(1), asset.group(2))) {
                Path file = release(asset.group(1)).resolve(asset.group(2));
                exchange.sendResponseHeaders(200, Files.size(file));
                Files.copy(file, exchange.getResponseBody());
            } else if (raw.matches()) {
                sendFromGit(exchange, raw.group(1) + ":" + raw.group(2));
            } else {
                exchange.sendResponseHeaders(404, -1);
            }
        }
    }

    private boolean isPublished(String tag, String file) {
        return Files.exists(release(tag).resolve(file))
                && !Files.exists(release(tag).resolve(".draft"));
    }

    private static void redirect(HttpExchange exchange, String address) throws IOException {
        exchange.getResponseHeaders().set("Location", "https://" + address);
        exchange.sendResponseHeaders(302, -1);
    }

    private void sendFromGit(HttpExchange exchange, String object) throws IOException {
        Process git = new ProcessBuilder("git", "--git-dir", repository().toString(), "cat-file", "blob", object)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        byte[] content = git.getInputStream().readAllBytes();
        if (git.onExit().join().exitValue() != 0) {
            content = "404: Not Found".getBytes(US_ASCII);
        }
        exchange.getResponseHeaders().set("Content-Type", "text/plain; charset=utf-8");
        exchange.sendResponseHeaders(git.exitValue() == 0 ? 200 : 404, content.length);
        exchange.getResponseBody().write(content);
    }

    /** Connects a CONNECT request to the server, whatever host it names. The client sends nothing more until the response. */
    private void tunnel(Socket client) {
        try (client;
                Socket target = new Socket(InetAddress.getLoopbackAddress(), url().getPort())) {
            BufferedReader request = new BufferedReader(new InputStreamReader(client.getInputStream(), US_ASCII));
            String line = request.readLine();
            while (line != null && !line.isEmpty()) {
                line = request.readLine();
            }
            client.setTcpNoDelay(true);
            target.setTcpNoDelay(true);
            client.getOutputStream().write("HTTP/1.1 200 OK\r\n\r\n".getBytes(US_ASCII));
            Future<?> _ = threads.submit(() -> target.getInputStream().transferTo(client.getOutputStream()));
            client.getInputStream().transferTo(target.getOutputStream());
        } catch (IOException e) {
            // The client sees a closed connection, as it would without the proxy.
        }
    }

    @Override
    public void close() throws IOException {
        proxy.close();
        server.stop(0);
        threads.shutdownNow();
    }
}
