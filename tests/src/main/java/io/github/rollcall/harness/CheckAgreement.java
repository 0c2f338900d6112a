package io.github.rollcall.harness;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * Compares {@code --check} with the real command, on set-ups that are generated from variations of a working one.
 *
 * <ul>
 *   <li>If the command or its stop fails, a row must be {@code failed} or {@code not checked}, and must name the cause.
 *   <li>If the command works, the check must exit with 0, unless a variation is a deliberate exception.
 *   <li>The check changes nothing, and each failed row has a remedy.
 * </ul>
 */
public final class CheckAgreement<S extends CheckAgreement.SetUp> {
    /** A daemon keeps trying after these messages, but cannot succeed without the operator. */
    private static final Pattern STUCK = Pattern.compile(
            "refused by AWS|not found|denied|does not exist|cannot be reached|not accepted|no listener");

    /** A daemon continues after this warning. */
    private static final String CORDONS_IGNORED = "warning: cordons are ignored.*";

    /** The servers and the command line of one case. */
    public interface SetUp extends AutoCloseable {
        /** Returns the command line with these options before any command that the tool runs. */
        InProcess command(String... options);

        /** Runs the command, including its stop, and returns its log if it failed. */
        Optional<String> failureOfRun();

        /** Returns everything that a check could change, as a value with {@code equals}. */
        Object state();

        @Override
        void close();
    }

    private record Variation<S>(String aspect, String name, Consumer<S> change, String cause, String exception) {}

    /** One generated set-up. */
    public record Case(String name, Runnable verify) {
        @Override
        public String toString() {
            return name;
        }
    }

    private final Supplier<S> working;
    private final List<Variation<S>> variations = new ArrayList<>();

    /** Starts a list of variations of a set-up in which the command works. */
    public CheckAgreement(Supplier<S> working) {
        this.working = working;
    }

    /**
     * Adds a variation that does not make the command fail.
     *
     * @param aspect what is varied, such as the policy. A set-up has one variation of an aspect at most.
     */
    public CheckAgreement<S> harmless(String aspect, String name, Consumer<S> change) {
        variations.add(new Variation<>(aspect, name, change, "", ""));
        return this;
    }

    /**
     * Adds a variation that can make the command fail.
     *
     * @param cause a regular expression for what the report must then name
     */
    public CheckAgreement<S> fault(String aspect, String name, String cause, Consumer<S> change) {
        variations.add(new Variation<>(aspect, name, change, cause, ""));
        return this;
    }

    /** Adds a variation for which the check deliberately fails, although the command works. */
    public CheckAgreement<S> exception(String aspect, String name, String reason, Consumer<S> change) {
        variations.add(new Variation<>(aspect, name, change, "", reason));
        return this;
    }

    /** Returns the working set-up, each variation alone, and combinations of two or three variations. */
    public Stream<Case> cases() {
        List<List<Variation<S>>> setUps = new ArrayList<>();
        setUps.add(List.of());
        variations.forEach(variation -> setUps.add(List.of(variation)));
        Random random = new Random(Long.getLong("rollcall.seed", 1));
        for (int i = 0; i < Tier.size(2, 40); i++) {
            setUps.add(combination(random));
        }
        return setUps.stream()
                .distinct()
                .map(chosen -> new Case(
                        chosen.stream().map(Variation::name).collect(Collectors.joining(" + ", "[", "]")),
                        () -> verify(chosen)));
    }

    private List<Variation<S>> combination(Random random) {
        List<Variation<S>> shuffled = new ArrayList<>(variations);
        Collections.shuffle(shuffled, random);
        int size = 2 + random.nextInt(2);
        List<Variation<S>> chosen = new ArrayList<>();
        for (Variation<S> next : shuffled) {
            if (chosen.size() < size
                    && chosen.stream().noneMatch(other -> other.aspect().equals(next.aspect()))) {
                chosen.add(next);
            }
        }
        return chosen;
    }

    private void verify(List<Variation<S>> chosen) {
        try (S setUp = working.get()) {
            chosen.forEach(variation -> variation.change().accept(setUp));
            Object before = setUp.state();
            CheckReport report =
                    CheckReport.of(setUp.command("--check", "--json").run());
            String rows = "\n" + chosen.stream().map(Variation::name).toList() + "\n"
                    + report.checks().stream()
                            .filter(row -> !row.result().equals("ok"))
                            .map(Object::toString)
                            .collect(Collectors.joining("\n"));
            require(Objects.equals(before, setUp.state()), "the check changed " + before + rows);
            require(
                    report.with("failed").stream().noneMatch(row -> row.remedy().isEmpty()),
                    "a failure has no remedy" + rows);

            Optional<String> failure = setUp.failureOfRun();
            boolean isException =
                    chosen.stream().anyMatch(variation -> !variation.exception().isEmpty());
            if (failure.isPresent()) {
                require(
                        chosen.stream().anyMatch(variation -> names(report, variation.cause())),
                        "the run fails, but the check does not name the cause" + rows + "\n" + failure.get());
            } else if (!isException) {
                require(report.exit() == 0, "the run works, but the check fails" + rows);
            } else if (chosen.size() == 1) {
                require(report.exit() != 0, "this is no longer an exception" + rows);
            }
        }
    }

    private static boolean names(CheckReport report, String cause) {
        return !cause.isEmpty()
                && Stream.concat(report.with("failed").stream(), report.with("not checked").stream())
                        .anyMatch(row -> Pattern.compile(cause)
                                .matcher(row.check() + " " + row.detail() + " " + row.remedy())
                                .find());
    }

    /** Runs a command to its end, and returns its log unless it exits with 0. */
    public static Optional<String> failureOf(InProcess command) {
        InProcess.Run run = command.run();
        return run.exit() == 0 ? Optional.empty() : Optional.of(run.toString());
    }

    /** Runs a daemon until it has done its work, stops it, and returns its log unless it has undone that work. */
    public static Optional<String> failureOfDaemon(InProcess command, BooleanSupplier hasDoneItsWork) {
        try (InProcess.Run run = command.start()) {
            awaitOrStuck(run, hasDoneItsWork);
            if (!hasDoneItsWork.getAsBoolean()) {
                return Optional.of(run.toString());
            }
            run.signal("TERM");
            awaitOrStuck(run, () -> false);
            return !run.isAlive() && run.exit() == 0 && !hasDoneItsWork.getAsBoolean()
                    ? Optional.empty()
                    : Optional.of(run.toString());
        }
    }

    private static void awaitOrStuck(InProcess.Run run, BooleanSupplier goal) {
        Awaitility.await()
                .atMost(ToolRun.PATIENCE)
                .pollInterval(Duration.ofMillis(50))
                .until(() -> goal.getAsBoolean()
                        || !run.isAlive()
                        || STUCK.matcher(run.err().replaceAll(CORDONS_IGNORED, ""))
                                .find());
    }

    private static void require(boolean isTrue, String problem) {
        if (!isTrue) {
            throw new AssertionError(problem);
        }
    }
}
