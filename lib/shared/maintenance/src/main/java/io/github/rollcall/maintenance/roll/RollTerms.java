package io.github.rollcall.maintenance.roll;

import io.github.rollcall.maintenance.balancer.BalancerName;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * What the operator wants of a roll.
 *
 * @param fleet {@code elb/NAME}, {@code tg/NAME[:PORT]}, {@code tg/ARN[:PORT]} or {@code asg/NAME}
 * @param only instance IDs and canonical addresses; if it is empty, every host is selected
 */
@NullMarked
public record RollTerms(
        String fleet,
        Set<String> only,
        Set<String> except,
        Set<Flag> flags,
        Parallelism parallelism,
        Optional<Duration> drain,
        Duration timeout) {
    /** The options without a value. */
    public enum Flag {
        KEEP_OTHERS,
        ACCEPT_OUTAGE,
        /** {@code --ready} is given. */
        READY
    }

    /** The value of {@code --parallel}. */
    public record Parallelism(int number, boolean isPercentage) {
        /**
         * Parses a number or a percentage.
         *
         * @throws RollcallException with 64 for any other text
         */
        public static Parallelism parse(String text) {
            String value = text.strip();
            if (!value.matches("[1-9]\\d{0,5}|([1-9]\\d?|100)%")) {
                throw new RollcallException(
                        ExitCode.USAGE,
                        "--parallel is " + Printable.quote(text)
                                + ": expected a number from 1, or a percentage from 1% to 100%");
            }
            return new Parallelism(Integer.parseInt(value.replace("%", "")), value.endsWith("%"));
        }

        /** Returns the number of turns for a number of hosts. A percentage is rounded down, to at least 1. */
        int of(int hosts) {
            return Math.max(1, Math.min(hosts, isPercentage ? hosts * number / 100 : number));
        }
    }

    boolean has(Flag flag) {
        return flags.contains(flag);
    }

    boolean isBalancer() {
        return BalancerName.isBalancer(fleet);
    }

    /** Returns the name that a cordon records. */
    String key() {
        return isBalancer() ? BalancerName.key(fleet) : fleet;
    }

    boolean selects(FleetHost host) {
        return concerns(host) && except.stream().noneMatch(host::isNamed);
    }

    /** Returns false if {@code --only} names other hosts. */
    boolean concerns(FleetHost host) {
        return only.isEmpty() || only.stream().anyMatch(host::isNamed);
    }
}
