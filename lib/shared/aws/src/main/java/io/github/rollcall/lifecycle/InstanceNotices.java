package io.github.rollcall.lifecycle;

import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.ec2.InstanceMetadataClient;
import io.github.rollcall.lifecycle.internal.NoticePaths;
import io.github.rollcall.tool.RollcallException;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * The metadata service as seen by the hooks of an instance, which {@code --instance-id} may name. This host's target
 * lifecycle state says nothing about another instance, so it is then hidden. Thread-safe.
 */
@NullMarked
final class InstanceNotices {
    private enum Place {
        UNKNOWN,
        LOCAL,
        REMOTE
    }

    private final InstanceMetadataClient metadata;
    private final Supplier<InstanceIdentity> instance;
    private volatile Place place = Place.UNKNOWN;

    InstanceNotices(InstanceMetadataClient metadata, Supplier<InstanceIdentity> instance) {
        this.metadata = metadata;
        this.instance = instance;
    }

    /** Returns the document at a path, or nothing if there is none for the instance. */
    Optional<String> read(String path) {
        if (!path.equals(NoticePaths.of(Reason.SCALE_IN))) {
            return metadata.read(path);
        }
        if (place == Place.UNKNOWN) {
            place = locate(instance.get().id());
        }
        return isRemote() ? Optional.empty() : metadata.read(path);
    }

    private Place locate(String id) {
        try {
            return metadata.identity().id().equals(id) ? Place.LOCAL : Place.REMOTE;
        } catch (RollcallException e) {
            // The ID came from an option, and this host is probably outside EC2.
            return Place.REMOTE;
        }
    }

    boolean isRemote() {
        return place == Place.REMOTE;
    }
}
