package io.github.rollcall.harness;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.github.rollcall.tool.Digests;
import java.io.IOException;
import java.math.BigInteger;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECPoint;
import java.security.spec.ECPublicKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * A stand-in for IAM Identity Center's portal and OIDC service, and for AWS Sign-In. It follows the source and the service models of
 * botocore, and has not been compared with AWS. A refresh token can be used once. Thread-safe.
 *
 * <p>The key of a role is {@code ASIA} followed by its account and name. The key of {@code aws login} is {@link #CONSOLE_KEY}.
 */
@NullMarked
public final class SignInServices implements AutoCloseable {
    /** The AWS CLI sends a request to a start URL only if it is outside the domains of AWS. */
    public static final String START_URL = "https://example.awsapps.com/start";

    public static final String LOGIN_SESSION = "arn:aws:iam::123456789012:user/me";
    public static final String CONSOLE_KEY = "ASIACONSOLE";

    /** Every token and secret contains this text. */
    public static final String SECRET = "Qz7SignInSecret";

    /** A response. The error is the value of {@code x-amzn-ErrorType}, or an empty string. */
    public record Response(int status, String error, String body) {}

    private static final Gson JSON = new Gson();

    private final List<Runnable> actions = new ArrayList<>();
    private final HttpServer server;
    private final KeyPair key = newKey();
    private final List<String> paths = new ArrayList<>();
    private final Map<String, Response> faults = new HashMap<>();
    private final Set<String> tokens = new HashSet<>();
    private int issued;
    private Duration lifetime = Duration.ofHours(1);

    public SignInServices() throws IOException {
        server = HttpServer.create(Ports.loopback(), 0);
        server.createContext("/", this::handle);
        server.start();
    }

    public String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** Returns the variables that send the calls of all three services here. */
    public Map<String, String> variables() {
        return Map.of(
                "AWS_ENDPOINT_URL_SSO", url(), "AWS_ENDPOINT_URL_SSO_OIDC", url(), "AWS_ENDPOINT_URL_SIGNIN", url());
    }

    /** Returns the paths of all requests so far. */
    public synchronized List<String> paths() {
        return List.copyOf(paths);
    }

    /** Gives this response to all later requests for a path. */
    public synchronized void fail(String path, Response response) {
        faults.put(path, response);
    }

    /** Runs an action when the next request arrives, before that request is handled. */
    public synchronized void beforeNextRequest(Runnable action) {
        actions.add(action);
    }

    /** Sets the lifetime of the tokens that are issued from now on. */
    public synchronized void issueFor(Duration time) {
        lifetime = time;
    }

    /** Invalidates all tokens. */
    public synchronized void endSessions() {
        tokens.clear();
    }

    /** Writes the file that {@code aws sso login} leaves for the name of a session, or for a start URL. */
    public synchronized Path ssoLogin(Path home, String name, Duration validFor) throws IOException {
        return write(
                home.resolve(".aws/sso/cache/" + Digests.hex("SHA-1", name.getBytes(StandardCharsets.UTF_8)) + ".json"),
                Map.of(
                        "startUrl",
                        START_URL,
                        "region",
                        "eu-north-1",
                        "accessToken",
                        token("access"),
                        "expiresAt",
                        in(validFor),
                        "clientId",
                        "client",
                        "clientSecret",
                        SECRET,
                        "registrationExpiresAt",
                        in(Duration.ofDays(30)),
                        "refreshToken",
                        token("refresh")));
    }

    /** Writes the file that {@code aws login} leaves in its cache folder. */
    public synchronized Path login(Path cache, Duration validFor) throws IOException {
        ECPoint point = ((ECPublicKey) key.getPublic()).getW();
        String sec1 = "30770201010420%064xa00a06082a8648ce3d030107a14403420004%064x%064x"
                .formatted(((ECPrivateKey) key.getPrivate()).getS(), point.getAffineX(), point.getAffineY());
        String pem = Base64.getMimeEncoder(64, new byte[] {'\n'})
                .encodeToString(HexFormat.of().parseHex(sec1));
        Map<String, Object> credentials = credentials(CONSOLE_KEY);
        credentials.putAll(Map.of("accountId", "123456789012", "expiresAt", in(validFor)));
        return write(
                cache.resolve(Digests.of(LOGIN_SESSION, 64) + ".json"),
                Map.of(
                        "accessToken",
                        credentials,
                        "tokenType",
                        "aws_sigv4",
                        "clientId",
                        "client",
                        "refreshToken",
                        token("refresh"),
                        "idToken",
                        idToken(),
                        "dpopKey",
                        "-----BEGIN EC PRIVATE KEY-----\n" + pem + "\n-----END EC PRIVATE KEY-----\n"));
    }

    private static Path write(Path file, Map<String, Object> fields) throws IOException {
        Files.createDirectories(Objects.requireNonNull(file.getParent()));
        Files.writeString(file, JSON.toJson(fields));
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }

    private synchronized void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getPath();
            paths.add(path);
            actions.forEach(Runnable::run);
            actions.clear();
            String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            Response response = faults.containsKey(path) ? faults.get(path) : respond(exchange, path, body);
            if (!response.error().isEmpty()) {
                exchange.getResponseHeaders().set("x-amzn-ErrorType", response.error());
            }
            byte[] bytes = response.body().getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(response.status(), bytes.length);
            exchange.getResponseBody().write(bytes);
        }
    }

    private Response respond(HttpExchange exchange, String path, String body) {
        Map<String, String> query = new HashMap<>();
        for (String pair :
                Objects.toString(exchange.getRequestURI().getRawQuery(), "").split("&", -1)) {
            String[] parts = pair.split("=", 2);
            query.put(parts[0], URLDecoder.decode(parts[parts.length - 1], StandardCharsets.UTF_8));
        }
        if (exchange.getRequestHeaders().containsKey("Authorization")) {
            return error(400, "ValidationException", "these requests are not signed");
        }
        return switch (path) {
            case "/federation/credentials" -> {
                String bearer = Objects.toString(exchange.getRequestHeaders().getFirst("x-amz-sso_bearer_token"), "");
                if (!bearer.startsWith("access") || !tokens.contains(bearer)) {
                    yield error(401, "UnauthorizedException", "Session token not found or invalid");
                }
                Map<String, Object> role = credentials("ASIA" + query.get("account_id") + query.get("role_name"));
                role.put("expiration", Instant.now().plusSeconds(3600).toEpochMilli());
                yield ok(Map.of("roleCredentials", role));
            }
            case "/client/register" -> {
                long expiry = Instant.now().plus(Duration.ofDays(30)).getEpochSecond();
                yield ok(Map.of("clientId", "client", "clientSecret", SECRET, "clientSecretExpiresAt", expiry));
            }
            case "/authorize", "/v1/authorize" -> {
                String back = query.get("redirect_uri") + "?code=" + token("code") + "&state=" + query.get("state");
                exchange.getResponseHeaders().set("Location", back);
                yield new Response(302, "", "signed in");
            }
            case "/token" -> {
                JsonObject request = JsonParser.parseString(body).getAsJsonObject();
                yield text(request, "clientSecret").equals(SECRET) && redeem(request)
                        ? ok(Map.of(
                                "accessToken",
                                token("access"),
                                "expiresIn",
                                lifetime.toSeconds(),
                                "refreshToken",
                                token("refresh")))
                        : error(400, "InvalidGrantException", "invalid_grant");
            }
            case "/v1/token" -> {
                if (!isProof(Objects.toString(exchange.getRequestHeaders().getFirst("DPoP"), ""))) {
                    yield error(400, "ValidationException", "INVALID_REQUEST");
                }
                yield redeem(JsonParser.parseString(body).getAsJsonObject())
                        ? ok(Map.of(
                                "accessToken", credentials(CONSOLE_KEY),
                                "tokenType", "aws_sigv4",
                                "expiresIn", lifetime.toSeconds(),
                                "refreshToken", token("refresh"),
                                "idToken", idToken()))
                        : error(401, "AccessDeniedException", "TOKEN_EXPIRED");
            }
            default -> error(404, "UnknownOperationException", path);
        };
    }

    private boolean redeem(JsonObject request) {
        boolean isRefresh = text(request, "grantType").equals("refresh_token");
        return !text(request, "clientId").isEmpty()
                && tokens.remove(text(request, isRefresh ? "refreshToken" : "code"));
    }

    /** Verifies a proof as in RFC 9449: its signature by the key in its header, its method and its URL. */
    private boolean isProof(String proof) {
        String[] parts = proof.split("\\.", -1);
        if (parts.length != 3) {
            return false;
        }
        JsonObject jwk = decode(parts[0]).getAsJsonObject("jwk");
        ECPoint point = new ECPoint(
                new BigInteger(1, Base64.getUrlDecoder().decode(text(jwk, "x"))),
                new BigInteger(1, Base64.getUrlDecoder().decode(text(jwk, "y"))));
        try {
            Signature signature = Signature.getInstance("SHA256withECDSAinP1363Format");
            signature.initVerify(KeyFactory.getInstance("EC")
                    .generatePublic(new ECPublicKeySpec(point, ((ECPublicKey) key.getPublic()).getParams())));
            signature.update((parts[0] + "." + parts[1]).getBytes(StandardCharsets.UTF_8));
            return signature.verify(Base64.getUrlDecoder().decode(parts[2]))
                    && text(decode(parts[1]), "htm").equals("POST")
                    && text(decode(parts[1]), "htu").equals(url() + "/v1/token");
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    private static JsonObject decode(String part) {
        return JsonParser.parseString(new String(Base64.getUrlDecoder().decode(part), StandardCharsets.UTF_8))
                .getAsJsonObject();
    }

    private static String idToken() {
        byte[] claims = JSON.toJson(Map.of("sub", LOGIN_SESSION)).getBytes(StandardCharsets.UTF_8);
        return "e30." + Base64.getUrlEncoder().withoutPadding().encodeToString(claims) + ".e30";
    }

    private String token(String kind) {
        String token = kind + SECRET + ++issued;
        tokens.add(token);
        return token;
    }

    private static Map<String, Object> credentials(String id) {
        return new HashMap<>(Map.of("accessKeyId", id, "secretAccessKey", SECRET, "sessionToken", SECRET));
    }

    private static String text(JsonObject object, String name) {
        return object.has(name) ? object.get(name).getAsString() : "";
    }

    private static String in(Duration time) {
        return Instant.now().plus(time).truncatedTo(ChronoUnit.SECONDS).toString();
    }

    private static Response ok(Map<String, Object> fields) {
        return new Response(200, "", JSON.toJson(fields));
    }

    private static Response error(int status, String code, String reason) {
        return new Response(status, code, JSON.toJson(Map.of("error", reason, "message", reason)));
    }

    private static KeyPair newKey() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
