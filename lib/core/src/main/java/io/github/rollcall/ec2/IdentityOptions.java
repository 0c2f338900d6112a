package io.github.rollcall.ec2;

import io.github.rollcall.tool.IpAddress;
import io.github.rollcall.tool.OptionGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Which instance this is. Part of a command by {@code @Mixin}; thread-safe once the options are parsed. */
@Command(optionListHeading = "This instance:%n", footer = "Variable: AWS_EC2_METADATA_SERVICE_ENDPOINT.")
public final class IdentityOptions extends OptionGroup {
    private InstanceMetadataClient metadata;

    private String instanceId;
    private String privateIp;

    @Option(
            names = "--instance-id",
            paramLabel = "ID",
            description = "This instance's id (default: from the metadata service).")
    void setInstanceId(String text) {
        // An empty one, of a variable that is not set, is in no load balancer, and the name of etcd members that have
        // not started.
        check(
                text.matches("[A-Za-z0-9][A-Za-z0-9_.-]{0,63}"),
                "--instance-id is '" + text + "': expected an instance id such as i-0123456789abcdef0");
        instanceId = text;
    }

    @Option(
            names = "--private-ip",
            paramLabel = "ADDRESS",
            description = "This instance's private IP address (default: from the metadata service).")
    void setPrivateIp(String text) {
        privateIp = IpAddress.canonical(text.strip());
        check(privateIp != null, "--private-ip is '" + text + "': expected an IPv4 or IPv6 address");
    }

    /**
     * The instance, as {@link InstanceMetadataClient#identity()} but for what options say. With {@code --instance-id} the service
     * is not asked: the address that it would give may be another instance's.
     */
    public InstanceIdentity instance() {
        InstanceIdentity here =
                instanceId == null ? metadata().identity() : new InstanceIdentity(instanceId, null, null, null);
        // The address that is given is the only one that counts, of whichever version it is.
        return privateIp == null
                ? here
                : new InstanceIdentity(here.id(), privateIp, here.region(), privateIp.contains(":") ? privateIp : null);
    }

    /** Returns true if {@code --instance-id} names the instance, which may then be another one than this host. */
    public boolean isInstanceIdGiven() {
        return instanceId != null;
    }

    /** Returns true if {@code --private-ip} names the address, which is then the only one that counts. */
    public boolean isPrivateIpGiven() {
        return privateIp != null;
    }

    /** The metadata service that {@link #instance()} asks: for others that need it, so that it is asked only once. */
    public synchronized InstanceMetadataClient metadata() {
        if (metadata == null) {
            metadata = new InstanceMetadataClient(environment());
        }
        return metadata;
    }
}
