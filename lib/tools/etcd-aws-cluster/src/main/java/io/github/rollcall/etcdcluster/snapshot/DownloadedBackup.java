package io.github.rollcall.etcdcluster.snapshot;

import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/**
 * A downloaded backup whose digest and structure are sound.
 *
 * @param data what the check of the structure found
 */
@NullMarked
public record DownloadedBackup(Path file, DatabaseSummary data) {}
