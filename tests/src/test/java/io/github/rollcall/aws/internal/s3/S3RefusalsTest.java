package io.github.rollcall.aws.internal.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.s3.EarlyS3.Response;
import io.github.rollcall.ec2.InstanceMetadataClient;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the responses of S3 that moto does not give. */
class S3RefusalsTest {
    private static final int SMALL = 20_000;
    private static final int LARGER_THAN_SOCKET_BUFFERS = 12 << 20;
    private static final int TWO_PARTS = (32 << 20) + 1;

    private final AtomicLong counted = new AtomicLong();

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(ints = {SMALL, LARGER_THAN_SOCKET_BUFFERS, TWO_PARTS})
    void anUploadFollowsTheBucketToItsRegion(int size) throws IOException {
        Response redirect = new Response(
                301, "x-amz-bucket-region: eu-central-1\r\n", "<Error><Code>PermanentRedirect</Code></Error>");
        try (EarlyS3 s3 =
                new EarlyS3(request -> Optional.of(redirect).filter(r -> !request.isSignedFor("eu-central-1")))) {
            upload(s3, size);

            assertThat(s3.accepted.stream()
                            .filter(request -> request.method().equals("PUT"))
                            .mapToLong(EarlyS3.Request::length)
                            .sum())
                    .isEqualTo(size);
            assertThat(counted)
                    .as("the progress, in which repeated bytes count once")
                    .hasValue(size);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "404, NoSuchBucket, 78, the bucket does not exist",
        "400, KMS.NotFoundException, 78, region of the bucket",
        "403, AccessDenied, 77, the reason",
        "501, NotImplemented, 78, add --no-sse"
    })
    void aRefusedUploadKeepsItsReason(int status, String code, int exit, String text) throws IOException {
        try (EarlyS3 s3 = new EarlyS3(request -> Optional.of(Response.error(status, code, "the reason")))) {
            for (int size : new int[] {SMALL, LARGER_THAN_SOCKET_BUFFERS, TWO_PARTS}) {
                RollcallException failure = catchThrowableOfType(RollcallException.class, () -> upload(s3, size));

                assertThat(failure).hasMessageContainingAll(code, text);
                assertThat(failure.exit()).isEqualTo(exit);
            }
        }
    }

    @Test
    void aRefusedPartKeepsItsReasonAndAbortsTheUpload() throws IOException {
        Response refusal = Response.error(403, "AccessDenied", "not authorized to perform kms:Decrypt");
        try (EarlyS3 s3 = new EarlyS3(
                request -> Optional.of(refusal).filter(r -> request.method().equals("PUT")))) {
            assertThatThrownBy(() -> upload(s3, TWO_PARTS)).hasMessageContaining("kms:Decrypt");

            assertThat(s3.accepted).extracting(EarlyS3.Request::method).containsExactly("POST", "DELETE");
        }
    }

    @Test
    void anArchivedObjectIsNotAPermissionError() throws IOException {
        Response archived = Response.error(403, "InvalidObjectState", "The operation is not valid");
        try (EarlyS3 s3 = new EarlyS3(request -> Optional.of(archived));
                FileChannel file = file(1)) {
            RollcallException failure = catchThrowableOfType(
                    RollcallException.class,
                    () -> bucket(s3.url()).download("key", new FileRange(file, 0, 1), bytes -> {}));

            assertThat(failure).hasMessageContaining("archived").hasMessageNotContaining("credentials");
            assertThat(failure.exit()).isEqualTo(78);
        }
    }

    @Test
    void aFullDiskIsNotANetworkFailure() throws IOException {
        try (EarlyS3 s3 = new EarlyS3(request -> Optional.of(new Response(200, "ETag: \"etag\"\r\n", "data")));
                FileChannel full = FileChannel.open(Path.of("/dev/full"), StandardOpenOption.WRITE)) {
            assertThatThrownBy(() -> bucket(s3.url()).download("key", new FileRange(full, 0, 4), bytes -> {}))
                    .isInstanceOf(IOException.class);
        }
    }

    @Test
    void namesOfMetadataHaveNoCase() throws IOException {
        Response head = new Response(200, "ETag: \"etag\"\r\nX-Amz-Meta-Rollcall-Backup: 1\r\n", "");
        try (EarlyS3 s3 = new EarlyS3(request -> Optional.of(head))) {
            assertThat(bucket(s3.url()).head("key").orElseThrow().metadata()).isEqualTo(Map.of("rollcall-backup", "1"));
        }
    }

    @Test
    void conditionalRequestsHaveThreeOutcomes() throws IOException {
        try (EarlyS3 s3 = new EarlyS3(request -> switch (request.target()) {
            case "/backups/taken" -> Optional.of(Response.error(412, "PreconditionFailed", ""));
            case "/backups/deleted" -> Optional.of(Response.error(404, "NoSuchKey", ""));
            case "/backups/racing" -> Optional.of(Response.error(409, "ConditionalRequestConflict", ""));
            default -> Optional.empty();
        })) {
            S3Bucket bucket = bucket(s3.url());

            assertThat(bucket.create("free", "a")).isEqualTo(new S3Bucket.Outcome.Applied("\"etag\""));
            assertThat(s3.accepted.get(0).headers()).containsEntry("if-none-match", "*");
            assertThat(bucket.create("taken", "a")).isEqualTo(new S3Bucket.Outcome.ConditionFailed());
            assertThat(bucket.replace("deleted", "a", "etag")).isEqualTo(new S3Bucket.Outcome.ConditionFailed());
            assertThat(bucket.delete("racing", "etag")).isEqualTo(new S3Bucket.Outcome.Conflict());
            assertThat(bucket.read("deleted")).isEmpty();
        }
    }

    private void upload(EarlyS3 s3, int size) throws IOException {
        try (FileChannel file = file(size)) {
            bucket(s3.url()).upload("key", new FileRange(file, 0, size), Map.of(), counted::addAndGet);
        }
    }

    private FileChannel file(int size) throws IOException {
        FileChannel file = FileChannel.open(
                folder.resolve("file" + size),
                StandardOpenOption.CREATE,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE);
        file.write(ByteBuffer.allocate(1), size - 1L);
        return file;
    }

    private static S3Bucket bucket(URI endpoint) {
        AwsClients.Settings settings = new AwsClients.Settings("us-east-1", endpoint, Duration.ofSeconds(60), 0);
        Map<String, String> environment = Map.of("AWS_EC2_METADATA_DISABLED", "true");
        AwsClients clients = new AwsClients(settings, new InstanceMetadataClient(environment), environment);
        return new S3Bucket(clients, "backups", new Encryption.S3Managed());
    }
}
