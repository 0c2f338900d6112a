package io.github.rollcall.harness.aws;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.ec2.InstanceMetadataClient;
import io.github.rollcall.harness.aws.ContractCleaner.Resource;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The access of one class of contract tests to an account, and the resources that the class has created there. They are removed when
 * the run is closed, or when the JVM gets SIGINT or SIGTERM. Thread-safe.
 */
public final class ContractRun implements AutoCloseable {
    /** The key of the tag on every resource. Its value is the time at which the run started. */
    static final String TAG = "rollcall-contract-test";

    /** The start of every resource's name. */
    static final String PREFIX = "rollcall-test-";

    private static boolean hasRemovedLeftovers;

    final String name = PREFIX + UUID.randomUUID().toString().substring(0, 8);
    final String tagValue;
    final Map<String, String> environment;
    final SetUpClients setUp;
    final ContractCleaner cleaner;

    private final AwsClients clients;
    private final Consumer<String> output;
    private final Deque<Resource> created = new ArrayDeque<>();
    private boolean isClosed;

    ContractRun(Map<String, String> environment, Instant start, Consumer<String> output) {
        this.environment = Map.copyOf(environment);
        this.output = output;
        tagValue = start.truncatedTo(ChronoUnit.SECONDS).toString();
        clients = clientsOf(environment);
        // AwsClients keeps the first client of each service, which must be the one that the library configures.
        setUp = new SetUpClients(clientsOf(environment));
        cleaner = new ContractCleaner(setUp, output);
    }

    /** Returns true if {@code tests/run --aws} has started the tests. */
    public static boolean usesCallersAccount() {
        return Boolean.getBoolean("rollcall.aws");
    }

    /** Starts a run with the caller's credentials. The first run of a JVM removes the leftovers of killed runs. */
    public static synchronized ContractRun inCallersAccount() {
        ContractRun run = new ContractRun(System.getenv(), Instant.now(), System.out::println);
        if (!hasRemovedLeftovers) {
            hasRemovedLeftovers = true;
            run.cleaner.removeLeftovers(Instant.now());
        }
        Runtime.getRuntime().addShutdownHook(new Thread(run::close));
        return run;
    }

    /** Starts a run against a stand-in, with moto for EC2. */
    public static ContractRun inStandIn(URI standIn, URI moto) {
        return new ContractRun(variablesFor(standIn, moto), Instant.now(), line -> {});
    }

    static Map<String, String> variablesFor(URI standIn, URI moto) {
        Map<String, String> variables = new HashMap<>();
        variables.put("AWS_ACCESS_KEY_ID", "AKIAROLLCALLTEST");
        variables.put("AWS_SECRET_ACCESS_KEY", "test");
        variables.put("AWS_REGION", StrictAws.REGION);
        variables.put("AWS_EC2_METADATA_DISABLED", "true");
        variables.put("AWS_ENDPOINT_URL", standIn.toString());
        variables.put("AWS_ENDPOINT_URL_EC2", moto.toString());
        return variables;
    }

    /** A variable such as ELB_NAME would make a tool change a load balancer of the caller's. */
    static boolean isPassedToTools(String variable) {
        return variable.matches("AWS_.*|(?i)(https?|no)_proxy");
    }

    private static AwsClients clientsOf(Map<String, String> environment) {
        return new AwsClients(
                new AwsClients.Settings(null, null, Duration.ofSeconds(30), 8),
                new InstanceMetadataClient(environment),
                environment);
    }

    /** Returns the library's clients, which find credentials, endpoints and proxies as a tool does. */
    public AwsClients clients() {
        return clients;
    }

    /** Creates an empty bucket, and returns its name. */
    public String createBucket() {
        String region = clients.region();
        Runnable tagging = () -> setUp.s3()
                .putBucketTagging(r -> r.bucket(name)
                        .tagging(tags -> tags.tagSet(tag -> tag.key(TAG).value(tagValue))));
        create("bucket " + name, tagging, () -> {
            setUp.s3().createBucket(request -> {
                request.bucket(name);
                // S3 rejects the name of its default region.
                if (!region.equals("us-east-1")) {
                    request.createBucketConfiguration(bucket -> bucket.locationConstraint(region));
                }
            });
            return cleaner.bucket(name);
        });
        return name;
    }

    /** Creates a resource whose request includes the tag. */
    void create(String description, Supplier<Resource> creation) {
        create(description, () -> {}, creation);
    }

    /** Creates a resource and then tags it. The lock makes a removal on Ctrl-C wait for a creation that is in progress. */
    synchronized void create(String description, Runnable tagging, Supplier<Resource> creation) {
        checkOpen();
        output.accept("creating " + description + " with the tag " + TAG + " (region " + clients.region() + ")");
        created.push(creation.get());
        tagging.run();
    }

    /** Creates a resource that can be removed by its name. It is removed even if the response to the creation is lost. */
    synchronized <T> T createNamed(Resource resource, Supplier<T> creation) {
        checkOpen();
        created.push(resource);
        return creation.get();
    }

    private void checkOpen() {
        if (isClosed) {
            throw new IllegalStateException("the run was interrupted");
        }
    }

    /** Removes every resource that was created, even if one removal fails. */
    @Override
    public synchronized void close() {
        isClosed = true;
        List<String> left = new ArrayList<>();
        while (!created.isEmpty()) {
            Resource resource = created.pop();
            if (!cleaner.remove(resource)) {
                left.add(resource.description());
            }
        }
        if (!left.isEmpty()) {
            throw new IllegalStateException("remove these resources by hand: " + String.join(", ", left));
        }
    }
}
