package io.github.rollcall.loadbalancer;

import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a load balancer says about one member, and what that means. {@code MemberHealthTest} has it as a table.
 *
 * @param word the service's own word for it, such as {@code InService} or {@code unhealthy.draining}
 * @param description the service's reason and description, or empty
 * @param isOutsideVpc true for an address that its target group lists in the zone {@code all}, such as one in a peered VPC
 */
public record MemberHealth(Member member, State state, String word, String description, boolean isOutsideVpc) {
    /** What a description means that has this in it, whatever the word is. */
    private static final Map<String, State> DESCRIPTIONS = Map.of(
            "Target.NotRegistered", State.ABSENT,
            "deregistration currently in progress", State.DRAINING,
            "not currently registered", State.ABSENT,
            "registration is still in progress", State.INITIAL,
            "for which LoadBalancer is not configured", State.UNUSED,
            "Disable Availability Zone", State.UNUSED);

    /** What the services' many words come down to. */
    public enum State {
        /** Gets traffic. */
        IN_SERVICE,
        /** Registered, its first health checks not done. */
        INITIAL,
        /** Registered, and not healthy. */
        OUT_OF_SERVICE,
        /** Registered, and gets no traffic however healthy: no listener uses the group, its zone is off, or it is stopped. */
        UNUSED,
        /** Deregistered, and its last requests are still served. */
        DRAINING,
        /** Not registered. */
        ABSENT,
        /** The service does not know, or says something that is not known here. */
        UNKNOWN;

        /** As people write it: {@code in service}, {@code absent}. */
        public String words() {
            return name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }

    /** Creates the health of a member that is not known to be outside the VPC of its load balancer. */
    public MemberHealth(Member member, State state, String word, String description) {
        this(member, state, word, description, false);
    }

    MemberHealth outsideVpc() {
        return new MemberHealth(member, state, word, description, true);
    }

    /** All that the service said about it, such as {@code unused Target.NotInUse}. */
    public String words() {
        return (word + " " + description).strip();
    }

    /** Whether it is gone once it has been deregistered: {@code OutOfService}, or {@code unused} or absent in a target group. */
    public boolean isDrained() {
        return state == State.ABSENT || state == State.UNUSED || isRegistered() && word.equals("OutOfService");
    }

    /** Whether it is known to be registered, so that registering it would change nothing. */
    public boolean isRegistered() {
        // AWS reports a target as unavailable only if it is registered.
        return mayBeRegistered() && (state != State.UNKNOWN || "unavailable".equals(word));
    }

    /**
     * Returns true if the load balancer cannot determine the health at the moment, so that another request may return
     * a different result. This is the classic {@code Unknown}, and {@code unavailable} unless health checks are disabled.
     */
    public boolean isTemporarilyUnknown() {
        return state == State.UNKNOWN && !description.contains("Target.HealthCheckDisabled");
    }

    /** Whether it is, or may be, registered, so that deregistering it would change something. */
    public boolean mayBeRegistered() {
        return state != State.ABSENT && state != State.DRAINING;
    }

    /**
     * A row of {@code DescribeInstanceHealth} or {@code DescribeTargetHealth}: "InstanceState" and "TargetHealth" in
     * the API references of Elastic Load Balancing, versions 2012-06-01 and 2015-12-01. A node that a classic load balancer
     * drains still reads {@code InService}, and one that is not registered {@code OutOfService}. @param reason or null
     */
    static MemberHealth of(Member member, String word, String reason, String description) {
        String text = Stream.of(reason, description)
                .filter(part -> part != null && !part.isEmpty() && !part.equals("N/A"))
                .collect(Collectors.joining(": "));
        State state = DESCRIPTIONS.entrySet().stream()
                .filter(known -> text.contains(known.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElseGet(() -> state(word, text));
        return new MemberHealth(member, state, word, text);
    }

    private static State state(String word, String text) {
        return switch (String.valueOf(word)) {
            case "InService", "healthy" -> State.IN_SERVICE;
            case "initial" -> State.INITIAL;
            case "OutOfService", "unhealthy", "unhealthy.draining" -> State.OUT_OF_SERVICE;
            case "draining" -> State.DRAINING;
            case "unused" -> text.isEmpty() ? State.ABSENT : State.UNUSED;
            case "Unknown" -> text.isEmpty() ? State.ABSENT : State.UNKNOWN;
            default -> State.UNKNOWN;
        };
    }
}
