package io.github.rollcall.script;

import io.github.rollcall.clustercron.MasterElection;
import io.github.rollcall.etcd.EtcdUrls;
import io.github.rollcall.etcdcluster.history.BackupStore;
import io.github.rollcall.maintenance.balancer.BalancerName;
import io.github.rollcall.maintenance.cordon.ScriptLife;
import io.github.rollcall.script.internal.Clients;
import io.github.rollcall.script.internal.ClusterJobs;
import io.github.rollcall.script.internal.Commands;
import io.github.rollcall.script.internal.EtcdPatience;
import io.github.rollcall.script.internal.Keys;
import io.github.rollcall.script.internal.Notices;
import io.github.rollcall.script.internal.ScriptOptions;
import io.github.rollcall.script.internal.members.ScriptRegistrations;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OptionGroup;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Tool;
import io.github.rollcall.tool.internal.LogQueue;
import io.github.rollcall.tool.internal.UncaughtFailures;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.logging.Level;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.client.builder.AwsSyncClientBuilder;

/**
 * The entry point for operators' scripts and for JShell. It uses the same credentials, retries and errors as the tools.
 *
 * <pre>{@code
 * var rc = Rollcall.open();
 * rc.unhealthy("tg/api").forEach(System.out::println);
 * }</pre>
 *
 * <p>A load balancer is named {@code elb/NAME}, and a target group {@code tg/NAME} or {@code tg/NAME:PORT}. The prefixes
 * {@code alb/} and {@code nlb/} mean the same as {@code tg/}. Every method throws a
 * {@link RollcallException} if it cannot confirm its result. Connections are made at their first use, and they do not keep a
 * script from exiting. This class is thread-safe.
 */
@NullMarked
public final class Rollcall implements AutoCloseable {
    /** The default timeout of a wait. It is twice the default deregistration delay of AWS. */
    private static final Duration WAIT = Duration.ofMinutes(10);

    private static final Log LOG = Log.of("rollcall");

    private final ScriptOptions options;
    private final Clients clients;

    /** A block of a script. It may throw checked exceptions. */
    @FunctionalInterface
    public interface Block {
        /**
         * Does the work.
         *
         * @throws Exception if the work failed
         */
        void run() throws Exception;
    }

    private Rollcall(ScriptOptions options) {
        this(options, new Clients(options));
    }

    Rollcall(ScriptOptions options, Clients clients) {
        this.options = options;
        this.clients = clients;
    }

    /**
     * Opens the entry point for a script, without making a request. If this is called from {@code main}, an uncaught {@link
     * RollcallException} ends the process with one log line and the exception's exit code.
     *
     * @param options the tools' options for AWS, etcd and this instance, such as {@code "--region", "eu-west-1"}, and
     *     {@code --config-path}, {@code --store} and {@code --literal-prefix}
     */
    public static Rollcall open(String... options) {
        Log.configure(Log.Format.text, Level.INFO);
        UncaughtFailures.exitWithTheirCode(LOG);
        ScriptLife.beginInMain();
        LogQueue.OF_PROCESS.startForMain();
        return open(System.getenv(), options);
    }

    /** Opens the entry point with these variables instead of the process's. It changes neither logging nor error handling. */
    public static Rollcall open(Map<String, String> variables, String... options) {
        return new Rollcall(ScriptOptions.parse(variables, options));
    }

    /**
     * Opens the entry point in a {@link Tool}, with the options that the tool has parsed.
     *
     * @param groups any of {@code AwsOptions}, {@code EtcdOptions} and {@code IdentityOptions}
     */
    public static Rollcall of(OptionGroup... groups) {
        return new Rollcall(ScriptOptions.of(groups));
    }

    /** Returns the ID of this instance. */
    public String self() {
        return options.identity().instance().id();
    }

    /**
     * Returns the sorted names of the region's classic load balancers and target groups, as {@code elb/NAME} and {@code tg/NAME}.
     * Target groups of Lambda functions or of load balancers are omitted, because the other methods do not accept them.
     */
    public List<String> balancers() {
        return clients.registrations().balancers();
    }

    /**
     * Returns the sorted IDs or addresses of the members that {@link #master} counts as in service. A member whose health is unknown
     * is omitted. So is a member that a failed script has left out of the load balancer, which causes a warning. To continue with that
     * member, loop over {@link #members} instead.
     *
     * @param fleet as in {@link #master}
     * @throws RollcallException with 78 if the fleet does not exist
     */
    public List<String> instances(String fleet) {
        String name = fleet(fleet);
        List<String> instances = jobs().instances(name);
        if (BalancerName.isBalancer(name)) {
            clients.registrations().warnOfOmitted(name, instances);
        }
        return instances;
    }

    /**
     * Returns the members of a load balancer or target group, including those that are draining. Cordoned members come first, with the
     * owner and the reason, so that a loop over this list continues where a failed run stopped. Terminated instances are omitted, and so
     * are the members that a finished script has passed to {@link #takeOut(List, Duration)}.
     */
    public List<Registration> members(String balancer) {
        return clients.registrations().members(balancer);
    }

    /** Returns the members that are not in service, including those whose health is unknown. */
    public List<Registration> unhealthy(String balancer) {
        List<Registration> members = members(balancer);
        if (members.isEmpty()) {
            Log.of(balancer).warn("has no members");
        }
        return members.stream().filter(member -> !member.isHealthy()).toList();
    }

    /**
     * Waits until at least {@code count} members are healthy. In a target group, each port of an instance is a member.
     *
     * @param timeout the longest wait, during which a request that fails temporarily is repeated
     * @throws RollcallException with 75 at the timeout. The message names the other members and their reasons.
     */
    public void awaitHealthy(String balancer, int count, Duration timeout) {
        clients.registrations().awaitHealthy(balancer, count, timeout);
    }

    /** Returns the members that a script has left out, because it failed or died. */
    public List<Registration> leftOut(String balancer) {
        return clients.registrations().leftOut(balancer);
    }

    /**
     * Returns where an instance or an address is registered in the region, and the members that its cordons have recorded. An instance is
     * also found by its private addresses. This needs one request for each target group.
     */
    public List<Registration> registrations(String instanceOrAddress) {
        return registrations(instanceOrAddress, "");
    }

    /** Returns where an address of this VPC is registered. Use it if the region has target groups in several VPCs. */
    public List<Registration> registrations(String address, String vpc) {
        return clients.registrations().registrations(address, vpc);
    }

    /**
     * Returns the given members of one instance or address, and its other registrations on the same ports, which are the same server.
     * The ports of a classic load balancer are the instance ports of its listeners. The result is for {@code whileOut}, like that of
     * {@link #registrations(String)}.
     *
     * @param timeout the time for which a failed request is retried
     */
    public List<Registration> withSameServer(List<Registration> members, Duration timeout) {
        return clients.registrations().withSameServer(members, timeout);
    }

    /** Calls {@link #takeOut(String, String)} without a reason. */
    public void takeOut(String instance) {
        takeOut(instance, "");
    }

    /**
     * Cordons an instance until {@link #putBack(String)} is called, and drains it from every load balancer, with a timeout of 10 minutes.
     * If the drain fails or a signal arrives during it, the members are registered again.
     *
     * @param instance an instance ID, or an address, which stands for its instance
     * @param reason is shown to colleagues, and has at most 256 characters
     * @throws RollcallException with 75 if no healthy member would remain; with 78 if the instance does not exist, or is in a QUIC
     *     target group
     */
    public void takeOut(String instance, String reason) {
        clients.registrations().takeOut(instance, reason, WAIT);
    }

    /**
     * Cordons exactly these members, deregisters them, and waits until they are drained. If that fails, they are not registered again.
     * Unlike {@link #takeOut(String)}, it also deregisters the last healthy member, and logs a warning.
     *
     * @param timeout the longest wait for all members, and the time for which a failed request is retried
     * @throws RollcallException with 75 if no healthy member would remain while an unfinished script has left another member out
     */
    public void takeOut(List<Registration> members, Duration timeout) {
        clients.registrations().takeOut(members, timeout);
    }

    /**
     * Deregisters members that are meant to stay out, as {@link #takeOut(List, Duration)} does, but keeps the last healthy member of each
     * load balancer. If the drain fails or a signal arrives during it, the members are registered again.
     *
     * @param timeout the longest wait for all members, and the time for which a failed request is retried
     * @throws RollcallException with 75 if no healthy member would remain
     */
    public void takeOutUnlessLast(List<Registration> members, Duration timeout) {
        clients.registrations().takeOutUnlessLast(members, timeout);
    }

    /**
     * Registers members, ends their cordons, and waits until those that were healthy are in service. A member stays out, with a warning,
     * if its whole instance is cordoned.
     *
     * @param timeout the longest wait for all members, and the time for which a failed request is retried
     */
    public void putBack(List<Registration> members, Duration timeout) {
        clients.registrations().putBack(members, timeout);
    }

    /**
     * Ends the cordons of an instance, whoever wrote them, and registers their members. It waits for at most 10 minutes until those that
     * were healthy are in service. It warns if the instance has missed a roll.
     *
     * @throws RollcallException with 75 if a script that is still running has cordoned the instance; with 78 if it does not exist
     */
    public void putBack(String instance) {
        clients.registrations().putBack(instance, WAIT);
    }

    /**
     * Runs a block while an instance is out of every load balancer, with a timeout of 10 minutes.
     *
     * @see #whileOut(String, Duration, Block)
     */
    public void whileOut(String instance, Block block) {
        whileOut(instance, WAIT, block);
    }

    /**
     * Runs a block while an instance is cordoned and out of every load balancer. It continues with an instance that a failed run has
     * left out. If a lasting cordon covers the instance too, it stays out after the block.
     *
     * @throws RollcallException with 78 if the instance does not exist
     * @see #whileOut(List, Duration, Block)
     */
    public void whileOut(String instance, Duration timeout, Block block) {
        clients.registrations().whileOut(instance, timeout, unchecked(block));
    }

    /**
     * Cordons members, waits for the drain, runs a block, and puts them back. If the drain fails or a signal arrives during it,
     * the block does not run and the members are registered again. If the block fails, they are deregistered again and stay out. A member that somebody else has
     * deregistered since it was listed also stays out. If the list is empty, the block does not run.
     *
     * @param timeout the longest time for each step: a request with its retries, the drain, and the return to service
     * @throws RollcallException with 75 if no healthy member would remain outside a shifted zone; with 78 if a member is
     *     in a QUIC target group, or if the list is the result of {@link #registrations} for an instance that is in no load balancer
     */
    public void whileOut(List<Registration> members, Duration timeout, Block block) {
        clients.registrations().whileOut(members, timeout, unchecked(block));
    }

    /**
     * Waits until this instance gets a Spot interruption notice, or until its Auto Scaling group wants it out of service. It returns
     * immediately if such a notice applies already.
     */
    public Notice awaitNotice() {
        return Notices.await(options.identity().metadata());
    }

    /**
     * Runs a command with the script's standard streams, and waits for it. No shell is involved. The command gets this
     * entry point's profile, region and endpoint in AWS's variables. Keys that would override that profile are removed.
     *
     * @throws RollcallException with the command's exit code, unless that is 0
     */
    public void run(String... command) {
        Commands.run(List.of(command), options);
    }

    /**
     * Returns a new synchronous client of the AWS SDK, as in {@code rc.client(Ec2Client.builder())}. This entry point fills in
     * the region, credentials, endpoint and proxy only if the builder lacks them. The same applies to an explicit {@code --aws-timeout}
     * or {@code --aws-retries}. Without these options, the SDK's read timeout and retries apply. The client throws the SDK's own
     * exceptions, and is closed with this entry point.
     *
     * <p>This entry point's settings still replace an endpoint without credentials. The SDK's default provider and its profile
     * provider count as credentials only if they name a profile other than the process's default.
     */
    public <B extends AwsClientBuilder<B, C> & AwsSyncClientBuilder<B, C>, C> C client(B builder) {
        return clients.separate().create(clients.aws(), builder);
    }

    /**
     * Returns the instance that clustercron elects.
     *
     * @param fleet a load balancer, a target group, {@code asg/NAME}, or {@code asg/self} for this instance's Auto Scaling group
     */
    public Master master(String fleet) {
        MasterElection election = jobs().election(fleet(fleet));
        return election.master() == null
                ? new Master(Optional.empty(), election.summary())
                : new Master(Optional.of(election.master()), election.rule());
    }

    /**
     * Runs a block if this instance is the master, at most once per slot across the fleet. The job shares its slots, history and
     * pause with {@code clustercron --job}. A block that throws is recorded as failed, and its slot stays taken.
     *
     * @param fleet as in {@link #master}
     * @param slot the length of a slot; slots are aligned in UTC
     * @return true if the block ran, and false if it is not this node's turn
     * @throws RollcallException with 75 instead of returning false, if an earlier run of the job has left this host out of service
     */
    public boolean onMaster(String fleet, String job, Duration slot, Block block) {
        boolean hasRun = jobs().runOnce(
                        fleet(fleet),
                        options.store(),
                        job,
                        slot,
                        () -> ScriptRegistrations.inJob(job, unchecked(block)));
        if (!hasRun) {
            clients.registrations().checkLeftOutBy(job, self());
        }
        return hasRun;
    }

    /** Returns clustercron's jobs that are failed, lost or overdue, sorted by name. */
    public List<JobFailure> failedJobs() {
        return jobs().failedJobs(options.store()).stream()
                .map(job -> new JobFailure(job.name(), job.state(), job.lastRun(), job.node(), job.exit()))
                .toList();
    }

    /** Returns lbmanager's keys without their path, such as {@code alb/us-east-1/api/multiple/i-0123456789abcdef0}. */
    public List<String> keys() {
        return keyStore().list();
    }

    /**
     * Writes one of lbmanager's keys, without a lease. A malformed key is refused.
     */
    public void putKey(String key) {
        keyStore().put(key);
    }

    /** Deletes one of lbmanager's keys, and returns false if it did not exist. */
    public boolean deleteKey(String key) {
        return keyStore().delete(key);
    }

    /** Returns the load balancers whose members differ from their keys, and those that cannot be read. */
    public List<Difference> differences() {
        return keyStore().differences(clients.aws());
    }

    /** Returns the members of the etcd cluster, sorted by name. The list says nothing about their health. */
    public List<EtcdNode> etcdMembers() {
        return EtcdPatience.read(() -> clients.etcd().cluster().members()).members().stream()
                .map(member -> new EtcdNode(
                        member.hexId(),
                        member.name(),
                        member.clientUrls().stream().findFirst().map(EtcdUrls::address),
                        member.learner()))
                .sorted(Comparator.comparing(EtcdNode::name))
                .toList();
    }

    /** Returns the etcd backups at {@code s3://BUCKET/PREFIX}, newest first. */
    public List<EtcdBackup> backups(String url) {
        BackupStore store = options.backups(url).store(clients.aws()).orElseThrow();
        return store.list().stream()
                .map(backup -> new EtcdBackup(backup.key(), backup.time(), backup.revision(), backup.size()))
                .toList();
    }

    /** Closes the connection to etcd and the results of {@link #client}. A script does not have to call this. */
    @Override
    public void close() {
        clients.close();
    }

    @Override
    public String toString() {
        return "Rollcall " + Tool.version();
    }

    private static Runnable unchecked(Block block) {
        return () -> Commands.call(() -> {
            block.run();
            return true;
        });
    }

    private String fleet(String name) {
        return BalancerName.ofFleet(name, () -> clients.aws().region());
    }

    private ClusterJobs jobs() {
        return new ClusterJobs(clients::aws, () -> options.identity().instance(), clients::etcd, options.s3());
    }

    private Keys keyStore() {
        return new Keys(clients.etcd(), options.configPath());
    }
}
