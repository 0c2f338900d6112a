package io.github.rollcall.harness.aws;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.tool.Shutdown;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkClient;
import software.amazon.awssdk.core.SdkRequest;
import software.amazon.awssdk.core.SdkResponse;

/**
 * One AWS account in one region, with load balancers, target groups, Auto Scaling, Route 53 and the tags of instances. Unlike moto, it has
 * request limits, reads that lag, and states that take time. {@code AwsContractTest} lists its assumptions.
 *
 * <p>Code reaches it in-process through {@link #clients}, or over HTTP through {@link #url}. It has no thread of its
 * own: every state follows from the clock. Thread-safe.
 */
public final class StrictAws implements AutoCloseable {
    /** The region of the account. */
    public static final String REGION = Moto.REGION;

    /** Stands for every operation in a fault or a count. */
    public static final String ANY = "*";

    static final String VPC = "vpc-0123456789abcdef0";
    static final String ZONE = REGION + "a";

    /**
     * One request, after it was processed.
     *
     * @param caller the name that was given to {@link #clients}, or the access key of an HTTP request
     * @param error the error code, or an empty string if the request succeeded
     */
    public record Call(Duration time, String caller, String operation, SdkRequest request, String error) {
        /** Returns true if the request succeeded. */
        public boolean isAccepted() {
            return error.isEmpty();
        }
    }

    private static final class Fault {
        String operation;
        Predicate<SdkRequest> selects = request -> true;
        String code;
        long until = Long.MAX_VALUE;
        long times = Long.MAX_VALUE;
        boolean isAfterEffect;
    }

    private record Span(long from, long until) {
        static final Span NEVER = new Span(0, 0);

        boolean contains(long time) {
            return from <= time && time < until;
        }
    }

    final ClassicApi classic = new ClassicApi(this);
    final TargetGroupsApi targetGroups = new TargetGroupsApi(this);
    final AutoScalingApi scaling = new AutoScalingApi(this);
    final Route53Api route53 = new Route53Api(this);
    private final StsApi sts = new StsApi(this);

    /** EC2 is created at its first use, because the SDK's classes for it are large. */
    private Ec2Api ec2;

    /** The caller of the request that is being processed. */
    String caller = "";

    private final LongSupplier nanoTime;
    private final long start;
    private final Consumer<Duration> sleeper;
    private final Random random;
    private final List<Fault> faults = new ArrayList<>();
    private final List<Call> calls = new ArrayList<>();
    private final List<Consumer<Call>> listeners = new ArrayList<>();
    private final Set<String> cutOff = ConcurrentHashMap.newKeySet();
    private final Set<String> gone = new HashSet<>();
    private final Set<String> foreign = new HashSet<>();
    private final List<Span> stalls = new ArrayList<>();
    private Span staleness = Span.NEVER;
    private Span slowness = Span.NEVER;
    private Duration latency = Duration.ZERO;
    private Duration shortestLag = Duration.ZERO;
    private Duration longestLag = Duration.ZERO;
    private boolean hasLimits = true;
    private boolean isInRealTime;
    private volatile String account = "123456789012";
    private HttpFront front;

    /** Creates an account on a simulated clock. */
    public StrictAws(Simulation simulation) {
        this(simulation::nanoTime, simulation::sleep, simulation.random());
    }

    /**
     * Creates an account on any clock, such as that of a Simulation.
     *
     * @param sleeper waits between the SDK's attempts in {@link #clients}
     */
    public StrictAws(LongSupplier nanoTime, Consumer<Duration> sleeper, Random random) {
        this.nanoTime = nanoTime;
        this.start = nanoTime.getAsLong();
        this.sleeper = sleeper;
        this.random = random;
    }

    /** Returns an account on the real clock. */
    public static StrictAws inRealTime() {
        StrictAws aws = new StrictAws(System::nanoTime, Shutdown.byCode()::sleep, new Random(1));
        aws.isInRealTime = true;
        return aws;
    }

    /** Returns the classic load balancer of this name, and creates it if necessary. */
    public synchronized Balancer classic(String name) {
        return classic.balancers.computeIfAbsent(name, key -> new Balancer(this, name, null, false));
    }

    /** Returns the target group of this name, and creates it for instances on port 8080 if necessary. */
    public synchronized Balancer targetGroup(String name) {
        return targetGroups.groups.computeIfAbsent(name, key -> new Balancer(this, name, 8080, false));
    }

    /** Returns the target group of this name, and creates it for addresses on port 8080 if necessary. */
    public synchronized Balancer ipTargetGroup(String name) {
        return targetGroups.groups.computeIfAbsent(name, key -> new Balancer(this, name, 8080, true));
    }

    /** Deletes a load balancer or target group. */
    public synchronized void delete(Balancer balancer) {
        classic.balancers.remove(balancer.name, balancer);
        targetGroups.groups.remove(balancer.name, balancer);
    }

    /** Returns the Auto Scaling group of this name, and creates it if necessary. */
    public synchronized ScalingGroup group(String name) {
        return scaling.groups.computeIfAbsent(name, key -> new ScalingGroup(this, name));
    }

    /** Returns the instance with this ID in EC2, and creates it if necessary. */
    public synchronized StandInInstance instance(String id) {
        return ec2().instance(id);
    }

    synchronized Ec2Api ec2() {
        if (ec2 == null) {
            ec2 = new Ec2Api(this);
        }
        return ec2;
    }

    StsApi sts() {
        return sts;
    }

    String account() {
        return account;
    }

    /** Returns the time of day at AWS. It is the true time in real time, and that of a {@link Simulation} otherwise. */
    Instant timeOfDay() {
        return isInRealTime ? Instant.now() : Simulation.START.plusNanos(nanoTime.getAsLong());
    }

    /** Returns the hosted zone with this ID, and creates it if necessary. */
    public synchronized HostedZone zone(String id) {
        return route53.zones.computeIfAbsent(id, key -> new HostedZone(this));
    }

    /** Makes load balancers refuse to register an instance, because it is not running. Any other ID is accepted. */
    public synchronized StrictAws notRunning(String id) {
        gone.add(id);
        return this;
    }

    /** Makes reads of load balancers, Auto Scaling and tags show the state of this long ago. */
    public StrictAws lag(Duration time) {
        return lag(time, time);
    }

    /** Gives each read its own lag in this range, so that a later read can show an earlier state. */
    public synchronized StrictAws lag(Duration shortest, Duration longest) {
        shortestLag = shortest;
        longestLag = longest;
        return this;
    }

    /** Sets the account ID in the ARNs. */
    public StrictAws account(String id) {
        account = id;
        return this;
    }

    String balancingArn(String resource) {
        return "arn:aws:elasticloadbalancing:" + REGION + ":" + account + ":" + resource + "/0123456789abcdef";
    }

    /** Turns off the request limits. */
    public synchronized StrictAws withoutLimits() {
        hasLimits = false;
        return this;
    }

    /** Throttles every request of an operation, such as {@code DeregisterTargets}, for this long. */
    public StrictAws throttle(String operation, Duration time) {
        return fail(operation, "Throttling", time);
    }

    /** Denies an operation until {@link #heal}. */
    public StrictAws deny(String operation) {
        return add(operation, "AccessDenied", fault -> {});
    }

    /** Fails an operation for this long, with a code such as {@code ServiceUnavailable} or {@code ExpiredToken}. */
    public StrictAws fail(String operation, String code, Duration time) {
        return add(operation, code, fault -> fault.until = now() + time.toNanos());
    }

    /** Fails the next requests of an operation. */
    public StrictAws fail(String operation, String code, int times) {
        return add(operation, code, fault -> fault.times = times);
    }

    /** Fails the selected requests until {@link #heal}. */
    public StrictAws fail(Predicate<SdkRequest> selects, String code) {
        return add(ANY, code, fault -> fault.selects = selects);
    }

    /** Processes the next requests of an operation, but responds with a server error. */
    public StrictAws loseResponse(String operation, int times) {
        return add(operation, "InternalFailure", fault -> {
            fault.times = times;
            fault.isAfterEffect = true;
        });
    }

    private synchronized StrictAws add(String operation, String code, Consumer<Fault> extent) {
        Fault fault = new Fault();
        fault.operation = operation;
        fault.code = code;
        extent.accept(fault);
        faults.add(fault);
        return this;
    }

    /** Fails every request for this long. The load balancers keep their members. */
    public StrictAws down(Duration time) {
        return fail(ANY, "ServiceUnavailable", time);
    }

    /** For this long, each request is processed only after the given latency. */
    public synchronized StrictAws slow(Duration latency, Duration time) {
        this.latency = latency;
        slowness = span(time);
        return this;
    }

    /** For this long, registrations are accepted, but their health checks do not begin. The members stay {@code initial}. */
    public synchronized StrictAws stallRegistrations(Duration time) {
        stalls.add(span(time));
        return this;
    }

    /** For this long, reads of load balancers and Auto Scaling show no change that is made from now on. */
    public synchronized StrictAws staleReads(Duration time) {
        staleness = span(time);
        return this;
    }

    private Span span(Duration time) {
        return new Span(now(), now() + time.toNanos());
    }

    /** Refuses the requests of a caller without recording them, as if its process had been killed. */
    public void cutOff(String name) {
        cutOff.add(name);
    }

    /** Undoes {@link #cutOff}. */
    public void reconnect(String name) {
        cutOff.remove(name);
    }

    /** Ends all faults. The limits and the lag remain. */
    public synchronized StrictAws heal() {
        faults.clear();
        slowness = Span.NEVER;
        staleness = Span.NEVER;
        stalls.replaceAll(stall -> new Span(stall.from, Math.min(stall.until, now())));
        return this;
    }

    /** Calls the listener after each request, while the account is locked. */
    public synchronized StrictAws afterEachCall(Consumer<Call> listener) {
        listeners.add(listener);
        return this;
    }

    /** Returns the requests of an operation so far, including failed ones and the SDK's retries. */
    public synchronized List<Call> calls(String operation) {
        return calls.stream().filter(call -> matches(operation, call.operation)).toList();
    }

    /** Returns the time since the account was created. */
    public Duration elapsed() {
        return Duration.ofNanos(now());
    }

    /**
     * Returns clients that call this account directly, at a cost of microseconds. They repeat a failed request as the SDK
     * does, but run no interceptors.
     *
     * @param caller the name under which their calls are recorded
     * @param retries as {@code --aws-retries}
     */
    public AwsClients clients(String caller, int retries) {
        return clients(caller, retries, () -> {});
    }

    /** Returns clients that run an action before each request to Elastic Load Balancing, in place of an interceptor. */
    public AwsClients clients(String caller, int retries, Runnable beforeBalancerRequest) {
        return new DirectClients(this, caller, retries, sleeper, random, beforeBalancerRequest).asAwsClients();
    }

    /** Returns one client that calls this account directly and does not retry, such as a {@code Route53Client}. */
    public <C extends SdkClient> C client(Class<C> type) {
        Api api = apis().stream().filter(type::isInstance).findFirst().orElseThrow();
        return type.cast(new DirectClients(this, "test", 0, sleeper, random, () -> {}).client(api));
    }

    /** Returns the URL for {@code AWS_ENDPOINT_URL}, and starts to listen on loopback if necessary. */
    public synchronized URI url() {
        if (front == null) {
            front = new HttpFront(this);
        }
        return front.url();
    }

    @Override
    public void close() {
        HttpFront started = locked(() -> front);
        if (started != null) {
            started.close();
        }
    }

    /** Processes one request after its latency. */
    SdkResponse handle(Api api, String caller, SdkRequest request) {
        if (cutOff.contains(caller)) {
            throw Api.error("AccessDenied", "The caller was cut off");
        }
        Duration delay = locked(() -> slowness.contains(now()) ? latency : Duration.ZERO);
        if (!delay.isZero()) {
            sleeper.accept(delay);
        }
        return process(api, caller, request);
    }

    /** Authorizes, throttles and then processes one request. */
    private synchronized SdkResponse process(Api api, String caller, SdkRequest request) {
        String operation = Api.operation(request.getClass());
        String error = "";
        this.caller = caller;
        scaling.runDueHealthChecks();
        try {
            Fault fault = nextFault(operation, request);
            if (fault != null && !fault.isAfterEffect) {
                throw Api.error(fault.code, message(fault.code, operation));
            }
            if (hasLimits && !api.admits(operation)) {
                throw Api.error("Throttling", message("Throttling", operation));
            }
            SdkResponse response = api.invoke(operation, request);
            if (fault != null) {
                throw Api.error(fault.code, message(fault.code, operation));
            }
            return response;
        } catch (AwsServiceException e) {
            error = e.awsErrorDetails().errorCode();
            throw e;
        } finally {
            Call call = new Call(elapsed(), caller, operation, request, error);
            calls.add(call);
            listeners.forEach(listener -> listener.accept(call));
        }
    }

    private Fault nextFault(String operation, SdkRequest request) {
        faults.removeIf(fault -> fault.times <= 0 || fault.until <= now());
        for (Fault fault : faults) {
            if (matches(fault.operation, operation) && fault.selects.test(request)) {
                fault.times--;
                return fault;
            }
        }
        return null;
    }

    private static boolean matches(String pattern, String operation) {
        return pattern.equals(ANY) || pattern.equals(operation);
    }

    private static String message(String code, String operation) {
        return switch (code) {
            case "Throttling" -> "Rate exceeded";
            case "AccessDenied" -> "User is not authorized to perform " + operation;
            case "ExpiredToken" -> "The security token included in the request is expired";
            default -> "The request failed";
        };
    }

    List<Api> apis() {
        return List.of(classic, targetGroups, scaling, route53, sts);
    }

    long now() {
        return nanoTime.getAsLong() - start;
    }

    /** Returns the moment from which a read is answered. */
    long readTime() {
        long spread = longestLag.minus(shortestLag).toNanos();
        long time = now() - shortestLag.toNanos() - (spread == 0 ? 0 : random.nextLong(spread));
        return staleness.contains(now()) ? Math.min(time, staleness.from - 1) : time;
    }

    /** Returns the nanoseconds for which a registration that was sent at the given time is stalled. */
    long stallOf(long sentAt) {
        long longest = 0;
        for (Span stall : stalls) {
            longest = stall.contains(sentAt) ? Math.max(longest, stall.until - sentAt) : longest;
        }
        return longest;
    }

    /** Declares that these instances belong to another account. */
    public synchronized void foreign(String... ids) {
        foreign.addAll(List.of(ids));
    }

    boolean isForeign(String id) {
        return foreign.contains(id);
    }

    boolean isGone(String id) {
        return gone.contains(id);
    }

    synchronized <T> T locked(Supplier<T> read) {
        return read.get();
    }
}
