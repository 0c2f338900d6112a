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
    /** Somebody else has ended the cordon after a lapse, or has taken it over. */
    LOST,
    /** The cordon has vanished although it was renewed in time. No run does that, so a person or a tool has deleted the tags. */
    DELETED;

    /** Returns true if the run must leave the host alone. */
    public boolean isLost() {
        return this == LOST || this == DELETED;
    }
}
