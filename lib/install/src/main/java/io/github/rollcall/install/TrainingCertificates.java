package io.github.rollcall.install;

import io.github.rollcall.install.internal.TrainingPlan;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.NullMarked;

/**
 * A certificate authority and a certificate for loopback, which let a training run load the classes of TLS. They are created for
 * one training and deleted with its folder. Only the training's own processes trust them.
 */
@NullMarked
final class TrainingCertificates {
    /** Makes a JVM that runs in the folder trust this authority, and no other. */
    static final String TRUST_OPTION = "-Djavax.net.ssl.trustStore=authority.jks";

    /** The key store is as secret as the PEM file beside it, but keytool requires a password. */
    private static final String PASSWORD = "training";

    private TrainingCertificates() {}

    /**
     * Writes the trust store and the PEM files that {@link TrainingPlan} names.
     *
     * @return the context for a server
     * @throws IOException if the JDK cannot create or use the keys
     */
    static SSLContext create(Path folder) throws IOException, InterruptedException {
        Path file = folder.resolve("keys.jks");
        Files.deleteIfExists(file);
        // AWS's certificates have RSA keys, and many of etcd's have EC keys, so the chain has one of each.
        generate(file, "authority", "-keyalg EC -groupname secp256r1 -ext bc:c -ext ku:c=keyCertSign");
        generate(
                file,
                "loopback",
                "-keyalg RSA -keysize 2048 -signer authority -ext san=dns:localhost,ip:127.0.0.1"
                        + " -ext ku:c=digitalSignature,keyEncipherment -ext eku=serverAuth,clientAuth");
        try (InputStream in = Files.newInputStream(file)) {
            char[] password = PASSWORD.toCharArray();
            KeyStore keys = KeyStore.getInstance("JKS");
            keys.load(in, password);
            Certificate authority = keys.getCertificate("authority");
            writeTrustStore(folder.resolve("authority.jks"), authority);
            writePem(folder.resolve(TrainingPlan.AUTHORITY_FILE), "CERTIFICATE", authority.getEncoded());
            writePem(
                    folder.resolve(TrainingPlan.CERTIFICATE_FILE),
                    "CERTIFICATE",
                    keys.getCertificate("loopback").getEncoded());
            writePem(
                    folder.resolve(TrainingPlan.KEY_FILE),
                    "PRIVATE KEY",
                    keys.getKey("loopback", password).getEncoded());
            keys.deleteEntry("authority");
            KeyManagerFactory managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            managers.init(keys, password);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(managers.getKeyManagers(), null, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static void generate(Path file, String name, String options) throws IOException, InterruptedException {
        List<String> line = new ArrayList<>(List.of(JavaCommand.OWN_HOME + "/bin/keytool", "-genkeypair"));
        line.addAll(List.of("-keystore", file.toString(), "-storetype", "JKS"));
        line.addAll(List.of("-storepass", PASSWORD, "-keypass", PASSWORD));
        // The clock of a new instance may still be corrected.
        line.addAll(List.of("-alias", name, "-dname", "CN=" + name, "-startdate", "-1d", "-validity", "2"));
        line.addAll(List.of(options.split(" ", -1)));
        Program.run(line);
    }

    private static void writeTrustStore(Path file, Certificate authority) throws IOException, GeneralSecurityException {
        KeyStore trusted = KeyStore.getInstance("JKS");
        trusted.load(null, null);
        trusted.setCertificateEntry("authority", authority);
        try (OutputStream out = Files.newOutputStream(file)) {
            trusted.store(out, PASSWORD.toCharArray());
        }
    }

    private static void writePem(Path file, String label, byte[] content) throws IOException {
        String body = Base64.getMimeEncoder().encodeToString(content);
        Files.writeString(file, "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n");
    }
}
