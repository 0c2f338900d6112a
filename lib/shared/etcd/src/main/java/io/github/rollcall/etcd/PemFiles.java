package io.github.rollcall.etcd;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.TextFiles;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;

/**
 * A trusted CA, and a certificate with its key, in PEM files as etcd's tools read them. The files may be replaced meanwhile: each
 * connection reads them. Thread-safe.
 */
public final class PemFiles {
    /** Matches the start of a key in PKCS#8, or in the older PKCS#1 and SEC 1 formats that openssl still writes. */
    private static final Pattern KEY = Pattern.compile("-----BEGIN ((?:RSA |EC |ENCRYPTED )?PRIVATE KEY)-----");

    private static final Pattern CERTIFICATE = Pattern.compile("-----BEGIN (CERTIFICATE)-----");

    /** A distribution's bundle of all public CAs has less than 1 MiB. */
    private static final int LARGEST_FILE = 4 * 1024 * 1024;

    private static final int LARGEST_BLOCK = 128 * 1024;

    /** The text between a BEGIN line and the next END line. */
    private record Block(String label, String body) {
        /** Decodes the body. It rejects an indefinite length, which is not DER and which the JDK parses recursively. */
        byte[] der() {
            byte[] der = body.length() > LARGEST_BLOCK
                    ? new byte[0]
                    : Base64.getMimeDecoder().decode(body);
            if (der.length < 2 || der[0] != 0x30 || der[1] == (byte) 0x80) {
                throw new IllegalArgumentException("not a DER sequence of at most 96 KiB");
            }
            return der;
        }
    }

    /** How a key of each algorithm signs, where that is not called as the algorithm is. */
    private static final Map<String, String> SIGNATURES = Map.of("EC", "SHA256withECDSA", "RSA", "SHA256withRSA");

    private final Path cacert;
    private final Path cert;
    private final Path key;
    private JdkSslContext last;
    /** The pair that was tested last. The test needs a signature, which takes long in a JVM that has just started. */
    private List<Key> testedPair = List.of();

    private final OutageLog unreadable = new OutageLog(Log.of("etcd"));

    /** @param cacert null for the JDK's own @param cert null for none, else with its key */
    PemFiles(Path cacert, Path cert, Path key) {
        this.cacert = cacert;
        this.cert = cert;
        this.key = key;
    }

    /**
     * A context that trusts {@code cacert} and shows {@code cert}; each may be null, for what the JDK has.
     *
     * @throws RollcallException configuration, with the file's name, when one cannot be read
     */
    public static SSLContext sslContext(Path cacert, Path cert, Path key) {
        try {
            // Without files netty's classes would only cost time at the start.
            return cacert == null && cert == null
                    ? SSLContext.getDefault()
                    : new PemFiles(cacert, cert, key).read().context();
        } catch (NoSuchAlgorithmException e) {
            throw new RollcallException(ExitCode.CONFIG, "TLS cannot be set up: " + e.getMessage(), e);
        }
    }

    /** For a new connection: that of before where files are just being replaced. @throws RollcallException configuration, without one */
    synchronized JdkSslContext grpcContext() {
        try {
            last = read();
            unreadable.recovered();
        } catch (RollcallException f) {
            if (last == null) {
                throw f;
            }
            unreadable.failed(f, "using the certificates that were read before");
        }
        return last;
    }

    private JdkSslContext read() {
        SslContextBuilder ssl = GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK);
        // PKCS#12 would encrypt the key in memory, and take a tenth of a second for it at each start.
        ssl.keyStoreType("JKS");
        if (cacert != null) {
            ssl.trustManager(certificates(cacert));
        }
        if (cert != null) {
            List<X509Certificate> chain = certificates(cert);
            try {
                ssl.keyManager(privateKey(key, chain.get(0).getPublicKey()), chain);
            } catch (GeneralSecurityException | IllegalArgumentException e) {
                throw new RollcallException(
                        ExitCode.CONFIG, key + " is damaged, or not the key of the certificate in " + cert, e);
            }
        }
        try {
            return (JdkSslContext) ssl.build();
        } catch (SSLException e) {
            throw new RollcallException(ExitCode.CONFIG, "TLS cannot be set up: " + e.getMessage(), e);
        }
    }

    /** Returns the certificates in a PEM file. As etcd's own tools do, it skips everything else in the file, such as a key. */
    public static List<X509Certificate> certificates(Path file) {
        List<X509Certificate> found = new ArrayList<>();
        for (Block block : blocks(file, CERTIFICATE)) {
            try {
                byte[] der = block.der();
                found.add((X509Certificate)
                        CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der)));
            } catch (CertificateException | IllegalArgumentException e) {
                throw new RollcallException(ExitCode.CONFIG, file + " contains a damaged certificate", e);
            }
        }
        if (found.isEmpty()) {
            throw new RollcallException(
                    ExitCode.CONFIG, file + " contains no certificate: expected PEM, saved as UTF-8");
        }
        return found;
    }

    /** @param publicKey the certificate's: two files that are being replaced one after the other are no pair in between */
    private PrivateKey privateKey(Path file, PublicKey publicKey) throws GeneralSecurityException {
        List<Block> blocks = blocks(file, KEY);
        if (blocks.isEmpty()) {
            throw new RollcallException(
                    ExitCode.CONFIG, file + " contains no private key: expected PEM, saved as UTF-8");
        }
        Block block = blocks.get(0);
        if (block.label().startsWith("ENCRYPTED") || block.body().contains(",ENCRYPTED")) {
            throw new RollcallException(
                    ExitCode.CONFIG, file + " contains an encrypted key: decrypt it with openssl pkey -in " + file);
        }
        byte[] der = block.der();
        PrivateKey key = KeyFactory.getInstance(publicKey.getAlgorithm())
                .generatePrivate(
                        new PKCS8EncodedKeySpec(block.label().equals("PRIVATE KEY") ? der : pkcs8(der, publicKey)));
        if (!testedPair.equals(List.of(key, publicKey))) {
            requirePair(key, publicKey);
            testedPair = List.of(key, publicKey);
        }
        return key;
    }

    private static void requirePair(PrivateKey key, PublicKey publicKey) throws GeneralSecurityException {
        Signature signature = Signature.getInstance(SIGNATURES.getOrDefault(key.getAlgorithm(), key.getAlgorithm()));
        signature.initSign(key);
        signature.update((byte) 1);
        byte[] signed = signature.sign();
        signature.initVerify(publicKey);
        signature.update((byte) 1);
        if (!signature.verify(signed)) {
            throw new GeneralSecurityException("not a pair");
        }
    }

    /**
     * A PKCS#1 or SEC 1 key as PKCS#8 (RFC 5958) has it: version, algorithm with parameters, and the key itself. The algorithm is the
     * first part of what a certificate has of its public key (RFC 5280), and short.
     */
    private static byte[] pkcs8(byte[] key, PublicKey publicKey) {
        byte[] info = publicKey.getEncoded();
        int at = info[1] < 0 ? 2 + (info[1] & 0x7F) : 2;
        byte[] algorithm = Arrays.copyOfRange(info, at, at + 2 + info[at + 1]);
        return der(0x30, concat(new byte[] {2, 1, 0}, algorithm, der(4, key)));
    }

    private static byte[] der(int tag, byte[] content) {
        int n = content.length;
        byte[] length = n < 128
                ? new byte[] {(byte) n}
                : n < 256 ? new byte[] {(byte) 0x81, (byte) n} : new byte[] {(byte) 0x82, (byte) (n >> 8), (byte) n};
        return concat(new byte[] {(byte) tag}, length, content);
    }

    private static byte[] concat(byte[]... parts) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            all.writeBytes(part);
        }
        return all.toByteArray();
    }

    /** Finds the blocks in one pass over the file. Any text may stand between them. */
    private static List<Block> blocks(Path file, Pattern begin) {
        String text = read(file);
        List<Block> blocks = new ArrayList<>();
        Matcher start = begin.matcher(text);
        int end = 0;
        while (end >= 0 && start.find(end)) {
            end = text.indexOf("-----END", start.end());
            if (end >= 0) {
                blocks.add(new Block(start.group(1), text.substring(start.end(), end)));
            }
        }
        return blocks;
    }

    private static String read(Path file) {
        try {
            return TextFiles.decode(TextFiles.readBytes(file, LARGEST_FILE));
        } catch (RollcallException tooLarge) {
            throw new RollcallException(ExitCode.CONFIG, tooLarge.getMessage(), tooLarge);
        } catch (IOException e) {
            throw new RollcallException(ExitCode.CONFIG, "cannot read " + file + ": " + RollcallException.reason(e), e);
        }
    }
}
