package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.tests.Packed;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import software.amazon.awssdk.services.s3.S3Client;

/** A reader with a workstation, a bucket and a {@link Fleet}, who follows one guide. */
@Tag(Tier.LONG)
abstract class GuideScene extends BootScene {
    static final String BUCKET = "operations";
    static final String SITE = "https://tools.example.org/rollcall";

    Guide guide;
    Fleet fleet;
    Workstation workstation;
    /** The address at which guests download from the bucket. */
    String bucketUrl;

    @Override
    Moto account() {
        return closedAfterwards(Moto.start());
    }

    /** Creates what a guide expects to exist. The fleet's resources have this name. */
    void open(String page, String name, Fleet.Image image) throws IOException {
        // The tests reach their stand-ins through AWS_ENDPOINT_URL, which older versions of the AWS CLI ignore.
        String cli = ToolRunner.command("sh", "-c", "aws --version").run().out();
        assumeTrue(
                cli.matches("(?s)aws-cli/(1\\.(29|[3-9]\\d)|2\\.(1[3-9]|[2-9]\\d))\\..*"),
                "the guides need the AWS CLI 1.29, 2.13 or later on the PATH");
        moto.client(S3Client.builder()).createBucket(r -> r.bucket(BUCKET));
        fleet = closedAfterwards(new Fleet(this, name, image));
        workstation = Workstation.create(folder.resolve("workstation"), fleet.administrator(), moto.url());
        bucketUrl = vpc.expose(moto.url()) + "/" + BUCKET;
        guide = new Guide(page)
                .with("https://BUCKET.s3.us-east-1.amazonaws.com", bucketUrl)
                .with(SITE, url.toString())
                .with("BUCKET", BUCKET);
    }

    /** Stands in for a guide's block that publishes. {@link FleetGuideTest} runs that command. */
    void publishInPlaceOfTheReader(String... tools) throws IOException, InterruptedException {
        assertThat(guide.block("./jbang publish").text()).isEqualTo("./jbang publish --to site --url " + url + "\n");
        publish(tools);
    }

    /** Saves minutes when the reader publishes: elb-presence gets the bundle that all tests share, and the other tools an empty file. */
    void provideBundles() throws IOException {
        Path bundles = Files.createDirectories(workstation.folder().resolve("site/bundles"));
        Path real = Packed.bundle("elb-presence", ".tar.gz");
        for (String tool : List.of("elb-presence", "clustercron", "etcd-aws-cluster", "etcd-presence", "lbmanager")) {
            Path bundle = bundles.resolve(real.getFileName().toString().replace("elb-presence", tool));
            Files.setLastModifiedTime(
                    tool.equals("elb-presence") ? Files.copy(real, bundle) : Files.createFile(bundle),
                    FileTime.from(Instant.now().plus(Duration.ofDays(1))));
        }
    }

    /** Saves the guide's policy, and runs the block that adds it to the role. */
    void grantThePolicy() {
        guide.save(workstation, "\"Statement\"", "policy.json");
        guide.run(workstation, "put-role-policy");
    }

    /** Sends requests to the load balancer until the test ends, and returns the growing list of their statuses. */
    List<Integer> sendRequests() {
        List<Integer> statuses = new CopyOnWriteArrayList<>();
        ScheduledExecutorService client = Executors.newSingleThreadScheduledExecutor();
        closedAfterwards(client::shutdownNow);
        Future<?> unused = client.scheduleWithFixedDelay(() -> statuses.add(status()), 0, 250, TimeUnit.MILLISECONDS);
        return statuses;
    }

    /** Returns the status of one request to the load balancer, or -1 without a response. */
    int status() {
        try {
            return ((HttpURLConnection) fleet.balancer().url().toURL().openConnection(Proxy.NO_PROXY))
                    .getResponseCode();
        } catch (IOException e) {
            return -1;
        }
    }
}
