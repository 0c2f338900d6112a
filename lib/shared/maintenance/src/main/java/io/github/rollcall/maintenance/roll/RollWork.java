package io.github.rollcall.maintenance.roll;

import io.github.rollcall.aws.internal.Ec2Instance;
import io.github.rollcall.maintenance.turn.RunningWork;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** What a roll needs of the computer on which it runs. */
@NullMarked
public interface RollWork {
    /** A run of clustercron. Two reads return equal values for the same run. */
    record JobRun(String instance, String id, String description) {}

    /**
     * Checks that the command of a host can start. It is called before the host is cordoned, and can be called again.
     *
     * @param id the member's instance ID or address
     * @throws RollcallException if it cannot
     */
    void prepare(String id, Ec2Instance instance);

    /** Starts the command of a host. */
    RunningWork command(String id, Ec2Instance instance);

    /** Starts one attempt of {@code --ready}. */
    RunningWork ready(String id, Ec2Instance instance);

    /**
     * Returns the runs that are going now. Without a store, there are none.
     *
     * @throws RollcallException if the store cannot be read
     */
    List<JobRun> jobs();
}
