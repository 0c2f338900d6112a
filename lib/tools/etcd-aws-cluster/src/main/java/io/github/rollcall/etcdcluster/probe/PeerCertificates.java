package io.github.rollcall.etcdcluster.probe;

import io.github.rollcall.etcd.PemFiles;
import io.github.rollcall.etcdcluster.probe.PeerTls.PemPaths;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Provides the TLS sockets for peer ports, and reads the certificate files again after they have changed. While the files are
 * unusable, such as between the replacement of a certificate and of its key, the previous ones stay in use. Thread-safe.
 */
@NullMarked
final class PeerCertificates {
    private final PemPaths files;
    private final OutageLog unusable = new OutageLog(Log.of("peer-tls"));
    private List<Map<String, Object>> loadedVersions;
    private SSLSocketFactory sockets;

    /**
     * Reads the files.
     *
     * @throws RollcallException a configuration error if a file cannot be used
     */
    PeerCertificates(PemPaths files) {
        this.files = files;
        loadedVersions = versions();
        sockets = load();
    }

    synchronized SSLSocketFactory sockets() {
        // The versions are taken first, so that a change during the loading is noticed by the next call.
        List<Map<String, Object>> current = versions();
        if (!current.equals(loadedVersions)) {
            try {
                sockets = load();
                loadedVersions = current;
                unusable.recovered();
            } catch (RollcallException e) {
                unusable.failed(e, "using the certificates that were read before");
            }
        }
        return sockets;
    }

    private SSLSocketFactory load() {
        return PemFiles.sslContext(files.cacert(), files.cert(), files.key()).getSocketFactory();
    }

    private List<Map<String, Object>> versions() {
        return Stream.of(files.cacert(), files.cert(), files.key())
                .map(PeerCertificates::version)
                .toList();
    }

    /** Returns attributes that change with the content. A pipe has none, because it can be read only once. */
    private static Map<String, Object> version(@Nullable Path file) {
        try {
            return file != null && Files.isRegularFile(file)
                    ? Files.readAttributes(file, "unix:ino,size,ctime")
                    : Map.of();
        } catch (IOException e) {
            // Loading the file reports the reason.
            return Map.of();
        }
    }
}
