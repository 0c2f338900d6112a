package io.github.rollcall.aws;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.github.rollcall.aws.internal.s3.Encryption;
import io.github.rollcall.aws.internal.s3.FileRange;
import io.github.rollcall.aws.internal.s3.S3Bucket;
import io.github.rollcall.ec2.InstanceMetadataClient;
import io.github.rollcall.harness.Authority;
import io.github.rollcall.harness.Ports;
import io.github.rollcall.harness.QuietProxy;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.internal.HeapLimit;
import io.github.rollcall.tool.internal.TlsSockets;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.elasticloadbalancing.ElasticLoadBalancingClient;
import software.amazon.awssdk.services.s3.S3Client;

/** Runs each kind of call against each kind of quiet peer, on each route, and prints one line for each scene. */
final class QuietAwsScenes {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** Scenes that have not ended by then wait without a bound. */
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    private static final Duration NEVER = Duration.ofHours(1);

    /** This is more than the kernel's buffers hold, so that writing it blocks. */
    private static final int UPLOAD_BYTES = 6 << 20;

    /** An upload that need not block has this size, which is still sent in large blocks. */
    private static final int CHEAP_UPLOAD_BYTES = 200 * 1024;

    /** Every response is at least this long, so that half of it is far beyond the TLS handshake. */
    private static final String PADDING = "x".repeat(64 * 1024);

    private enum Route {
        PLAIN,
        TLS,
        PLAIN_THROUGH_PROXY,
        TLS_THROUGH_PROXY
    }

    private enum Fault {
        NEVER_RESPONDS,
        STOPS_IN_REQUEST,
        STOPS_IN_RESPONSE,
        ESTABLISHED_CONNECTION_GOES_QUIET
    }

    private enum Call {
        API(3000),
        EC2_QUERY(3000),
        S3_WRITE(3000),
        S3_READ(100),
        S3_DOWNLOAD(100),
        UPLOAD(256 * 1024),
        UPLOAD_WITH_SMALL_HEAP(256 * 1024);

        /** An offset in the middle of what the client sends. */
        final int middle;

        Call(int middle) {
            this.middle = middle;
        }
    }

    private interface Action {
        void run() throws IOException;
    }

    private interface Scene {
        void play(Peer peer) throws IOException;
    }

    /** AWS as one scene reaches it. Each has its own URL, so that no two scenes share a connection. */
    private record Peer(QuietProxy proxy, URI url, Map<String, String> environment) {
        AwsClients clients(Duration timeout) {
            return new AwsClients(
                    new AwsClients.Settings("us-east-1", url, timeout, 0),
                    new InstanceMetadataClient(environment),
                    environment);
        }
    }

    private final ExecutorService threads = Executors.newFixedThreadPool(32);
    private final Map<String, Future<?>> results = new LinkedHashMap<>();
    private final Path folder;
    private final URI plain;
    private final URI secure;

    private QuietAwsScenes(Path folder) throws IOException {
        this.folder = folder;
        SSLContext context = Authority.shared().contextFor("localhost");
        HttpsURLConnection.setDefaultSSLSocketFactory(context.getSocketFactory());
        HttpsServer https = HttpsServer.create(Ports.loopback(), 0);
        https.setHttpsConfigurator(new HttpsConfigurator(context));
        plain = serve("http", HttpServer.create(Ports.loopback(), 0));
        secure = serve("https", https);
    }

    public static void main(String... args) {
        int exit = 1;
        try {
            QuietAwsScenes scenes = new QuietAwsScenes(Path.of(args[1]));
            scenes.checkThatAnOrdinaryCloseDoesNotLinger();
            for (Route route : Route.values()) {
                if (args[0].equals("short")) {
                    scenes.startShortForms(route);
                } else {
                    scenes.startLongForms(route);
                }
            }
            scenes.report();
            exit = 0;
        } catch (IOException | InterruptedException | RuntimeException | AssertionError e) {
            System.err.println(e);
        } finally {
            // The servers' threads would keep the JVM running.
            System.exit(exit);
        }
    }

    private void checkThatAnOrdinaryCloseDoesNotLinger() throws IOException {
        HttpsURLConnection connection = (HttpsURLConnection) secure.toURL().openConnection();
        TlsSockets.useFor(connection);
        try (Socket socket = connection.getSSLSocketFactory().createSocket()) {
            assertThat(socket.getSoLinger()).as("SO_LINGER").isEqualTo(-1);
        }
    }

    private void startShortForms(Route route) {
        for (Call call : Call.values()) {
            for (Fault fault : Fault.values()) {
                // A query to EC2 never reuses a connection.
                if (call != Call.EC2_QUERY || fault != Fault.ESTABLISHED_CONNECTION_GOES_QUIET) {
                    start(call + " " + fault, route, peer -> failAndRecover(peer, call, fault));
                }
            }
        }
        start("the stall limit is named", route, peer -> {
            peer.proxy().stopInRequest(Call.UPLOAD.middle);
            awaitFailure("the upload made no progress for 2s", upload(peer, UPLOAD_BYTES, 64, TIMEOUT, NEVER));
        });
        start("the SDK's timeout ends a blocked write", route, peer -> {
            peer.proxy().stopInRequest(Call.UPLOAD.middle);
            do {
                awaitFailure("AWS did not respond", upload(peer, UPLOAD_BYTES, 64, NEVER, TIMEOUT.multipliedBy(5)));
            } while (peer.proxy().quietConnections() == 0);
        });
    }

    /** Uses the real limits. The timeout of a whole attempt is longer, and has another message. */
    private void startLongForms(Route route) {
        start("a stalled upload in two parts", route, peer -> {
            S3Bucket bucket = bucket(peer.clients(Duration.ofSeconds(50)));
            Action upload = () -> withFile(48 << 20, file -> bucket.upload("object", file, Map.of(), bytes -> {}));
            peer.proxy().stopInRequest(1 << 20);
            assertThat(temporaryFailure(upload).orElseThrow()).contains("the upload made no progress for 60s");
            peer.proxy().heal();
            awaitSuccess(upload);
        });
        start("a slow upload", route, peer -> {
            S3Bucket bucket = bucket(peer.clients(Duration.ofSeconds(50)));
            peer.proxy().limitRate(256 * 1024);
            withFile(24 << 20, file -> bucket.upload("object", file, Map.of(), bytes -> {}));
            assertThat(peer.proxy().connections()).isEqualTo(1);
        });
    }

    /** The loops repeat a step that a busy machine has delayed beyond the short timeout. */
    private void failAndRecover(Peer peer, Call call, Fault fault) throws IOException {
        QuietProxy proxy = peer.proxy();
        Action action = action(call, peer, CHEAP_UPLOAD_BYTES);
        Action failing = fault == Fault.STOPS_IN_RESPONSE ? action : action(call, peer, UPLOAD_BYTES);
        if (fault == Fault.ESTABLISHED_CONNECTION_GOES_QUIET) {
            do {
                awaitSuccess(action);
                proxy.silenceOpenConnections();
            } while (temporaryFailure(failing).isEmpty());
        } else {
            switch (fault) {
                case STOPS_IN_REQUEST -> proxy.stopInRequest(call.middle);
                case STOPS_IN_RESPONSE -> proxy.stopInResponse(PADDING.length() / 2);
                default -> proxy.neverRespond();
            }
            do {
                assertThat(temporaryFailure(failing)).isPresent();
            } while (proxy.quietConnections() == 0);
            proxy.heal();
        }
        awaitSuccess(action);
    }

    private static void awaitSuccess(Action action) throws IOException {
        while (temporaryFailure(action).isPresent()) {
            Shutdown.byCode().sleep(Duration.ofMillis(100));
        }
    }

    private static void awaitFailure(String message, Action action) throws IOException {
        while (!temporaryFailure(action).orElseThrow().contains(message)) {
            Shutdown.byCode().sleep(Duration.ofMillis(100));
        }
    }

    /** Returns the message of a temporary failure, or empty after a success. Any other failure is thrown. */
    private static Optional<String> temporaryFailure(Action action) throws IOException {
        try {
            action.run();
            return Optional.empty();
        } catch (RollcallException e) {
            if (!e.isTransient()) {
                throw e;
            }
            return Optional.of(e.getMessage());
        }
    }

    private Action action(Call call, Peer peer, int uploadBytes) {
        AwsClients clients = peer.clients(TIMEOUT);
        S3Bucket bucket = bucket(clients);
        String text = PADDING.substring(0, 2 * Call.API.middle);
        return switch (call) {
            case API ->
                () -> AwsErrors.translate(() -> clients.client(ElasticLoadBalancingClient.builder())
                        .describeLoadBalancers(request -> request.marker(text)));
            case EC2_QUERY ->
                () -> Ec2Query.of(clients, "us-east-1").call("DescribeInstances", Map.of("NextToken", text));
            case S3_WRITE -> () -> bucket.write("object", text);
            case S3_READ ->
                () -> assertThat(bucket.read("object").orElseThrow().text()).isEqualTo(PADDING);
            case S3_DOWNLOAD -> () -> withFile(PADDING.length(), file -> bucket.download("object", file, bytes -> {}));
            case UPLOAD -> upload(peer, uploadBytes, 64, TIMEOUT, NEVER);
            case UPLOAD_WITH_SMALL_HEAP -> upload(peer, uploadBytes, 16, TIMEOUT, NEVER);
        };
    }

    private static S3Bucket bucket(AwsClients clients) {
        return new S3Bucket(clients, "backups", new Encryption.BucketDefault());
    }

    /** Uploads with the tools' HTTP client and connections, but with other limits. */
    private Action upload(Peer peer, int size, long heapMebibytes, Duration stallLimit, Duration attemptTimeout) {
        ProxyVariables proxies = new ProxyVariables(peer.environment());
        S3Client s3 = S3Client.builder()
                .endpointOverride(peer.url())
                .forcePathStyle(true)
                .region(Region.US_EAST_1)
                .credentialsProvider(AnonymousCredentialsProvider.create())
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .serviceConfiguration(c -> c.chunkedEncodingEnabled(false).expectContinueEnabled(false))
                .httpClient(new BulkHttpClient(
                        url -> ClientFactory.connection(url, TIMEOUT, TIMEOUT, proxies),
                        new HeapLimit(heapMebibytes << 20),
                        stallLimit))
                .overrideConfiguration(
                        c -> c.apiCallAttemptTimeout(attemptTimeout).retryStrategy(AwsRetryStrategy.doNotRetry()))
                .build();
        return () -> {
            RequestBody body = RequestBody.fromFile(zeros(size));
            AwsErrors.translate(
                    () -> s3.putObject(request -> request.bucket("backups").key("object"), body));
        };
    }

    private interface FileAction {
        void run(FileRange file) throws IOException;
    }

    private void withFile(int size, FileAction action) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(zeros(size).toFile(), "rw")) {
            action.run(new FileRange(file.getChannel(), 0, size));
        }
    }

    /** Creates a sparse file. */
    private Path zeros(int size) throws IOException {
        Path path = Files.createTempFile(folder, "object", "");
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            file.setLength(size);
        }
        return path;
    }

    private void start(String name, Route route, Scene scene) {
        URI server = route == Route.TLS || route == Route.TLS_THROUGH_PROXY ? secure : plain;
        results.put(route + " " + name, threads.submit(() -> {
            try (QuietProxy proxy = QuietProxy.before(server)) {
                Map<String, String> environment = new HashMap<>(Map.of("AWS_EC2_METADATA_DISABLED", "true"));
                URI url = proxy.url();
                if (route == Route.PLAIN_THROUGH_PROXY || route == Route.TLS_THROUGH_PROXY) {
                    environment.put(
                            server.getScheme() + "_proxy", proxy.asHttpProxy().toString());
                    // Nothing listens there, so only the proxy leads to the server. The JDK's server needs a path.
                    url = URI.create(server.getScheme() + "://localhost:" + Ports.next() + "/aws");
                }
                scene.play(new Peer(proxy, url, environment));
            }
            return null;
        }));
    }

    private void report() throws InterruptedException {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        for (Map.Entry<String, Future<?>> scene : results.entrySet()) {
            String result = "passed";
            try {
                scene.getValue().get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
            } catch (TimeoutException e) {
                result = "did not end";
            } catch (ExecutionException e) {
                result = e.getCause().toString().replace('\n', ' ');
            }
            System.out.println(scene.getKey() + ": " + result);
        }
    }

    private static URI serve(String scheme, HttpServer server) {
        server.setExecutor(Executors.newCachedThreadPool());
        server.createContext("/", QuietAwsScenes::respond);
        server.start();
        return URI.create(scheme + "://localhost:" + server.getAddress().getPort());
    }

    private static void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            InputStream request = exchange.getRequestBody();
            boolean isEc2 =
                    new String(request.readNBytes(24), StandardCharsets.US_ASCII).equals("Action=DescribeInstances");
            request.transferTo(OutputStream.nullOutputStream());
            exchange.getResponseHeaders().set("ETag", "\"1\"");
            if (exchange.getRequestMethod().equals("PUT")) {
                exchange.getResponseHeaders().set("Padding", PADDING);
                exchange.sendResponseHeaders(200, -1);
                return;
            }
            String text =
                    exchange.getRequestMethod().equals("GET") ? PADDING : document(exchange.getRequestURI(), isEc2);
            exchange.sendResponseHeaders(200, text.length());
            exchange.getResponseBody().write(text.getBytes(StandardCharsets.US_ASCII));
        }
    }

    private static String document(URI request, boolean isEc2) {
        if (isEc2) {
            return "<DescribeInstancesResponse><nextToken>" + PADDING + "</nextToken></DescribeInstancesResponse>";
        }
        if (request.getQuery() == null) {
            return "<DescribeLoadBalancersResponse><DescribeLoadBalancersResult><LoadBalancerDescriptions/><NextMarker>"
                    + PADDING + "</NextMarker></DescribeLoadBalancersResult></DescribeLoadBalancersResponse>";
        }
        return request.getQuery().contains("uploadId=")
                ? "<CompleteMultipartUploadResult><ETag>1</ETag></CompleteMultipartUploadResult>"
                : "<InitiateMultipartUploadResult><UploadId>1</UploadId></InitiateMultipartUploadResult>";
    }
}
