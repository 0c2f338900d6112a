package io.github.rollcall.etcdcluster.files;

import io.github.rollcall.etcd.internal.Runbooks;
import io.github.rollcall.etcdcluster.snapshot.DamagedDatabaseException;
import io.github.rollcall.etcdcluster.snapshot.DatabaseCheck;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/**
 * Protects the data of Debian's etcd package, which is in the folder {@code default} of this tool's usual data directory. The
 * package starts etcd at its installation, so that folder often has a member that never had a key.
 */
@NullMarked
public final class PackageData {
    private PackageData() {}

    /** Throws a configuration error unless that folder is known never to have had a key. */
    public static void requireUnused(Path dataDir) {
        Path folder = dataDir.resolve("default");
        Path database = folder.resolve(DataDirectory.DATABASE);
        try {
            // Each change of a key raises the revision, which starts at 1.
            if (Files.isDirectory(folder)
                    && !Files.notExists(database)
                    && Files.size(database) > 0
                    && DatabaseCheck.check(database).revision() > 1) {
                throw refusal(folder, "has etcd data");
            }
        } catch (DamagedDatabaseException e) {
            throw refusal(folder, "has etcd data that cannot be read (" + e.getMessage() + ")");
        } catch (IOException e) {
            throw refusal(folder, "may have etcd data, and cannot be read (" + RollcallException.reason(e) + ")");
        }
    }

    private static RollcallException refusal(Path folder, String finding) {
        return RollcallException.withRemedy(
                ExitCode.CONFIG,
                folder + " " + finding + ", which a new cluster would not have",
                "to use that data, set ETCD_DATA_DIR=" + folder + ". Otherwise see " + Runbooks.EXISTING_DATA,
                null);
    }
}
