package io.github.rollcall.aws.internal;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.Ec2Query;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Reads the instances of one region from EC2. A method that fails throws a {@code RollcallException}, as {@link Ec2Query#call}
 * does. It never returns a part of a list.
 */
@NullMarked
public interface Ec2Reader {
    /** A filter of {@code DescribeInstances}, such as {@code tag-key}. It matches any of its values, which may have wildcards. */
    record Filter(String name, List<String> values) {
        public Filter {
            values = List.copyOf(values);
        }
    }

    /** The capacity of an instance type. */
    record InstanceType(int vcpus, int memoryMib) {}

    /** Returns a reader for the configured region. */
    static Ec2Reader of(AwsClients aws) {
        return of(aws, aws.region());
    }

    /** Returns a thread-safe reader for a region. */
    static Ec2Reader of(AwsClients aws, String region) {
        return new QueryEc2Reader(Ec2Query.of(aws, region));
    }

    /**
     * Returns the instances that match all filters, from all pages. A filter without values matches nothing.
     *
     * @param filter may have any number of values
     * @param further must have fewer than 200 values together
     */
    List<Ec2Instance> instances(Filter filter, Filter... further);

    /** Returns all instances of the region, including those that were terminated recently. */
    List<Ec2Instance> all();

    /** Returns an instance, or nothing if EC2 does not know it. */
    default Optional<Ec2Instance> instance(String id) {
        // A filter returns no instance for an unknown ID, whereas a list of IDs would be an error.
        return instances(new Filter("instance-id", List.of(id))).stream()
                .filter(instance -> instance.id().equals(id))
                .findFirst();
    }

    /** Returns the capacity of an instance type, such as {@code t3.medium}. */
    InstanceType instanceType(String name);
}
