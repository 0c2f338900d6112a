package io.github.rollcall.etcdcluster.backup;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.endpoints.S3EndpointProvider;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Object;

/** Stores backups as objects directly below a prefix of an S3 bucket. The client is created by the first call. Thread-safe. */
@NullMarked
final class S3BackupStore implements BackupStore {
    /** This user metadata marks the objects that Rollcall wrote. Retention deletes no others. */
    private static final String MARKER = "rollcall-backup";

    private static final String FORMAT = "1";

    private final AwsClients clients;
    private final BackupLocation location;
    private final @Nullable String kmsKey;

    private S3BackupStore(AwsClients clients, BackupLocation location, @Nullable String kmsKey) {
        this.clients = clients;
        this.location = location;
        this.kmsKey = kmsKey;
    }

    /** Returns the interface type, so that verifying a caller does not load this class or the S3 SDK. */
    static BackupStore open(AwsClients clients, BackupLocation location, @Nullable String kmsKey) {
        return new S3BackupStore(clients, location, kmsKey);
    }

    @Override
    public String url() {
        return location.url();
    }

    @Override
    public List<Backup> list() {
        return call("list the backups in " + url(), s3 -> {
            List<Backup> backups = new ArrayList<>();
            Set<String> tokens = new HashSet<>();
            String token = null;
            do {
                ListObjectsV2Response page = page(s3, token);
                for (S3Object object : page.contents()) {
                    Backup.parse(location.prefix(), object.key(), object.size()).ifPresent(backups::add);
                }
                token = page.isTruncated() ? page.nextContinuationToken() : null;
                if (page.isTruncated() && (token == null || !tokens.add(token))) {
                    throw AwsErrors.foreign("a truncated listing without a new continuation token");
                }
            } while (token != null);
            return backups.stream().sorted(Backup.NEWEST_FIRST).toList();
        });
    }

    @Override
    public void download(Backup backup, Path file) {
        try {
            Files.deleteIfExists(file);
            try (FileChannel channel = FileChannel.open(
                    file,
                    Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))) {
                FileRange content = call("download " + url(backup), s3 -> {
                    FileRange destination = new FileRange(channel, 0, backup.size());
                    new S3Transfer(s3, location.bucket(), backup.key()).download(destination);
                    return destination;
                });
                verify(backup, content);
            }
        } catch (IOException e) {
            discard(file);
            throw RollcallException.of(ExitCode.CONFIG, "cannot write the downloaded backup", e);
        } catch (RuntimeException e) {
            discard(file);
            throw e;
        }
    }

    @Override
    public Backup upload(Snapshot snapshot) {
        Backup backup = Backup.of(location.prefix(), snapshot);
        return call("upload the backup to " + url(), s3 -> {
            new S3Transfer(s3, location.bucket(), backup.key())
                    .upload(snapshot.content(), Map.of(MARKER, FORMAT), kmsKey);
            Long stored = head(s3, backup).contentLength();
            if (stored == null || stored != backup.size()) {
                throw new RollcallException(
                        ExitCode.UNAVAILABLE, "S3 reports " + stored + " bytes instead of " + backup.size());
            }
            return backup;
        });
    }

    @Override
    public boolean delete(Backup backup) {
        return call("delete " + url(backup), s3 -> {
            try {
                if (!FORMAT.equals(head(s3, backup).metadata().get(MARKER))) {
                    return false;
                }
            } catch (NoSuchKeyException e) {
                // Another node has deleted it since the listing.
                return true;
            }
            s3.deleteObject(request -> request.bucket(location.bucket()).key(backup.key()));
            return true;
        });
    }

    private ListObjectsV2Response page(S3Client s3, @Nullable String token) {
        ListObjectsV2Response page = s3.listObjectsV2(request -> request.bucket(location.bucket())
                .prefix(location.prefix())
                .delimiter("/")
                .continuationToken(token));
        // The SDK parses any XML, such as a proxy's page, as an empty listing.
        if (page.name() == null || page.isTruncated() == null) {
            throw AwsErrors.foreign("the response is not a bucket listing");
        }
        return page;
    }

    private HeadObjectResponse head(S3Client s3, Backup backup) {
        return s3.headObject(request -> request.bucket(location.bucket()).key(backup.key()));
    }

    private void verify(Backup backup, FileRange content) throws IOException {
        SnapshotDigest check = new SnapshotDigest();
        content.copyTo(check);
        if (check.verified()
                .filter(digest -> digest.startsWith(backup.digest()))
                .isEmpty()) {
            throw new RollcallException(
                    ExitCode.DATA,
                    "the backup " + url(backup) + " is damaged: its content does not match its digest;"
                            + " choose another one from --list-backups and pass its key to --restore");
        }
    }

    private String url(Backup backup) {
        return url() + "/" + backup.name();
    }

    private <T> T call(String purpose, Function<S3Client, T> request) {
        try {
            return AwsErrors.translate(() -> request.apply(client()));
        } catch (RollcallException e) {
            // The SDK wraps failures that occur while a response is being written to the file.
            RollcallException failure =
                    e.getCause() != null && e.getCause().getCause() instanceof RollcallException local ? local : e;
            throw new RollcallException(
                    failure.exit(), "cannot " + purpose + ": " + failure.getMessage(), failure.getCause());
        }
    }

    private S3Client client() {
        S3EndpointProvider standard = S3EndpointProvider.defaultProvider();
        return clients.client(S3Client.builder()
                // A bucket in another region also survives the loss of this one.
                .crossRegionAccessEnabled(true)
                // Like the AWS CLI, put the bucket in the path if a custom endpoint is configured.
                .endpointProvider((S3EndpointProvider) parameters -> standard.resolveEndpoint(
                        parameters.endpoint() == null
                                ? parameters
                                : parameters.toBuilder().forcePathStyle(true).build()))
                // Uploads carry a precomputed checksum, and downloads are verified against etcd's digest.
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .serviceConfiguration(configuration -> configuration.chunkedEncodingEnabled(false)));
    }

    private static void discard(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            Log.of("backup").trace(e);
        }
    }
}
