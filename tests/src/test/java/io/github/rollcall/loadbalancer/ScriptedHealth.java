package io.github.rollcall.loadbalancer;

import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/**
 * A load balancer whose responses depend only on the time. It needs no client of the AWS SDK, so its tests take milliseconds.
 *
 * <p>A script such as {@code 0:IN_SERVICE 30:denied 60:ABSENT} lists the second from which each response applies. A response is a
 * {@link State}, {@code stopped} for a classic {@code OutOfService}, or an {@link #error}.
 */
public final class ScriptedHealth implements LoadBalancer {
    /** The second of each request for the health. */
    public final List<Long> reads = new ArrayList<>();

    /** The second of each request for the deregistration delay. */
    public final List<Long> delayReads = new ArrayList<>();

    /** The second of each request for a registration. */
    public final List<Long> registrations = new ArrayList<>();

    /** The deregistration delay in seconds, or an error. */
    public String delay = "60";

    /** The error of a registration or a deregistration, or {@code accepted}. */
    public String change = "accepted";

    private final NavigableMap<Long, String> script = new TreeMap<>();
    private final LongSupplier nanoTime;

    public ScriptedHealth(String script, LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        for (String step : script.split(" ", -1)) {
            String[] parts = step.split(":", -1);
            this.script.put(Long.parseLong(parts[0]), parts[1]);
        }
    }

    /** Returns the failure that a word stands for, if it stands for one. */
    public static Optional<RollcallException> error(String word) {
        return switch (word) {
            case "denied" -> error(ExitCode.REFUSED, "AccessDenied");
            case "throttled" -> error(ExitCode.TEMPORARY, "Throttling");
            case "down" -> error(ExitCode.UNAVAILABLE, "ServiceUnavailable");
            case "missing" -> error(ExitCode.CONFIG, "TargetGroupNotFound");
            case "invalid" -> error(ExitCode.CONFIG, "ValidationError");
            default -> Optional.empty();
        };
    }

    private static Optional<RollcallException> error(int exit, String code) {
        AwsErrorDetails details = AwsErrorDetails.builder().errorCode(code).build();
        return Optional.of(new RollcallException(
                exit,
                code,
                AwsServiceException.builder().awsErrorDetails(details).build()));
    }

    private static String unlessError(String word) {
        Optional<RollcallException> error = error(word);
        if (error.isPresent()) {
            throw error.get();
        }
        return word;
    }

    /** Returns the current second. */
    public long second() {
        return Duration.ofNanos(nanoTime.getAsLong()).toSeconds();
    }

    @Override
    public Member member(InstanceIdentity instance) {
        return new Member(instance.id(), null);
    }

    @Override
    public MemberHealth health(Member member) {
        reads.add(second());
        if (reads.size() > 1_000) {
            throw new AssertionError("the polls do not end");
        }
        String word = unlessError(script.floorEntry(second()).getValue());
        return word.equals("stopped")
                ? new MemberHealth(member, State.OUT_OF_SERVICE, "OutOfService", "")
                : new MemberHealth(member, State.valueOf(word), word, "");
    }

    @Override
    public List<MemberHealth> health() {
        throw new UnsupportedOperationException("the script has no list of members");
    }

    @Override
    public Optional<Duration> drainTime() {
        delayReads.add(second());
        return Optional.of(Duration.ofSeconds(Long.parseLong(unlessError(delay))));
    }

    @Override
    public void register(List<Member> members) {
        registrations.add(second());
        unlessError(change);
    }

    @Override
    public void deregister(List<Member> members) {
        unlessError(change);
    }
}
