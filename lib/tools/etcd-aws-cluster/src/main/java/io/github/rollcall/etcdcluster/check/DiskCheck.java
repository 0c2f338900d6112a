package io.github.rollcall.etcdcluster.check;

import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.etcdcluster.files.OutputFile;
import io.github.rollcall.etcdcluster.snapshot.Sizes;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/** Checks folders and their free space without writing to them. */
@NullMarked
public final class DiskCheck {
    private DiskCheck() {}

    /** Checks that {@code --backup-temp-dir} exists and that this user can write to it. */
    public static Finding temporaryFolder(Path folder) {
        return Files.isDirectory(folder) && Files.isWritable(folder)
                ? Finding.ok(folder + " is writable for " + System.getProperty("user.name"))
                : Finding.failed(
                        ExitCode.CONFIG,
                        folder + " is not a writable directory",
                        "set --backup-temp-dir, and add it to the unit's ReadWritePaths=");
    }

    /** Checks the file of {@code --output}, as a run does before it changes anything. */
    public static Finding output(Path file) {
        try {
            OutputFile.of(file).checkWritable();
            return Finding.ok(file + " is writable");
        } catch (RollcallException e) {
            Path folder = file.toAbsolutePath().normalize().getParent();
            if (folder != null
                    && (folder.startsWith("/run") || folder.startsWith("/var/run"))
                    && Files.notExists(folder)) {
                return Finding.notChecked(
                        folder + " does not exist; systemd creates a unit's RuntimeDirectory= when the unit starts",
                        "use --check-unit UNIT");
            }
            return Finding.failed(e, "create the directory for this user, or correct --output");
        }
    }

    /** Checks the free space of the file system on which the folder is, or would be created. */
    public static Finding space(Path folder, long needed) {
        Path existing = folder.toAbsolutePath();
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        try {
            long free = Files.getFileStore(existing).getUsableSpace();
            String detail = "%s has %s free and needs %s".formatted(folder, Sizes.format(free), Sizes.format(needed));
            return free >= needed
                    ? Finding.ok(detail)
                    : Finding.failed(ExitCode.CONFIG, detail, "free some space, or use a larger disk");
        } catch (IOException e) {
            return Finding.failed(RollcallException.of(ExitCode.CONFIG, "cannot read the free space", e));
        }
    }
}
