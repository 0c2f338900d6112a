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
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * A published shell script that installs bundles. User data has the script's digest, and the script has the digests of the
 * bundles. Both are downloaded under names that a later publication never replaces, so existing user data keeps working.
 *
 * @param digest the script's SHA-256 digest
 * @param pathInUserData the script's path below the URL, as a shell word in which {@code $digest} is the digest
 */
@NullMarked
record InstallerScript(PublicationUrl url, String version, String digest, String pathInUserData) {
    /** The name of the newest script in a publication. */
    static final String NAME = "install.sh";

    /** The folder of the files that are named by their digest. */
    static final String BY_DIGEST = "sha256";

    /** Writes the script for a web server. A version can be published there again, so each file is named by its digest. */
    static InstallerScript publish(Path folder, PublicationUrl url, String version) throws IOException {
        StringBuilder digests = new StringBuilder();
        for (Path bundle : bundlesIn(Folders.make(folder.resolve("bundles")), version)) {
            digests.append(store(folder, bundle) + "  " + bundle.getFileName() + "\n");
        }
        Folders.write(folder.resolve(NAME), text(url, version, "digest", digests));
        return new InstallerScript(url, version, store(folder, folder.resolve(NAME)), BY_DIGEST + "/$digest");
    }

    /** Writes the script for a release. A release has no folders and is published once, so each file is named by its version. */
    static InstallerScript release(Path folder, PublicationUrl url, String version) throws IOException {
        StringBuilder digests = new StringBuilder();
        for (Path bundle : bundlesIn(folder, version)) {
            digests.append(digest(bundle) + "  " + bundle.getFileName() + "\n");
        }
        String script = text(url, version, "version", digests);
        String ofVersion = "install-" + version + ".sh";
        Folders.write(folder.resolve(NAME), script);
        Folders.write(folder.resolve(ofVersion), script);
        return new InstallerScript(url, version, digest(folder.resolve(NAME)), ofVersion);
    }

    /** Returns the bundles of a version that a folder has, whatever their architecture. */
    static List<Path> bundlesIn(Path folder, String version) throws IOException {
        Pattern ofVersion = Pattern.compile("[a-z][a-z0-9-]*-" + Pattern.quote(version) + "-linux-\\w+\\.tar\\.gz");
        return Folders.list(folder).stream()
                .filter(file -> ofVersion.matcher(file.getFileName().toString()).matches())
                .sorted()
                .toList();
    }

    private static String text(PublicationUrl url, String version, String namedBy, CharSequence digests)
            throws IOException {
        return Templates.fill(
                NAME,
                Map.of(
                        "@VERSION@",
                        version,
                        "@URL@",
                        url.word(),
                        "@NAMED_BY@",
                        namedBy,
                        "@BUNDLES@",
                        digests.toString()));
    }

    /** Returns a file's SHA-256 digest. */
    static String digest(Path file) throws IOException {
        MessageDigest sha256;
        try {
            sha256 = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
        // A bundle may be larger than the heap allows.
        try (InputStream content = new DigestInputStream(Files.newInputStream(file), sha256)) {
            content.transferTo(OutputStream.nullOutputStream());
        }
        return HexFormat.of().formatHex(sha256.digest());
    }

    /** Copies a file to the name of its digest, unless an intact copy exists, and returns the digest. */
    private static String store(Path folder, Path source) throws IOException {
        String digest = digest(source);
        Path file = Folders.make(folder.resolve(BY_DIGEST)).resolve(digest);
        if (!Files.exists(file) || Files.mismatch(source, file) != -1) {
            Path next = Files.copy(source, Folders.next(file), StandardCopyOption.REPLACE_EXISTING);
            Files.setPosixFilePermissions(next, PosixFilePermissions.fromString("rw-r--r--"));
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        }
        return digest;
    }
}
