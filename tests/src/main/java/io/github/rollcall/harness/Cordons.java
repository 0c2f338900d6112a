package io.github.rollcall.harness;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.Ec2Query;
import io.github.rollcall.aws.internal.Ec2Tags;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.CordonTags;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Makes the cordons with which tests set up an instance, in {@code StrictAws} or in moto. */
public final class Cordons {
    /** The owner of these cordons. */
    public static final String OWNER = "operator";

    /** The reason of these cordons. */
    public static final String REASON = "bad disk";

    private Cordons() {}

    /** Returns a lasting cordon of the whole instance, whose members were healthy. */
    public static Cordon ofInstance(Placement... members) {
        return lasting("whole", new Cordon.Scope.Instance(), members);
    }

    /** Returns a lasting cordon of exactly these members, which were healthy. */
    public static Cordon ofMembers(Placement... members) {
        return lasting("listed", new Cordon.Scope.Members(), members);
    }

    private static Cordon lasting(String id, Cordon.Scope scope, Placement... members) {
        return new Cordon(
                id,
                Cordon.Kind.LASTING,
                Cordon.State.IN_FORCE,
                scope,
                new Cordon.Origin(OWNER, Instant.parse("2026-01-01T00:00:00Z"), REASON, new Cordon.Task.Other()),
                Optional.empty(),
                Stream.of(members)
                        .map(member -> new Cordon.Removed(member, true))
                        .toList());
    }

    /** Writes a cordon through EC2's API. */
    public static void write(AwsClients aws, String instance, Cordon cordon) {
        new Ec2Tags(Ec2Query.of(aws, aws.region())).create(List.of(instance), CordonTags.format(instance, cordon));
    }

    /** Deletes a cordon that {@link #write} has written, without registering its members. */
    public static void delete(AwsClients aws, String instance, Cordon cordon) {
        new Ec2Tags(Ec2Query.of(aws, aws.region()))
                .delete(instance, CordonTags.format(instance, cordon).keySet());
    }
}
