package io.github.rollcall.aws.internal;

import io.github.rollcall.check.internal.Checklist;
import io.github.rollcall.check.internal.Fact;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.check.internal.Remedies;
import io.github.rollcall.ec2.IdentityOptions;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.ec2.InstanceMetadataClient;
import org.jspecify.annotations.NullMarked;

/** Checks that the metadata service identifies this instance. */
@NullMarked
public final class MetadataChecks {
    private static final String NAME = "metadata service";

    private static final String REMEDY =
            "check the instance's metadata options, and AWS_EC2_METADATA_SERVICE_ENDPOINT if it is set";

    private MetadataChecks() {}

    /** Adds the row "metadata service", and returns the instance for which the tool would act. */
    public static Fact<InstanceIdentity> instance(Checklist list, IdentityOptions identity) {
        return list.find(
                NAME,
                () -> Remedies.orElse(REMEDY, identity::instance),
                instance -> identity.isInstanceIdGiven()
                        ? Finding.notChecked("--instance-id names the instance " + instance.id())
                        : describe(identity.metadata(), instance));
    }

    private static Finding describe(InstanceMetadataClient metadata, InstanceIdentity instance) {
        return Finding.ok(metadata.endpoint() + " identifies this instance as " + instance.id());
    }
}
