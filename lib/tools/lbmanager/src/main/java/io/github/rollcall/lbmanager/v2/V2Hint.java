package io.github.rollcall.lbmanager.v2;

import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Explains an empty configuration whose keys were written with etcd's v2 API. */
@NullMarked
public final class V2Hint {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private V2Hint() {}

    /** Returns a warning if the v2 API has keys below the path. It returns nothing if that API cannot be read. */
    public static Optional<String> find(EtcdOptions etcd, String path) {
        try {
            return new V2Client(etcd, List.of(), path, TIMEOUT)
                    .list()
                    .keys()
                    .filter(found -> !found.isEmpty())
                    .map(found -> "etcd has " + found.size() + (found.size() == 1 ? " key" : " keys") + " under "
                            + path
                            + " in its v2 API, which lbmanager does not read; before you copy them with 'lbmanager import-v2',"
                            + " read docs/import-v2.md#migrating");
        } catch (RollcallException e) {
            Log.of("etcd").debug("not checking for v2 keys: " + e.getMessage());
            return Optional.empty();
        }
    }
}
