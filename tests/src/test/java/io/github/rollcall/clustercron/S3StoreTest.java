package io.github.rollcall.clustercron;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.s3.S3Options;
import io.github.rollcall.clustercron.internal.ClusterJobs;
import io.github.rollcall.clustercron.internal.history.Expectation;
import io.github.rollcall.clustercron.internal.history.JobState;
import io.github.rollcall.clustercron.internal.history.JobStatus;
import io.github.rollcall.clustercron.internal.history.RunIdentity;
import io.github.rollcall.clustercron.internal.run.RunResult;
import io.github.rollcall.clustercron.internal.s3.S3JobStore;
import io.github.rollcall.clustercron.internal.s3.S3StoreSettings;
import io.github.rollcall.clustercron.internal.slot.Slot;
import io.github.rollcall.clustercron.internal.slot.SlotLength;
import io.github.rollcall.clustercron.internal.store.JobStore;
import io.github.rollcall.clustercron.internal.store.Recording;
import io.github.rollcall.clustercron.internal.store.StoreRetry;
import io.github.rollcall.ec2.InstanceMetadataClient;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.S3Proxy;
import io.github.rollcall.harness.S3Proxy.Fault;
import io.github.rollcall.tool.Shutdown;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Object;

/** The jobs in S3. */
class S3StoreTest extends StoreContract {
    private static final String CLAIM = "PUT .*/slots/.*";
    static final S3Client S3 = Moto.shared().client(S3Client.builder().forcePathStyle(true));

    private final S3Proxy proxy = S3Proxy.before(Moto.shared());
    private final String bucket = Moto.name("jobs");
    private final JobStore store = new S3JobStore(aws(), S3StoreSettings.parse("--store", name(), new S3Options()));

    S3StoreTest() {
        S3.createBucket(request -> request.bucket(bucket));
    }

    @AfterEach
    void stop() {
        proxy.close();
    }

    @Override
    String name() {
        return "s3://" + bucket + "/cron";
    }

    @Override
    InProcess withStore(InProcess tool) {
        return tool.env("CLUSTERCRON_STORE", name() + "/");
    }

    @Override
    URI awsUrl() {
        return proxy.url();
    }

    @Override
    JobStore store() {
        return store;
    }

    @Override
    ClusterJobs scripting(String instance) {
        return new ClusterJobs(this::aws, () -> identity(instance), () -> {
            throw new AssertionError("etcd is not needed");
        });
    }

    @Override
    void loseClaimResponse() {
        proxy.on(CLAIM, Fault.CONFLICT, Fault.LOSE_RESPONSE);
    }

    @Override
    void injectFault(Random random) {
        String request = List.of(CLAIM, CLAIM, "PUT .*/status", "DELETE .*").get(random.nextInt(4));
        proxy.on(
                request,
                List.of(Fault.LOSE_REQUEST, Fault.LOSE_RESPONSE, Fault.CONFLICT).get(random.nextInt(3)));
    }

    private List<String> keys(String prefix) {
        return S3.listObjectsV2(request -> request.bucket(bucket).prefix("cron/" + prefix)).contents().stream()
                .map(S3Object::key)
                .toList();
    }

    private static Slot slot(String job, String length) {
        return Slot.at(Instant.now(), job, SlotLength.parse(length), ZoneOffset.UTC);
    }

    @Test
    void aMissingBucketIsAnErrorAndNotAnEmptyStore() {
        Run run = job(ONCE + " --store s3://no-such-bucket", "touch ran");

        assertThat(run.exit()).isEqualTo(78);
        assertThat(run.err()).contains("s3://no-such-bucket/slots/report/", "does not exist");
        assertThat(folder.resolve("ran")).doesNotExist();
        assertThat(control("jobs", "--store", "s3://no-such-bucket").exit()).isEqualTo(78);
    }

    @Test
    void aRunWithoutAnEndIsLostAfterItsSlot() {
        Slot over = new Slot(
                new CronSlot("report", Duration.ofHours(1), Instant.now().plusSeconds(-3_600)), Optional.empty());
        Recording withTimeout =
                new Recording(new Expectation.Unchanged(), Optional.empty(), Optional.of(Duration.ofHours(1)));
        JobStore.Recorder alive = store.recorder(RunIdentity.create("alive", "i-1"), Optional.of(over), withTimeout);
        alive.recordStart();
        assertThat(store.job("alive").state(Instant.now())).isEqualTo(JobState.RUNNING);
        alive.recordEnd(SUCCESS, StoreRetry.despiteSignals());

        // Only the start of this run reaches S3.
        try (S3Proxy dying = S3Proxy.before(Moto.shared())) {
            dying.on("PUT .*", Fault.NONE)
                    .on("PUT .*", Collections.nCopies(500, Fault.LOSE_REQUEST).toArray(Fault[]::new));
            AwsClients aws = new AwsClients(
                    new AwsClients.Settings(Moto.REGION, dying.url(), Duration.ofSeconds(30), 0),
                    new InstanceMetadataClient(System.getenv()),
                    Map.of());
            JobStore.Recorder dead = new S3JobStore(aws, S3StoreSettings.parse("--store", name(), new S3Options()))
                    .recorder(RunIdentity.create("report", "i-1"), Optional.of(over), PLAIN);
            dead.recordStart();
            dead.recordEnd(SUCCESS, StoreRetry.within(Duration.ZERO, Shutdown.byCode()));
        }
        assertThat(store.job("report").state(Instant.now())).isEqualTo(JobState.LOST);
    }

    @Test
    void aRunThatOutlastsItsSlotIsNotLost() {
        Slot over = new Slot(
                new CronSlot("report", Duration.ofHours(1), Instant.now().plusSeconds(-3_600)), Optional.empty());
        JobStore.Recorder recorder = store.recorder(RunIdentity.create("report", "i-1"), Optional.of(over), PLAIN);

        recorder.recordStart();

        await().atMost(JobScene.LONG).until(() -> store.job("report").state(Instant.now()) == JobState.RUNNING);
        recorder.recordEnd(SUCCESS, StoreRetry.despiteSignals());
    }

    @Test
    void theHistoryIsBoundedAndALostResponseAddsNoRun() {
        RunResult printed = new RunResult(0, 1, Duration.ZERO, "output");
        proxy.on("PUT .*/status", Fault.LOSE_RESPONSE, Fault.LOSE_RESPONSE);
        for (int i = 1; i <= JobStatus.KEPT_RUNS + 2; i++) {
            store.recorder(RunIdentity.create("report", "i-" + i), Optional.empty(), PLAIN)
                    .recordEnd(printed, StoreRetry.despiteSignals());
        }

        assertThat(store.job("report").status().orElseThrow().runs())
                .hasSize(JobStatus.KEPT_RUNS)
                .doesNotHaveDuplicates();
        assertThat(keys("output/")).hasSize(JobStatus.KEPT_RUNS);
        store.forget("report");
        assertThat(keys("")).isEmpty();
    }

    @Test
    void onlyExpiredSlotsAndJobsAreDeleted() {
        Slot hourly = slot("retired", "1h");
        Recording unnamed =
                new Recording(new Expectation.Unchanged(), Optional.of(Duration.ofDays(-1)), Optional.empty());
        store.claim(hourly, RunIdentity.create("retired", "i-1")).take();
        store.recorder(RunIdentity.create("retired", "i-1"), Optional.empty(), unnamed)
                .recordEnd(SUCCESS, StoreRetry.despiteSignals());
        run(store, slot("monthly", "1mo"), "i-1", () -> SUCCESS);
        store.pause("paused", "{}");
        Slot old = new Slot(new CronSlot("report", Duration.ofHours(1), Instant.EPOCH), Optional.empty());
        Slot yearly =
                new Slot(new CronSlot("report", Duration.ofDays(365), Instant.EPOCH.plusSeconds(1)), Optional.empty());
        store.claim(old, RunIdentity.create("report", "i-1")).take();
        store.claim(yearly, RunIdentity.create("report", "i-1")).take();
        S3.putObject(
                request -> request.bucket(bucket).key("cron/slots/report/foreign"), RequestBody.fromString("text"));
        keys("").forEach(key -> proxy.age(key, Duration.ofDays(20)));

        run(store, slot("report", "1h"), "i-1", () -> SUCCESS);

        assertThat(store.holderOf(old)).isEmpty();
        assertThat(store.holderOf(hourly)).isEmpty();
        assertThat(keys("slots/"))
                .as("the monthly, yearly, foreign and current slots")
                .hasSize(4);
        assertThat(keys("jobs/"))
                .containsExactly("cron/jobs/monthly/status", "cron/jobs/paused/paused", "cron/jobs/report/status");
    }

    @Test
    void aMalformedStatusHidesNoOtherJobAndStopsNoRun() {
        job("--job good", "true");
        S3.putObject(request -> request.bucket(bucket).key("cron/jobs/bad/status"), RequestBody.fromString("{}"));

        Run jobs = control("jobs");
        assertThat(jobs.exit()).isEqualTo(65);
        assertThat(jobs.out()).contains("good");
        assertThat(jobs.err()).contains(name() + "/jobs/bad/status");

        assertThat(job("--job bad", "true").exit()).isZero();
        assertThat(control("jobs").exit()).isZero();
    }
}
