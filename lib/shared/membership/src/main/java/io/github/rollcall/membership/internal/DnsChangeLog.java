package io.github.rollcall.membership.internal;

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdEntry;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.regions.PartitionMetadata;
import software.amazon.awssdk.regions.Region;

/**
 * Finds the IDs of lbmanager's Route 53 changes. Route 53 lists a change immediately, but reports its propagation only to a
 * caller that knows the ID. lbmanager therefore records the IDs in etcd.
 */
@NullMarked
@FunctionalInterface
public interface DnsChangeLog {
    /** The two kinds of changes. Each has its own key, because lbmanager before 0.4.0 records only additions. */
    enum Kind {
        ADDITION("dns-change"),
        REMOVAL("dns-removal");

        private final String folder;

        Kind(String folder) {
            this.folder = folder;
        }

        /**
         * Returns the etcd key for a domain name.
         *
         * @param name {@code route53/HOME_REGION/ZONE_ID/FQDN}
         */
        public String key(String configPath, String name) {
            return "/rollcall/lbmanager" + configPath + "/" + folder + "/" + name;
        }
    }

    /**
     * Returns the ID of the last change of this kind, or empty if it is not known.
     *
     * @param name {@code route53/HOME_REGION/ZONE_ID/FQDN}
     * @throws RollcallException if etcd is temporarily unavailable
     */
    Optional<String> last(Kind kind, String name);

    /** Returns the log of the lbmanager that manages the keys below a path. */
    static DnsChangeLog in(EtcdConnection etcd, String configPath) {
        return (kind, name) -> {
            try {
                return etcd.get(kind.key(configPath, name))
                        .map(EtcdEntry::value)
                        .filter(id -> id.matches("[\\w-]{1,128}"));
            } catch (RollcallException e) {
                // The etcd user of an announcing host may have access to its own keys only.
                if (e.exit() == ExitCode.REFUSED) {
                    return Optional.empty();
                }
                throw e;
            }
        };
    }

    /** Returns the region that stands for all regions of a partition, because Route 53 is a global service. */
    static String homeRegion(String region) {
        return switch (PartitionMetadata.of(Region.of(region)).id()) {
            case "aws" -> "us-east-1";
            case "aws-cn" -> "cn-north-1";
            case "aws-us-gov" -> "us-gov-west-1";
            // In the other partitions, all keys must name the same region.
            default -> region;
        };
    }
}
