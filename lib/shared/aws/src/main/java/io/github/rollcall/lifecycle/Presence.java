package io.github.rollcall.lifecycle;

import io.github.rollcall.tool.internal.AbsentStatus;
import java.time.Instant;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Whether this instance should receive traffic, according to the notices of EC2 and Auto Scaling. Immutable. */
@NullMarked
public sealed interface Presence {
    /** The presence of an instance that has no notice. */
    Presence PRESENT = new Present();

    /** Whether an absent instance can take up its work where it left off. */
    enum Outlook {
        /** The notice can end: standby, detachment, a Spot stop or hibernation, maintenance or a rebalance. */
        MAY_RETURN,
        /** The instance is being terminated, or belongs to a warm pool, which it leaves only through a new launch. */
        PERMANENT
    }

    /** No notice applies, so the instance should be registered. */
    record Present() implements Presence {}

    /**
     * A notice applies, so the instance should not be registered.
     *
     * @param reason the value of {@code --leave-on} that selected the notice
     * @param detail what was announced, such as {@code Spot interruption (terminate)}
     * @param deadline when EC2 will act, or null if no time was announced
     * @param outlook whether the instance can return, considering every notice that applies
     */
    record Absent(Reason reason, String detail, @Nullable Instant deadline, Outlook outlook) implements Presence {
        /** Creates an absence that can end. */
        public Absent(Reason reason, String detail, @Nullable Instant deadline) {
            this(reason, detail, deadline, Outlook.MAY_RETURN);
        }

        /** Returns true if the outlook is {@link Outlook#PERMANENT}. */
        public boolean isPermanent() {
            return outlook == Outlook.PERMANENT;
        }

        Absent asPermanent() {
            return new Absent(reason, detail, deadline, Outlook.PERMANENT);
        }

        /** Returns the reason, the detail and the deadline in one line. */
        public String describe() {
            return AbsentStatus.of("(" + reason + "): " + detail + (deadline == null ? "" : ", deadline " + deadline));
        }
    }
}
