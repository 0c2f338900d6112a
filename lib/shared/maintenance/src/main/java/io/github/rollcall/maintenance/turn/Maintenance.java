package io.github.rollcall.maintenance.turn;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.internal.cordon.InstanceCordons;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.maintenance.balancer.Balancers;
import io.github.rollcall.maintenance.balancer.ScriptClock;
import io.github.rollcall.maintenance.cordon.CordonStore;
import io.github.rollcall.maintenance.cordon.PutBackAdvice;
import io.github.rollcall.maintenance.cordon.RecordFiles;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Retry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** What the calls of one script or command share: the load balancers, the cordons and the clock. Thread-safe. */
@NullMarked
public final class Maintenance {
    private final Balancers balancers;
    private final ScriptClock clock;
    private final CordonStore store;
    private final Supplier<Optional<Path>> recordFiles;
    private final List<Placement> unconverted = new CopyOnWriteArrayList<>();
    private final AtomicBoolean areFilesConverted = new AtomicBoolean();

    /**
     * Creates the state of one run, without making a request.
     *
     * @param recordFiles returns the folder of the files that become cordons, with one subfolder per region
     */
    public Maintenance(AwsClients aws, ScriptClock clock, Supplier<Optional<Path>> recordFiles) {
        this.clock = clock;
        this.recordFiles = recordFiles;
        balancers = new Balancers(aws);
        store = new CordonStore(aws, clock.time());
    }

    public Balancers balancers() {
        return balancers;
    }

    public ScriptClock clock() {
        return clock;
    }

    /** Returns the store, after converting the files of earlier releases. */
    public CordonStore store() {
        if (!areFilesConverted.getAndSet(true)) {
            try {
                recordFiles
                        .get()
                        .filter(Files::isDirectory)
                        .ifPresent(folder -> unconverted.addAll(
                                new RecordFiles(folder.resolve(balancers.aws().region()), balancers, store).convert()));
            } catch (RollcallException noRegion) {
                Log.of("rollcall").debug("cannot look for members that a script left out: " + noRegion.getMessage());
            }
        }
        return store;
    }

    /** Returns a reader of snapshots with what else a loop needs. */
    public TurnServices services(TurnProgress progress) {
        return new TurnServices(store(), new SnapshotReader(balancers, store(), clock), clock, progress);
    }

    /** Returns retries of throttling and timeouts only, for a request that is made while nothing is out of service. */
    public Retry whileThrottled() {
        return clock.retry().when(e -> e.exit() == ExitCode.TEMPORARY).within(Setback.WHILE_THROTTLED);
    }

    /** Returns the retries of a request that a change needs. */
    public Retry retry(Duration timeout) {
        return clock.retry()
                .within(failure -> Setback.patience(failure, timeout))
                .logging(new OutageLog(Log.of("aws")));
    }

    /**
     * Completes a successful {@code putBack}. It says whether a host that had no cordon serves.
     *
     * @param host the host as it was before
     * @throws RollcallException with 78 if a member stays out because no cordon records it
     */
    public void afterPutBack(InstanceCordons host, Duration timeout) {
        unconverted.stream()
                .filter(one ->
                        CordonStore.isInEc2(host) && host.owns(one.member().id(), Optional.empty()))
                .findFirst()
                .ifPresent(one -> {
                    throw RollcallException.withRemedy(
                            ExitCode.CONFIG,
                            one + " stays out, because no cordon records it",
                            PutBackAdvice.register(one),
                            null);
                });
        if (!host.cordons().isEmpty()) {
            return;
        }
        List<Balancers.Row> rows = balancers.search(host.instance(), retry(timeout));
        if (!rows.isEmpty() && rows.stream().allMatch(row -> row.health().state() == MemberHealth.State.IN_SERVICE)) {
            Log.of(host.id()).info("nothing to put back, because it is in service");
        } else if (CordonStore.isInEc2(host)) {
            Log.of(host.id())
                    .warn("nothing to put back, because it has no cordon; it is "
                            + (rows.isEmpty() ? "in no load balancer" : "not in service"));
        } else {
            throw new RollcallException(
                    ExitCode.CONFIG,
                    host.id() + " is not in service, and belongs to no instance, so there is no record of where it was;"
                            + " pass Registration.of(BALANCER, ADDRESS) to putBack");
        }
    }
}
