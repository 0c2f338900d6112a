package io.github.rollcall.install;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Publishes the shell script that installs bundles. User data has the script's digest, and the script has the digests of the
 * bundles. Both are downloaded from a folder in which a file's name is its digest, so a later publication never replaces a file
 * that existing user data refers to.
 */
@NullMarked
final class InstallerScript {
    /** The name of the newest script in a publication. */
    static final String NAME = "install.sh";

    /** The folder of the files that are named by their digest. */
    static final String BY_DIGEST = "sha256";

    private InstallerScript() {}

    /**
     * Writes the script for all bundles of a version that a publication has, whatever their architecture.
     *
     * @param url the publication's address, without characters that are special in a shell
     * @return the script's SHA-256 digest
     */
    static String publish(Path folder, String url, String version) throws IOException {
        Pattern ofVersion = Pattern.compile("[a-z][a-z0-9-]*-" + Pattern.quote(version) + "-linux-\\w+\\.tar\\.gz");
        StringBuilder bundles = new StringBuilder();
        for (Path bundle : Folders.list(Folders.make(folder.resolve("bundles"))).stream()
                .sorted()
                .toList()) {
            String name = bundle.getFileName().toString();
            if (ofVersion.matcher(name).matches()) {
                bundles.append(store(folder, bundle) + "  " + name + "\n");
            }
        }
        String script =
                Templates.fill(NAME, Map.of("@VERSION@", version, "@URL@", url, "@BUNDLES@", bundles.toString()));
        Folders.write(folder.resolve(NAME), script);
        return store(folder, folder.resolve(NAME));
    }

    /** Copies a file to the name of its digest, unless an intact copy exists, and returns the digest. */
    private static String store(Path folder, Path source) throws IOException {
        MessageDigest sha256;
        try {
            sha256 = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
        // A bundle may be larger than the heap allows.
        try (InputStream content = new DigestInputStream(Files.newInputStream(source), sha256)) {
            content.transferTo(OutputStream.nullOutputStream());
        }
        String digest = HexFormat.of().formatHex(sha256.digest());
        Path file = Folders.make(folder.resolve(BY_DIGEST)).resolve(digest);
        if (!Files.exists(file) || Files.mismatch(source, file) != -1) {
            Path next = Files.copy(source, Folders.next(file), StandardCopyOption.REPLACE_EXISTING);
            Files.setPosixFilePermissions(next, PosixFilePermissions.fromString("rw-r--r--"));
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        }
        return digest;
    }
}
