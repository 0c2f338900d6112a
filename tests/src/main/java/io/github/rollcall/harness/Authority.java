package io.github.rollcall.harness;

import io.github.rollcall.etcd.PemFiles;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * A certificate authority that is built like a public one: a root and an intermediate certificate, with RSA keys of 2,048 bits.
 * Its trust stores contain the root and all certificates that this JVM trusts, so they take the usual time to read. Thread-safe.
 */
public final class Authority {
    private static final String NEW_CERTIFICATE = "openssl req -x509 -newkey rsa:2048 -nodes -days 2";
    private static final char[] PASSWORD = "changeit".toCharArray();

    private static Authority shared;

    private final Path folder;

    private Authority() throws IOException, GeneralSecurityException {
        folder = Files.createTempDirectory("rollcall-authority");
        Runtime.getRuntime().addShutdownHook(new Thread(() -> Servers.delete(folder)));
        create("root", "");
        create("intermediate", "-CA root.pem -CAkey root.key");
        writeTrustStores();
    }

    /** Returns the authority that all tests of this JVM share. */
    public static synchronized Authority shared() {
        if (shared == null) {
            try {
                shared = new Authority();
            } catch (IOException | GeneralSecurityException e) {
                throw new IllegalStateException(e);
            }
        }
        return shared;
    }

    /** Returns a command that trusts this authority, whether it is a tool, the AWS CLI or a script with boto3. */
    public ToolRunner trustedBy(ToolRunner command) {
        // ROLLCALL_JAVA_OPTIONS would start Java twice.
        return command.env("JAVA_TOOL_OPTIONS", "-Djavax.net.ssl.trustStore=" + folder.resolve("cacerts"))
                .env("AWS_CA_BUNDLE", folder.resolve("cacerts.pem").toString());
    }

    /** Returns a context that trusts this authority and presents a certificate for the host name. */
    public synchronized SSLContext contextFor(String host) {
        Path chain = folder.resolve(host + ".chain");
        if (!Files.exists(chain)) {
            create(
                    host,
                    "-CA intermediate.pem -CAkey intermediate.key -addext basicConstraints=critical,CA:FALSE"
                            + " -addext keyUsage=critical,digitalSignature,keyEncipherment"
                            + " -addext extendedKeyUsage=serverAuth -addext subjectAltName=DNS:" + host);
            try {
                Files.writeString(
                        chain,
                        Files.readString(folder.resolve(host + ".pem"))
                                + Files.readString(folder.resolve("intermediate.pem")));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return PemFiles.sslContext(folder.resolve("root.pem"), chain, folder.resolve(host + ".key"));
    }

    private void create(String name, String options) {
        String usage = options.contains("keyUsage") ? "" : " -addext keyUsage=critical,keyCertSign,cRLSign";
        String line =
                "%s -subj /CN=%s -keyout %2$s.key -out %2$s.pem%s %s".formatted(NEW_CERTIFICATE, name, usage, options);
        Run run = ToolRunner.command(line.strip().split(" ", -1)).start(folder, "");
        if (run.exit() != 0) {
            throw new IllegalStateException(run.toString());
        }
    }

    private void writeTrustStores() throws IOException, GeneralSecurityException {
        TrustManagerFactory usual = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        usual.init((KeyStore) null);
        List<X509Certificate> trusted =
                new ArrayList<>(List.of(((X509TrustManager) usual.getTrustManagers()[0]).getAcceptedIssuers()));
        trusted.addAll(PemFiles.certificates(folder.resolve("root.pem")));
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        StringBuilder pem = new StringBuilder();
        for (X509Certificate certificate : trusted) {
            store.setCertificateEntry("ca" + store.size(), certificate);
            pem.append("-----BEGIN CERTIFICATE-----\n")
                    .append(Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(certificate.getEncoded()))
                    .append("\n-----END CERTIFICATE-----\n");
        }
        try (OutputStream out = Files.newOutputStream(folder.resolve("cacerts"))) {
            store.store(out, PASSWORD);
        }
        Files.writeString(folder.resolve("cacerts.pem"), pem);
    }
}
