package io.github.rollcall.clustercron;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.clustercron.internal.election.Fleet;
import io.github.rollcall.clustercron.internal.history.Expectation;
import io.github.rollcall.clustercron.internal.ping.Ping;
import io.github.rollcall.clustercron.internal.ping.PingUrl;
import io.github.rollcall.clustercron.internal.run.CommandSettings;
import io.github.rollcall.clustercron.internal.run.CommandSettings.Feature;
import io.github.rollcall.clustercron.internal.run.RunListener;
import io.github.rollcall.clustercron.internal.slot.Slot;
import io.github.rollcall.clustercron.internal.slot.SlotLength;
import io.github.rollcall.clustercron.internal.store.JobNames;
import io.github.rollcall.clustercron.internal.store.JobPlan;
import io.github.rollcall.clustercron.internal.store.Recording;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.ec2.InstanceMetadataClient;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.tool.Digests;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OptionGroup;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Tool;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** The options of a job: what runs, on which node, how often, and how it is watched. Add them to a command with {@code @Mixin}. */
@NullMarked
public final class CronOptions extends OptionGroup {
    private static final Duration SHORTEST_SLOT = Duration.ofSeconds(2);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(10);
    private static final Duration UNNAMED_HISTORY = Duration.ofDays(7);
    private static final int MOST_RETRIES = 1_000;
    private static final String PING_VARIABLE = "CLUSTERCRON_PING_URL";

    @Parameters(
            index = "0",
            paramLabel = "elb|alb|nlb|asg",
            description =
                    "elb for a classic load balancer, alb or nlb for a target group, asg for an Auto Scaling group.")
    private Fleet.Kind kind = Fleet.Kind.elb;

    @Parameters(
            index = "1",
            paramLabel = "NAME",
            description = "Its name. A target group can also be an ARN, and :PORT selects the targets on that port."
                    + " 'asg self' is the group of this instance.")
    private String name = "";

    @Parameters(index = "2..*", paramLabel = "COMMAND", arity = "0..*", description = "The command to run.")
    private List<String> words = List.of();

    @Option(
            names = {"-o", "--output"},
            description = "Pass the command's output through. By default it is discarded.")
    private boolean output;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            description = "Stop the command after this time, retries included: TERM, and KILL 10s later"
                    + " (default: no limit).")
    private @Nullable Duration timeout;

    @Option(
            names = "--retries",
            paramLabel = "N",
            description = "Run a failed command up to N more times on this node, within its slot and --timeout"
                    + " (default: 0).")
    private int retries;

    @Option(names = "--retry-delay", paramLabel = "DURATION", description = "Wait before each retry (default: 10s).")
    private @Nullable Duration retryDelay;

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
            paramLabel = "NAME",
            description = "The job's name in the store, for its slots, lock, history and pause"
                    + " (default with --slot: derived from the command line).")
    private @Nullable String job;

    @Option(
            names = "--slot",
            paramLabel = "DURATION",
            converter = SlotConverter.class,
            description = "Run at most once in each period of this length, across all nodes. 1mo is a calendar month.")
    private @Nullable SlotLength slot;

    @Option(
            names = "--time-zone",
            paramLabel = "ZONE",
            description = "With --slot: align slots with this zone's calendar, such as Europe/Berlin (default: UTC).")
    private @Nullable String timeZone;

    @Option(
            names = "--grace",
            paramLabel = "DURATION",
            description = "With --slot: let another healthy node take a slot that is still free after this time.")
    @Nullable
    Duration grace;

    @Option(
            names = "--no-overlap",
            description = "With --job and etcd: skip the run if an earlier run of the job is still going on any node.")
    boolean noOverlap;

    @Option(
            names = "--expect-every",
            paramLabel = "DURATION",
            converter = ExpectationConverter.class,
            description = "With --job or --slot: report the job as overdue if its last success is older than this."
                    + " The value is stored until a run sets another one, or 'none'.")
    private @Nullable Expectation expectEvery;

    @Option(
            names = "--ping",
            paramLabel = "URL",
            description = "Report the start and the exit code to this healthchecks.io-style URL (default: "
                    + PING_VARIABLE + ").")
    private @Nullable String ping;

    @Option(names = "--keep-output", description = "Add the last 10 KB of the output to the history and the ping.")
    private boolean keepOutput;

    @Option(
            names = "--skip-exit-code",
            paramLabel = "N",
            description = "Exit with N instead of 1 if it is not this node's turn. Use 0 in a systemd service.")
    int skipExitCode = 1;

    /**
     * Reads the health of the members from AWS. For {@code asg self}, the metadata service identifies this instance.
     *
     * @throws RollcallException if the request fails
     */
    public List<MemberHealth> health(AwsClients aws) {
        return health(aws, () -> new InstanceMetadataClient(environment()).identity());
    }

    /**
     * Reads the health of the members from AWS.
     *
     * @param self is called only for {@code asg self}
     * @throws RollcallException if the request fails
     */
    public List<MemberHealth> health(AwsClients aws, Supplier<InstanceIdentity> self) {
        return fleet().health(aws, self);
    }

    /** Returns the key of the members in a {@link HealthCache}. It differs for each AWS identity, endpoint and region. */
    public String scopedCacheEntry(AwsClients aws) {
        return cacheEntry(aws.region()) + " " + aws.cacheScope();
    }

    /** Returns the same key, but with the instance ID for {@code asg self}, because instances can share a home directory. */
    public String scopedCacheEntry(AwsClients aws, Supplier<InstanceIdentity> self) {
        return scopedCacheEntry(aws) + (fleet().isOwnGroup() ? " " + self.get().id() : "");
    }

    /** Returns a cache key that does not distinguish AWS accounts or endpoints. Prefer {@link #scopedCacheEntry}. */
    public String cacheEntry(String region) {
        return String.join(" ", kind == Fleet.Kind.alb || kind == Fleet.Kind.nlb ? "tg" : kind.name(), region, name);
    }

    Fleet fleet() {
        return new Fleet(kind, name);
    }

    CommandSettings commandSettings() {
        Set<Feature> features = EnumSet.noneOf(Feature.class);
        if (output) {
            features.add(Feature.SHOW_OUTPUT);
        }
        if (keepOutput) {
            features.add(Feature.KEEP_OUTPUT);
        }
        if (noOverlap) {
            features.add(Feature.EXCLUSIVE);
        }
        Duration delay = retryDelay == null ? RETRY_DELAY : retryDelay;
        return new CommandSettings(command(), features, Optional.ofNullable(timeout), retries, delay);
    }

    /** Returns what a run in the given slot needs from the store. */
    JobPlan plan(Optional<Slot> current) {
        Expectation expectation = expectEvery == null ? new Expectation.Unchanged() : expectEvery;
        Recording recording = new Recording(expectation, historyRetention(), Optional.ofNullable(timeout));
        return new JobPlan(job(), current, noOverlap, recording);
    }

    /** Returns the command, which may be empty. A leading {@code --} is dropped, because the other tools accept one. */
    List<String> command() {
        return !words.isEmpty() && words.get(0).equals("--") ? words.subList(1, words.size()) : words;
    }

    /** Returns the job's name. The default contains only a digest of the arguments, because they may be secret. */
    String job() {
        if (job != null) {
            return job;
        }
        // All versions must derive the same name, or a fleet with mixed versions runs the job twice.
        String whole = kind + "\0" + name + "\0" + (slot == null ? null : slot.canonical()) + "\0"
                + String.join("\0", command());
        String program = command().get(0);
        return program.substring(program.lastIndexOf('/') + 1) + "-" + Digests.of(whole, 12);
    }

    boolean usesStore() {
        return slot != null || job != null;
    }

    Optional<SlotLength> slotLength() {
        return Optional.ofNullable(slot);
    }

    /** Returns the slot that a start belongs to, or empty without {@code --slot}. */
    Optional<Slot> slotAt(Instant start) {
        return slot == null ? Optional.empty() : Optional.of(Slot.at(start, job(), slot, zone()));
    }

    /** Returns the zone with which the slots are aligned. */
    ZoneId zone() {
        return timeZone == null ? ZoneOffset.UTC : zone(timeZone);
    }

    private static ZoneId zone(String name) {
        try {
            return ZoneId.of(name.strip());
        } catch (DateTimeException e) {
            return ZoneId.getAvailableZoneIds().stream()
                    .filter(name.strip()::equalsIgnoreCase)
                    .findFirst()
                    .map(ZoneId::of)
                    .orElseThrow(() -> usage("--time-zone is " + Printable.quote(name)
                            + ": expected a name from the tz database, such as Europe/Berlin"));
        }
    }

    /**
     * Returns how long the history is kept after the last run, or empty if it never expires. The history of an unnamed job
     * expires, because every change of its command line creates a new job.
     */
    Optional<Duration> historyRetention() {
        return slot == null || job != null || expectEvery instanceof Expectation.Every
                ? Optional.empty()
                : Optional.of(UNNAMED_HISTORY.plus(slot.longest().multipliedBy(2)));
    }

    /** Returns the listener for the ping. */
    RunListener listener() {
        try {
            Optional<PingUrl> url = pingUrl();
            return url.isPresent() ? new Ping(url.get(), environment()) : RunListener.NONE;
        } catch (RollcallException malformed) {
            if (hasPingOption()) {
                throw malformed;
            }
            // The variable applies to a whole crontab, so a mistake in it must not stop every job.
            Log.of("ping").error(malformed.getMessage() + "; no ping is sent");
            return RunListener.NONE;
        }
    }

    /** Parses the URL of the ping. Without a command there is no result to report, and the variable is ignored. */
    Optional<PingUrl> pingUrl() {
        if (!hasPing() || command().isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                ping != null
                        ? PingUrl.parse("--ping", ping)
                        : PingUrl.parse(PING_VARIABLE, environment().getOrDefault(PING_VARIABLE, "")));
    }

    boolean hasPingOption() {
        return ping != null;
    }

    Map<String, String> variables() {
        return environment();
    }

    private boolean hasPing() {
        return ping != null || !environment().getOrDefault(PING_VARIABLE, "").isBlank();
    }

    /**
     * Checks the values and the combination of the options.
     *
     * @throws RollcallException with {@link ExitCode#USAGE} if they are invalid
     */
    void check() {
        checkOrder();
        checkNoTestOptionInCommand();
        checkSlot();
        if (job != null) {
            JobNames.checked("--job", job);
        }
        check(timeout == null || !timeout.isZero(), "--timeout is 0: expected a duration, or no --timeout");
        check(retries >= 0 && retries <= MOST_RETRIES, "--retries is " + retries + ": expected 0 to " + MOST_RETRIES);
        check(!noOverlap || job != null, "--no-overlap requires --job");
        check(expectEvery == null || usesStore(), "--expect-every requires --job or --slot");
        check(
                !(expectEvery instanceof Expectation.Every every
                        && every.interval().isZero()),
                "--expect-every is 0: expected a duration, or none");
        check(skipExitCode >= 0 && skipExitCode <= 255, "--skip-exit-code is " + skipExitCode + ": expected 0 to 255");
        check(!keepOutput || usesStore() || hasPing(), "--keep-output requires --job, --slot or --ping");
        if (command().isEmpty()) {
            check(job == null || slot != null, "--job requires --slot or a command");
            check(!noOverlap, "--no-overlap requires a command");
            // Every node would exit with 0, so a timer whose command is missing would succeed without running a job.
            check(skipExitCode != 0, "--skip-exit-code 0 requires a command");
            check(retries == 0, "--retries requires a command");
            check(ping == null, "--ping requires a command");
            check(!keepOutput, "--keep-output requires a command");
        }
    }

    /** Everything after the type is the name and the command, so a misplaced option would be noticed only on the master. */
    private void checkOrder() {
        for (String word : words.isEmpty() ? List.of(name) : List.of(name, words.get(0))) {
            if (word.startsWith("-") && !word.equals("--") && !word.equals("-")) {
                // The value of an option may be a secret.
                String option = word.contains("=") ? word.substring(0, word.indexOf('=')) : word;
                throw usage(Printable.quote(option) + " looks like an option; put all options before '" + kind + "'");
            }
        }
        check(kind != Fleet.Kind.asg || !name.isBlank(), "NAME is empty: expected an Auto Scaling group, or self");
    }

    /**
     * Refuses an option that promises to run nothing if it follows the command, because the job would run. With a load balancer
     * it remains an argument of the command, because crontabs of 0.3.0 can contain a job such as {@code aide --check}.
     */
    private void checkNoTestOptionInCommand() {
        if (kind != Fleet.Kind.asg || words.isEmpty() || words.get(0).equals("--")) {
            return;
        }
        for (String option : List.of("--check", "--explain")) {
            if (words.contains(option)) {
                throw usage("'" + option + "' follows the command; put it before 'asg', or put '--' before the command"
                        + " if it is the command's own option");
            }
        }
    }

    private void checkSlot() {
        if (slot == null) {
            check(grace == null, "--grace requires --slot");
            check(timeZone == null, "--time-zone requires --slot");
            return;
        }
        check(
                slot.shortest().compareTo(SHORTEST_SLOT) >= 0,
                "--slot is " + slot + ": expected at least " + Durations.format(SHORTEST_SLOT));
        check(job != null || !command().isEmpty(), "--slot requires --job if there is no command");
        if (grace != null) {
            check(
                    grace.compareTo(slot.shortest()) < 0,
                    "--grace is " + Durations.format(grace) + ": expected less than --slot, " + slot);
        }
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
                && CommandSpec.forAnnotatedObject(tool).options().stream()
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
