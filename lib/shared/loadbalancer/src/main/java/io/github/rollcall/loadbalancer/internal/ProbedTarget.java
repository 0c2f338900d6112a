package io.github.rollcall.loadbalancer.internal;

import io.github.rollcall.aws.internal.Permission;
import io.github.rollcall.loadbalancer.LoadBalancer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** The requests of the checks for one load balancer or target group that exists. Each method throws if its request fails. */
@NullMarked
interface ProbedTarget {
    /** The prefix of the IAM actions of both APIs. */
    String SERVICE = "elasticloadbalancing:";

    /** Describes what was found, for the report. */
    String summary();

    /** Returns the ARN of a target group, or the name of a classic load balancer. */
    String identifier();

    /** Returns the region in which it was found. */
    String region();

    /** Returns the client that the tools use. */
    LoadBalancer client();

    /** Returns true if the members are IP addresses, which may be outside the VPC. */
    boolean hasAddresses();

    /** Returns true if a drain always lasts for the whole deregistration delay. */
    boolean drainsInFull();

    /** Returns the permission to read the health of members. */
    Permission health();

    /** Returns the permission to read the deregistration delay. */
    Permission attributes();

    /** Returns the permission to register members. */
    Permission registration();

    /** Returns the permission to deregister members. */
    Permission deregistration();

    /** Sends one registration, without the error handling of {@link #client}. */
    Object register(List<String> ids);

    /** Sends one deregistration, without the error handling of {@link #client}. */
    Object deregister(List<String> ids);

    /** Returns true if a listener forwards requests to the members. */
    boolean hasListener();

    /** Returns the ID of the VPC. */
    Optional<String> vpc();

    /** Returns the Availability Zones that receive traffic. */
    Set<String> zones();
}
