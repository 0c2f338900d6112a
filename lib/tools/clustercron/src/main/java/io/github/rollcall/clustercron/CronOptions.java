package io.github.rollcall.clustercron;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.clustercron.command.JobCommand;
import io.github.rollcall.clustercron.election.Fleet;
import io.github.rollcall.clustercron.election.FleetReader;
import io.github.rollcall.clustercron.history.Expectation;
import io.github.rollcall.clustercron.slot.Grace;
import io.github.rollcall.clustercron.slot.SlotLength;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.OptionGroup;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Tool;
import java.time.DateTimeException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** The options of a job: what runs, on which node, how often, and how it is watched. Add them to a command with {@code @Mixin}. */
@NullMarked
public final class CronOptions extends OptionGroup {
    static final String PING_VARIABLE = "CLUSTERCRON_PING_URL";

    @Parameters(
            index = "0",
            paramLabel = "elb|alb|nlb|asg",
            description =
                    "elb for a classic load balancer, alb or nlb for a target group, asg for an Auto Scaling group.")
    Fleet.Kind kind = Fleet.Kind.elb;

    @Parameters(
            index = "1",
            paramLabel = "NAME",
            description =
                    "Its name. A group can also be an ARN. For a target group, :PORT selects the targets on that port."
                            + " 'asg self' is the group of this instance.")
    String name = "";

    @Parameters(
            index = "2..*",
            paramLabel = "COMMAND",
            arity = "0..*",
            description = "A program with its arguments, or one command line in quotes.")
    List<String> words = List.of();

    @Option(
            names = {"-o", "--output"},
            description = "Has no effect. The command's output always passes through.")
    boolean output;

    @Option(
            names = "--timeout",
            order = 7,
            paramLabel = "DURATION",
            description = "Stop the command after this time, retries included: TERM, and KILL 10s later"
                    + " (default: no limit).")
    @Nullable
    Duration timeout;

    @Option(
            names = "--timeout-exit-code",
            paramLabel = "N",
            description = "Count a run that timed out as exit code N (default: 124).")
    @Nullable
    Integer timeoutExitCode;

    @Option(
            names = "--retries",
            paramLabel = "N",
            description = "Run a failed command up to N more times on this node, within its slot and --timeout"
                    + " (default: 0).")
    int retries;

    @Option(names = "--retry-delay", paramLabel = "DURATION", description = "Wait before each retry (default: 10s).")
    @Nullable
    Duration retryDelay;

    @Option(
            names = "--on-error",
            paramLabel = "skip|run|fail",
            defaultValue = "fail",
            description =
                    "What to do if AWS or the store fails: skip the run, run the command, or exit with the error's code"
                            + " (default: ${DEFAULT-VALUE}).")
    OnError onError = OnError.fail;

    /** What to do if AWS or the store fails. */
    enum OnError {
        skip,
        run,
        fail
    }

    @Option(
            names = "--spread",
            paramLabel = "NAME",
            description = "Choose the master by a hash of NAME, to spread jobs over the nodes.")
    @Nullable
    String spread;

    @Option(
            names = "--job",
            order = 1,
            paramLabel = "NAME",
            description = "The job's name in the store, for its slots, lock, history and pause.")
    @Nullable
    String job;

    @Option(
            names = "--slot",
            order = 2,
            paramLabel = "DURATION",
            converter = SlotConverter.class,
            description =
                    "With --job: run at most once in each period of this length, across all nodes. 1mo is a calendar month.")
    @Nullable
    SlotLength slot;

    @Option(
            names = "--now",
            description = "Run the command on this node, whichever node is the master. It needs and takes no slot.")
    boolean now;

    @Option(
            names = "--time-zone",
            paramLabel = "ZONE",
            description = "With --slot: align slots with this zone's calendar, such as Europe/Berlin (default: UTC).")
    @Nullable
    String timeZone;

    @Option(
            names = "--grace",
            order = 4,
            paramLabel = "DURATION",
            converter = GraceConverter.class,
            description =
                    "With --slot: let another healthy node take a slot that is still free after this time, or 'none'"
                            + " (default: 1m, or a quarter of the slot if that is shorter).")
    Grace grace = new Grace.Default();

    @Option(
            names = "--no-overlap",
            description = "With --job: skip the run if an earlier run of the job is still going on any node.")
    boolean noOverlap;

    @Option(
            names = "--protect-from-scale-in",
            description = "Protect this instance from scale-in while it runs the command.")
    boolean protectFromScaleIn;

    @Option(
            names = "--expect-every",
            paramLabel = "DURATION",
            converter = ExpectationConverter.class,
            description =
                    "With --job: report the job as overdue if its last success is older than this."
                            + " The value, or 'none', is stored until a run sets another one (default with --slot: 4d or more).")
    @Nullable
    Expectation expectEvery;

    @Option(
            names = "--ping",
            order = 5,
            paramLabel = "URL",
            description = "Report the start and the exit code to this healthchecks.io-style URL (default: "
                    + PING_VARIABLE + ").")
    @Nullable
    String ping;

    @Option(
            names = "--keep-output",
            order = 6,
            description = "Add the last 10 KB of the output to the history and the ping.")
    boolean keepOutput;

    @Option(
            names = "--skip-exit-code",
            paramLabel = "N",
            description = "Exit with N instead of 1 if it is not this node's turn. Use 0 in a systemd service.")
    int skipExitCode = 1;

    @Option(
            names = "--stop-exit-code",
            paramLabel = "N",
            description =
                    "Exit with N instead of 128+n if a signal arrives before the command starts. Use 0 in a systemd service.")
    @Nullable
    Integer stopExitCode;

    private @Nullable FleetReader reader;

    /**
     * Reads the health of the members from AWS.
     *
     * @param self is called only for {@code asg self}
     * @throws RollcallException if the request fails
     */
    public List<MemberHealth> health(AwsClients aws, Supplier<InstanceIdentity> self) {
        return reader().health(aws, self);
    }

    private synchronized FleetReader reader() {
        if (reader == null || !reader.fleet().equals(fleet())) {
            reader = new FleetReader(fleet());
        }
        return reader;
    }

    /**
     * Returns the key of the members in a {@link HealthCache}. It differs for each AWS identity, endpoint and region. For {@code asg
     * self} it has the instance ID, because instances can share a home directory.
     */
    public String scopedCacheEntry(AwsClients aws, Supplier<InstanceIdentity> self) {
        String type = kind == Fleet.Kind.alb || kind == Fleet.Kind.nlb ? "tg" : kind.name();
        return String.join(" ", type, aws.region(), name, aws.cacheScope())
                + (fleet().isOwnGroup() ? " " + self.get().id() : "");
    }

    Fleet fleet() {
        return new Fleet(kind, name);
    }

    JobCommand command() {
        return JobCommand.of(words, environment());
    }

    /** Returns how long the other nodes leave a free slot to the master, or empty if they never take it. */
    Optional<Duration> gracePeriod() {
        return slot == null ? Optional.empty() : grace.periodIn(slot);
    }

    boolean usesStore() {
        return job != null;
    }

    boolean hasPing() {
        return ping != null || !environment().getOrDefault(PING_VARIABLE, "").isBlank();
    }

    Map<String, String> variables() {
        return environment();
    }

    /**
     * Returns true if a command line names a subcommand, such as {@code jobs}, instead of a load balancer.
     *
     * @param tool creates the command that runs jobs; it is called only if such a name could be the value of an option
     * @param subcommands the names of the subcommands
     */
    public static boolean namesSubcommand(Supplier<Tool> tool, List<String> subcommands, String... args) {
        for (int i = 0; i < args.length; i++) {
            String word = args[i].strip().toLowerCase(Locale.ROOT);
            if (Fleet.isKind(word)) {
                return false;
            }
            if (subcommands.contains(word) && (i == 0 || !takesValue(tool.get(), args[i - 1]))) {
                return true;
            }
        }
        return false;
    }

    private static boolean takesValue(Tool tool, String word) {
        String longName = word.startsWith("--") ? word : "-" + word;
        return word.startsWith("-")
                && new CommandLine(tool)
                        .getCommandSpec().options().stream()
                                .anyMatch(option -> option.longestName().equals(longName)
                                        && option.arity().min() > 0);
    }

    /** Also accepts ISO 8601, which is picocli's own format for a duration in a command that is not a {@link Tool}. */
    private static <T> T convert(String text, Function<String, T> parse) {
        try {
            return parse.apply(text.startsWith("P") ? withUnits(Duration.parse(text)) : text);
        } catch (IllegalArgumentException | DateTimeException e) {
            throw new TypeConversionException(e.getMessage());
        }
    }

    private static String withUnits(Duration time) {
        return time.toHours() + "h" + time.minusHours(time.toHours()).toMillis() + "ms";
    }

    private static final class SlotConverter implements ITypeConverter<SlotLength> {
        @Override
        public SlotLength convert(String text) {
            return CronOptions.convert(text, SlotLength::parse);
        }
    }

    private static final class GraceConverter implements ITypeConverter<Grace> {
        @Override
        public Grace convert(String text) {
            return text.strip().equals("none")
                    ? new Grace.None()
                    : new Grace.Of(CronOptions.convert(text, Durations::parse));
        }
    }

    private static final class ExpectationConverter implements ITypeConverter<Expectation> {
        @Override
        public Expectation convert(String text) {
            return text.strip().equals("none")
                    ? new Expectation.None()
                    : new Expectation.Every(CronOptions.convert(text, Durations::parse));
        }
    }

    /** Sets a timeout of two seconds and one retry for AWS calls, so that all nodes decide at about the same time. */
    public static final class Defaults implements IDefaultValueProvider {
        @Override
        public @Nullable String defaultValue(ArgSpec arg) {
            Map<String, String> defaults = Map.of("--aws-timeout", "2s", "--aws-retries", "1");
            return arg instanceof OptionSpec option ? defaults.get(option.longestName()) : null;
        }
    }
}
