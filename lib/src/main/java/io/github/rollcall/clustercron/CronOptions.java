package io.github.rollcall.clustercron;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.loadbalancer.ClassicLoadBalancer;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.TargetGroupClient;
import io.github.rollcall.tool.Digests;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OptionGroup;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Tool;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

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
            paramLabel = "elb|alb|nlb",
            description = "elb for a classic load balancer, alb or nlb for a target group.")
    private Kind kind = Kind.elb;

    /** The type of the load balancer. */
    private enum Kind {
        elb,
        alb,
        nlb
    }

    @Parameters(
            index = "1",
            paramLabel = "NAME",
            description = "The load balancer's name, or the target group's name or ARN. Add :PORT to use only the"
                    + " targets on that port.")
    private String name = "";

    @Parameters(index = "2..*", paramLabel = "COMMAND", arity = "0..*", description = "The command to run.")
    private List<String> words = List.of();

    @Option(
            names = {"-o", "--output"},
            description = "Pass the command's output through. By default it is discarded.")
    boolean output;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            description = "Stop the command after this time, retries included: TERM, and KILL 10s later"
                    + " (default: no limit).")
    @Nullable
    Duration timeout;

    @Option(
            names = "--retries",
            paramLabel = "N",
            description = "Run a failed command up to N more times on this node, within its slot and --timeout"
                    + " (default: 0).")
    int retries;

    @Option(names = "--retry-delay", paramLabel = "DURATION", description = "Wait before each retry (default: 10s).")
    private @Nullable Duration retryDelay;

    @Option(
            names = "--on-error",
            paramLabel = "skip|run|fail",
            defaultValue = "fail",
            description = "What to do if AWS or etcd fails: exit with 1, run the command, or exit with the error's code"
                    + " (default: ${DEFAULT-VALUE}).")
    OnError onError = OnError.fail;

    /** What to do if AWS or etcd fails. */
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
            description = "The job's name in etcd, for its slots, lock, history and pause"
                    + " (default with --slot: derived from the command line).")
    private @Nullable String job;

    @Option(
            names = "--slot",
            paramLabel = "DURATION",
            description = "Run at most once in each period of this length, across all nodes. Uses etcd.")
    private @Nullable Duration slot;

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
            description = "With --job: exit with 1 if an earlier run of the job is still going on any node.")
    boolean noOverlap;

    @Option(
            names = "--expect-every",
            paramLabel = "DURATION",
            description = "With --job or --slot: report the job as overdue if its last success is older than this.")
    @Nullable
    Duration expectEvery;

    @Option(
            names = "--ping",
            paramLabel = "URL",
            description = "Report the start and the exit code to this healthchecks.io-style URL (default: "
                    + PING_VARIABLE + ").")
    private @Nullable String ping;

    @Option(names = "--keep-output", description = "Add the last 10 KB of the output to the history and the ping.")
    boolean keepOutput;

    /**
     * Reads the health of the load balancer's members from AWS.
     *
     * @throws RollcallException if the request fails
     */
    public List<MemberHealth> health(AwsClients aws) {
        return kind == Kind.elb
                ? ClassicLoadBalancer.named(aws, name).health()
                : TargetGroupClient.health(aws, TargetGroupClient.Ref.parse(name));
    }

    /** Returns the key of the load balancer in a {@link HealthCache}. It differs for each AWS identity, endpoint and region. */
    public String scopedCacheEntry(AwsClients aws) {
        return cacheEntry(aws.region()) + " " + aws.cacheScope();
    }

    /** Returns a cache key that does not distinguish AWS accounts or endpoints. Prefer {@link #scopedCacheEntry}. */
    public String cacheEntry(String region) {
        return String.join(" ", kind == Kind.elb ? "elb" : "tg", region, name);
    }

    /** Returns the subject of log lines, such as {@code elb/web} or {@code alb/api:8080}. */
    String loadBalancer() {
        return kind + "/" + (kind == Kind.elb ? name : TargetGroupClient.Ref.parse(name));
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
        String whole = kind + "\0" + name + "\0" + slot + "\0" + String.join("\0", command());
        String program = command().get(0);
        return program.substring(program.lastIndexOf('/') + 1) + "-" + Digests.of(whole, 12);
    }

    boolean usesEtcd() {
        return slot != null || job != null;
    }

    /** Returns the slot that a start belongs to, or empty without {@code --slot}. */
    Optional<CronSlot> slotAt(Instant start) {
        if (slot == null) {
            return Optional.empty();
        }
        return Optional.of(
                timeZone == null ? CronSlot.at(start, job(), slot) : CronSlot.at(start, job(), slot, zone(timeZone)));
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

    Duration retryDelay() {
        return retryDelay == null ? RETRY_DELAY : retryDelay;
    }

    /**
     * Returns how long the history is kept after the last run, or empty if it never expires. The history of an unnamed job
     * expires, because every change of its command line creates a new job.
     */
    Optional<Duration> historyRetention() {
        return slot == null || job != null || expectEvery != null
                ? Optional.empty()
                : Optional.of(UNNAMED_HISTORY.plus(slot.multipliedBy(2)));
    }

    /** Returns the listener for the ping. Without a command there is no result to report, and the variable is ignored. */
    RunListener listener() {
        if (!hasPing() || command().isEmpty()) {
            return RunListener.NONE;
        }
        if (ping != null) {
            return new Ping(PingUrl.parse("--ping", ping), environment());
        }
        try {
            return new Ping(PingUrl.parse(PING_VARIABLE, environment().getOrDefault(PING_VARIABLE, "")), environment());
        } catch (RollcallException malformed) {
            // The variable applies to a whole crontab, so a mistake in it must not stop every job.
            Log.of("ping").error(malformed.getMessage() + "; no ping is sent");
            return RunListener.NONE;
        }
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
        checkSlot();
        if (job != null) {
            check(JobKeys.isName(job), "--job is " + Printable.quote(job) + ": " + JobKeys.EXPECTED_NAME);
        }
        check(timeout == null || !timeout.isZero(), "--timeout is 0: expected a duration, or no --timeout");
        check(retries >= 0 && retries <= MOST_RETRIES, "--retries is " + retries + ": expected 0 to " + MOST_RETRIES);
        check(!noOverlap || job != null, "--no-overlap requires --job");
        check(expectEvery == null || usesEtcd(), "--expect-every requires --job or --slot");
        check(expectEvery == null || !expectEvery.isZero(), "--expect-every is 0: expected a duration");
        check(!keepOutput || usesEtcd() || hasPing(), "--keep-output requires --job, --slot or --ping");
        if (command().isEmpty()) {
            check(job == null || slot != null, "--job goes with --slot or with a command");
            check(!noOverlap, "--no-overlap requires a command");
            check(retries == 0, "--retries requires a command");
            check(ping == null, "--ping requires a command");
            check(!keepOutput, "--keep-output requires a command");
        }
    }

    private void checkSlot() {
        if (slot == null) {
            check(grace == null, "--grace requires --slot");
            check(timeZone == null, "--time-zone requires --slot");
            return;
        }
        check(
                slot.compareTo(SHORTEST_SLOT) >= 0,
                "--slot is " + Durations.format(slot) + ": expected at least " + Durations.format(SHORTEST_SLOT));
        check(job != null || !command().isEmpty(), "--slot needs --job if there is no command");
        if (grace != null) {
            check(
                    grace.compareTo(slot) < 0,
                    "--grace is " + Durations.format(grace) + ": expected less than --slot, " + Durations.format(slot));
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
            if (word.equals("elb") || word.equals("alb") || word.equals("nlb")) {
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

    /** Sets a timeout of two seconds and one retry for AWS calls, so that all nodes decide at about the same time. */
    public static final class Defaults implements IDefaultValueProvider {
        @Override
        public @Nullable String defaultValue(ArgSpec arg) {
            Map<String, String> defaults = Map.of("--aws-timeout", "2s", "--aws-retries", "1");
            return arg instanceof OptionSpec option ? defaults.get(option.longestName()) : null;
        }
    }
}
