package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.install.GitHubStandIn;
import io.github.rollcall.install.Maintainer;
import io.github.rollcall.tests.Packed;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import software.amazon.awssdk.services.s3.S3Client;

/** A reader with a workstation, a bucket and a {@link Fleet}, who follows one guide. */
@Tag(Tier.LONG)
public abstract class GuideScene extends BootScene {
    static final String BUCKET = "operations";

    Guide guide;
    Fleet fleet;
    Workstation workstation;
    GitHubStandIn github;
    /** The address at which guests download from the bucket. */
    String bucketUrl;

    @Override
    Moto account() {
        return closedAfterwards(Moto.start());
    }

    /** Creates what a guide expects to exist. The fleet's resources have this name. */
    void open(String page, String name, Fleet.Image image) throws IOException {
        assumeAwsCli();
        moto.client(S3Client.builder()).createBucket(r -> r.bucket(BUCKET));
        github = closedAfterwards(new GitHubStandIn(folder.resolve("github")));
        vpc.expose(github.url(), 443);
        fleet = closedAfterwards(new Fleet(
                this,
                name,
                guest -> image.applyTo(guest.write("/etc/github.pem", Files.readString(github.certificate()))
                        .env("CURL_CA_BUNDLE", "/etc/github.pem"))));
        workstation = Workstation.create(folder.resolve("workstation"), fleet.administrator(), moto.url(), github);
        bucketUrl = vpc.expose(moto.url()) + "/" + BUCKET;
        guide = guide(page);
    }

    /** The tests reach their stand-ins through AWS_ENDPOINT_URL, which older versions of the AWS CLI ignore. */
    public static void assumeAwsCli() {
        String cli = ToolRunner.command("sh", "-c", "aws --version").run().out();
        assumeTrue(
                cli.matches("(?s)aws-cli/(1\\.(29|[3-9]\\d)|2\\.(1[3-9]|[2-9]\\d))\\..*"),
                "the guides need the AWS CLI 1.29, 2.13 or later on the PATH");
    }

    /** Returns a page with the placeholders that all guides share. The path is relative to {@code docs/guides}. */
    Guide guide(String page) throws IOException {
        return new Guide(page)
                .with("https://BUCKET.s3.us-east-1.amazonaws.com", bucketUrl)
                .with("OWNER/REPO", GitHubStandIn.REPOSITORY)
                .with("BUCKET", BUCKET);
    }

    /** Provides a release with the real bundles of these tools, which all tests share. */
    Maintainer release(String... tools) throws IOException {
        Maintainer maintainer = new Maintainer(github, folder.resolve("checkout"));
        maintainer.provideRelease(
                Stream.of(tools).map(tool -> Packed.bundle(tool, ".tar.gz")).toList());
        return maintainer;
    }

    /** Saves the guide's policy, and runs the block that adds it to the role. */
    void grantThePolicy() {
        guide.save(workstation, "\"Statement\"", "policy.json");
        guide.run(workstation, "put-role-policy");
    }

    /** Launches an instance as the fleet guide does, but with the workstation's own {@code user-data.yaml}. */
    void launchWithOwnUserData() throws IOException {
        String commands = guide("fleet.md").block("download/elb-presence.yaml").commands();
        onWorkstation(commands.substring(commands.indexOf("aws ec2 ")));
    }

    /** Runs commands that must all succeed. */
    void onWorkstation(String commands) {
        ToolRunner.Run run = workstation.run("set -e\n" + commands);
        assertThat(run.exit()).as("%s", run).isZero();
    }

    /**
     * Takes an instance out, restarts its services, reboots it, and puts it back from another home directory.
     *
     * @param restart the commands that restart the services
     * @param report a command that prints the cordon's reason once the services are ready and would otherwise be registered
     */
    void keepOutThroughARestartAndAReboot(Fleet.Instance instance, String restart, String report) throws IOException {
        String rollcall = "mkdir %1$s; HOME=$PWD/%1$s XDG_STATE_HOME=$PWD/%1$s/state rollcall ";
        String reason = "bad disk";
        Guest guest = instance.guest();
        Runnable awaitReport = () -> guest.eventually(
                "the host reports its cordon", () -> guest.run(report).out().contains(reason));
        int members = fleet.balancer().registered().size();
        provideRollcall(workstation.bin(), workstation.aws());

        onWorkstation(rollcall.formatted("first") + "take-out " + instance.id() + " --reason '" + reason + "'");
        List<String> registrations = registrationsOf(instance);
        guest.sh(restart);
        awaitReport.run();
        guest.powerOff().boot();
        awaitReport.run();
        assertThat(registrationsOf(instance)).as(guest::logs).isEqualTo(registrations);
        assertThat(fleet.balancer().registered()).isNotEmpty().noneMatch(member -> member.startsWith(instance.id()));

        onWorkstation(rollcall.formatted("second") + "put-back " + instance.id());
        guest.eventually(
                "all members are back", () -> fleet.balancer().registered().size() == members);
    }

    private List<String> registrationsOf(Fleet.Instance instance) {
        return aws.bodies("RegisterTargets").stream()
                .filter(body -> body.contains(instance.id()))
                .toList();
    }

    /** Sends requests to the load balancer until the test ends, and returns the growing list of their statuses. */
    List<Integer> sendRequests() {
        List<Integer> statuses = new CopyOnWriteArrayList<>();
        ScheduledExecutorService client = Executors.newSingleThreadScheduledExecutor();
        closedAfterwards(client::shutdownNow);
        Future<?> _ = client.scheduleWithFixedDelay(() -> statuses.add(status()), 0, 250, TimeUnit.MILLISECONDS);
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
