package io.github.rollcall.clustercron;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.aws.internal.s3.S3Options;
import io.github.rollcall.clustercron.command.RunResult;
import io.github.rollcall.clustercron.coordination.JobStore;
import io.github.rollcall.clustercron.coordination.RunReporter;
import io.github.rollcall.clustercron.history.JobStatus;
import io.github.rollcall.clustercron.history.Recording;
import io.github.rollcall.clustercron.history.RunIdentity;
import io.github.rollcall.clustercron.slot.CronSlot;
import io.github.rollcall.clustercron.slot.Slot;
import io.github.rollcall.clustercron.slot.SlotLength;
import io.github.rollcall.clustercron.store.S3JobStore;
import io.github.rollcall.clustercron.store.S3StoreSettings;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.S3Proxy;
import io.github.rollcall.harness.S3Proxy.Fault;
import io.github.rollcall.script.internal.ClusterJobs;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.internal.Timeline;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Object;

/** The jobs in S3. */
class S3StoreTest extends StoreContract {
    private static final String CLAIM = "PUT .*/slots/.*";
    static final S3Client S3 = Moto.shared().client(S3Client.builder().forcePathStyle(true));

    private final S3Proxy proxy = S3Proxy.before(Moto.shared());
    private final String bucket = Moto.name("jobs");
    private final JobStore store =
            new S3JobStore(aws(), S3StoreSettings.parse("--store", name(), new S3Options()), Timeline.system());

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
        return new ClusterJobs(
                this::aws,
                () -> identity(instance),
                () -> {
                    throw new AssertionError("etcd is not needed");
                },
                new S3Options());
    }

    @Override
    void loseClaimResponse() {
        proxy.on(CLAIM, Fault.CONFLICT, Fault.ABORTED, Fault.LOSE_RESPONSE);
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

    private void record(RunIdentity run, Recording recording, RunResult result) {
        RunReporter reporter =
                new RunReporter(store.recorder(run, Instant.now(), Optional.empty(), recording), Timeline.system());
        reporter.ended(result, JobStore.retry(JobStore.USUAL_RETRY, Shutdown.byCode()));
        reporter.cleanUp();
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
    void theHistoryIsBoundedAndALostResponseAddsNoRun() {
        RunResult printed = new RunResult(0, 1, Duration.ZERO, "output");
        proxy.on("PUT .*/status", Fault.LOSE_RESPONSE, Fault.LOSE_RESPONSE);
        for (int i = 1; i <= JobStatus.KEPT_RUNS + 2; i++) {
            record(RunIdentity.create("report", "i-" + i), PLAIN, printed);
        }

        assertThat(store.job("report").status().orElseThrow().runs())
                .hasSize(JobStatus.KEPT_RUNS)
                .doesNotHaveDuplicates();
        assertThat(keys("output/")).hasSize(JobStatus.KEPT_RUNS);
        store.forget("report");
        assertThat(keys("")).isEmpty();
    }

    @Test
    void onlyExpiredSlotsAreDeleted() {
        Slot hourly = slot("retired", "1h");
        store.claim(hourly, RunIdentity.create("retired", "i-1")).take();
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
    void anOversizedStatusStaysUntilTheOperatorDeletesIt() {
        put("jobs/big/status", "x".repeat((1 << 20) + 1));
        assertThat(job("--job big", "true").exit()).isZero();

        Run jobs = control("jobs");
        assertThat(jobs.exit()).isEqualTo(65);
        assertThat(jobs.err())
                .containsSubsequence(name() + "/jobs/big/status", "check which program wrote that object")
                .doesNotContain("next run");

        S3.deleteObject(request -> request.bucket(bucket).key("cron/jobs/big/status"));
        assertThat(job("--job big", "true").exit()).isZero();
        assertThat(control("jobs").out()).contains("big");
    }

    @Test
    void aMalformedStatusHidesNoOtherJobAndStopsNoRun() {
        job("--job good", "true");
        S3.putObject(request -> request.bucket(bucket).key("cron/jobs/bad/status"), RequestBody.fromString("{}"));

        Run jobs = control("jobs");
        assertThat(jobs.exit()).isEqualTo(65);
        assertThat(jobs.out()).contains("good");
        assertThat(jobs.err()).contains(name() + "/jobs/bad/status", "next run replaces it");

        assertThat(job("--job bad", "true").exit()).isZero();
        assertThat(control("jobs").exit()).isZero();
    }

    private void put(String key, String text) {
        S3.putObject(request -> request.bucket(bucket).key("cron/" + key), RequestBody.fromString(text));
    }

    @Test
    void aPrefixThatLooksLikeAMistakeIsUsedOnlyIfItHoldsJobs() {
        String odd = name() + " # our jobs";
        InProcess job = tool(group.master(), "-v --job report", "true").env("CLUSTERCRON_STORE", odd);
        S3.putObject(request -> request.bucket(bucket).key("cron # our jobs/jobs/notes.txt"), RequestBody.empty());

        for (Run refused : List.of(
                tool(group.master(), ONCE + " --on-error run", "true")
                        .env("CLUSTERCRON_STORE", odd)
                        .run(),
                control("pause", "report", "--store", odd),
                control("jobs", "--store", odd))) {
            assertThat(refused.exit()).as("%s", refused).isEqualTo(64);
            assertThat(refused.err()).contains("comment", "--literal-prefix");
        }
        assertThat(tool(group.master(), "--check --job report", "true")
                        .env("CLUSTERCRON_STORE", odd)
                        .run()
                        .exit())
                .isEqualTo(64);

        assertThat(control("pause", "--new", "other", "--store", odd, "--literal-prefix")
                        .exit())
                .isZero();
        Run accepted = job.run();
        assertThat(accepted.exit()).as("%s", accepted).isZero();
        assertThat(accepted.err()).containsOnlyOnce("CLUSTERCRON_STORE looks like a mistake");
    }

    @ParameterizedTest(name = "header demanded: {0}, default: {1}, option: {2}")
    @CsvSource({
        "true, , -o, AES256,",
        "true, AES256, -o, AES256,",
        "true, aws:kms, -o, aws:kms, alias/default",
        "false, aws:kms, -o, aws:kms, alias/default",
        "true, aws:kms, --sse, AES256,",
        "true, AES256, --kms-key=alias/own, aws:kms, alias/own"
    })
    void anObjectGetsTheEncryptionOfTheOptionOrElseOfTheBucket(
            boolean isDemanded, String ofBucket, String option, String algorithm, String key) {
        if (ofBucket != null) {
            S3.putBucketEncryption(request -> request.bucket(bucket)
                    .serverSideEncryptionConfiguration(all -> all.rules(
                            rule -> rule.applyServerSideEncryptionByDefault(chosen -> chosen.sseAlgorithm(ofBucket)
                                    .kmsMasterKeyID(ofBucket.equals("AES256") ? null : "alias/default")))));
        }
        if (isDemanded) {
            proxy.demandEncryption();
        }

        Run run = job(ONCE + " --keep-output " + option, "echo text >&2");

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(keys("")).hasSize(3).allSatisfy(object -> {
            HeadObjectResponse head =
                    S3.headObject(request -> request.bucket(bucket).key(object));
            assertThat(head.serverSideEncryptionAsString()).isEqualTo(algorithm);
            assertThat(head.ssekmsKeyId()).isEqualTo(key);
        });
    }

    @Test
    void anUnknownDefaultEncryptionIsNotGuessed() {
        proxy.demandEncryption();
        // A lookup that fails temporarily is repeated.
        proxy.on("GET /" + bucket + "/?", Fault.ABORTED, Fault.DENIED);

        Run run = job(ONCE, "true");

        assertThat(run.exit()).as("%s", run).isEqualTo(77);
        assertThat(run.err()).contains("--sse", "--kms-key");
        assertThat(keys("")).isEmpty();
    }

    @Test
    void forgetDeletesOnlyWhatClustercronWrote() {
        job("--job report --keep-output", "echo text");
        List<String> foreign =
                List.of("output/report/2026-11.csv", "output/report/1767225600000000", "output/report/a/b");
        foreign.forEach(key -> put(key, "data"));
        put("jobs/etl/status", "{\"state\":\"done\"}");

        assertThat(control("forget", "report").exit()).isZero();
        Run refused = control("forget", "etl");

        assertThat(refused.exit()).isEqualTo(65);
        assertThat(refused.err()).contains("jobs/etl/status");
        assertThat(keys("jobs/")).containsExactly("cron/jobs/etl/status");
        assertThat(keys("output/")).map(key -> key.substring("cron/".length())).hasSameElementsAs(foreign);
    }

    @Test
    void aNewHistoryDeletesOnlyTheOutputThatClustercronWrote() {
        job("--job report --keep-output", "echo text");
        put("output/report/2026-11.csv", "data");
        put("jobs/report/status", "{}");

        assertThat(job("--job report", "true").exit()).isZero();

        assertThat(keys("output/")).containsExactly("cron/output/report/2026-11.csv");
    }

    @Test
    void aRunThatCannotBeRecordedSaysSo() {
        proxy.on("PUT .*", Collections.nCopies(20, Fault.DENIED).toArray(Fault[]::new));

        Run run = job("--job report", "true");

        assertThat(run.exit()).isZero();
        assertThat(run.err()).contains("error", "jobs/report/status").hasLineCount(2);
    }

    @Test
    void aLockSurvivesLostResponsesAndConflicts() {
        proxy.on("PUT .*/lock", Fault.CONFLICT, Fault.LOSE_RESPONSE, Fault.LOSE_REQUEST, Fault.LOSE_RESPONSE);
        proxy.on("DELETE .*/lock", Fault.LOSE_REQUEST, Fault.LOSE_RESPONSE);

        assertThat(job("--job report --no-overlap", "exit 7").exit()).isEqualTo(7);
        assertThat(keys("jobs/")).containsExactly("cron/jobs/report/status");
    }
}
