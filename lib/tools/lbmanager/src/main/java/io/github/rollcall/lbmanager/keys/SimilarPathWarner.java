package io.github.rollcall.lbmanager.keys;

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Logs one warning for each result of {@link SimilarPaths}. It is not thread-safe. */
@NullMarked
public final class SimilarPathWarner {
    private final Log log = Log.of("lbmanager");
    private final EtcdConnection etcd;
    private final String configPath;
    private final Set<String> reported = new HashSet<>();

    public SimilarPathWarner(EtcdConnection etcd, String configPath) {
        this.etcd = etcd;
        this.configPath = configPath;
    }

    /** Searches once. A failure is not reported, because lbmanager does not need access to other paths. */
    public void search() {
        try {
            for (String path : SimilarPaths.find(etcd, configPath)) {
                if (reported.add(path)) {
                    log.warn(SimilarPaths.describe(path, configPath) + "; " + ManagerRemedies.KEYS);
                }
            }
        } catch (RollcallException e) {
            log.debug("not searching for keys below similar paths: " + e.getMessage());
        }
    }
}
