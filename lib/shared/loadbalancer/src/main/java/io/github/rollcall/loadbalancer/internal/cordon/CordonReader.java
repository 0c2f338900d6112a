package io.github.rollcall.loadbalancer.internal.cordon;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.Ec2Query;
import io.github.rollcall.aws.internal.Ec2Calls;
import io.github.rollcall.aws.internal.Ec2Reader;
import io.github.rollcall.ec2.InstanceIdentity;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Reads cordons with {@code ec2:DescribeInstances}. A result can be some seconds old. A failed read throws a {@code RollcallException}.
 * Thread-safe.
 */
@NullMarked
public final class CordonReader {
    private final Ec2Calls calls;
    private final Ec2Reader ec2;

    /** Creates a reader for a region, without making a request. */
    public CordonReader(AwsClients aws, String region) {
        calls = Ec2Query.of(aws, region);
        ec2 = Ec2Reader.of(aws, region);
    }

    /** Returns a reader for the region of an instance, which can differ from the configured region. */
    public static CordonReader near(AwsClients aws, InstanceIdentity instance) {
        String own = instance.region();
        return new CordonReader(aws, own == null || own.isBlank() ? aws.region() : own);
    }

    /** Returns an instance with its cordons, or nothing if EC2 does not know the instance. */
    public Optional<InstanceCordons> ofInstance(String id) {
        return ec2.instance(id).map(InstanceCordons::of);
    }

    /** Returns all cordons of the region. */
    public RegionCordons ofRegion() {
        return RegionCordons.of(ec2.instances(new Ec2Reader.Filter("tag-key", List.of(CordonTags.PREFIX + "*"))));
    }

    /** Returns the present time by the clock of AWS, for {@link Cordon#run}. Call it after a read. */
    public Instant now() {
        return calls.now();
    }
}
