package io.github.rollcall.maintenance.cordon;

import org.jspecify.annotations.NullMarked;

/** Whether a cordon still belongs to the run that wrote it. */
@NullMarked
public enum CordonHold {
    OWN,
    /** EC2 has not shown the cordon yet, although it should have. */
    UNSEEN,
    /** The cordon went unrenewed for so long that another run may be taking it over. */
    DOUBTFUL,
    /** Somebody else has ended the cordon, or has taken it over. */
    LOST
}
