package io.github.rollcall.clustercron;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.loadbalancer.ClassicLoadBalancer;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.TargetGroupClient;
import io.github.rollcall.tool.Digests;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.OptionGroup;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Which job is run, whose turn it is, and how often. Part of a command by {@code @Mixin}. */
public final class CronOptions extends OptionGroup {
    private static final Duration SHORTEST_SLOT = Duration.ofSeconds(2);

    @Parameters(index = "0", paramLabel = "elb|alb|nlb", description = "A classic load balancer, or a target group.")
    private Kind kind;

    /** A classic load balancer, and target groups of the others. */
    private enum Kind {
        elb,
        alb,
        nlb
    }

    @Parameters(
            index = "1",
            paramLabel = "NAME",
            description = "The load balancer's name; the target group's name or ARN, for one port of it with :PORT.")
    private String name;

    @Parameters(index = "2..*", paramLabel = "COMMAND", arity = "0..*", description = "What to run on the master.")
    private List<String> words = List.of();

    @Option(
            names = {"-o", "--output"},
            description = "Pass the command's output through; by default it is dropped.")
    boolean output;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            description = "End a command that takes longer: TERM, 10s later KILL (default: never).")
    Duration timeout;

    @Option(
            names = "--on-error",
            paramLabel = "skip|run|fail",
            defaultValue = "fail",
            description = "Where AWS or etcd gives no answer: exit with 1, run, or exit with the error's code"
                    + " (default: ${DEFAULT-VALUE}).")
    OnError onError;

    /** What to do where AWS or etcd gives no answer. */
    enum OnError {
        skip,
        run,
        fail
    }

    @Option(
            names = "--spread",
            paramLabel = "NAME",
            description = "Choose the master by a hash of NAME, so that jobs spread over the nodes.")
    String spread;

    @Option(
            names = "--slot",
            paramLabel = "DURATION",
            description = "Run at most once in every stretch of this length, across all nodes, kept by etcd.")
    Duration slot;

    @Option(
            names = "--job",
            paramLabel = "NAME",
            description = "What --slot is about; name it with --grace, and where fleets share an etcd"
                    + " (default: the command line; a changed one is another job).")
    private String job;

    @Option(
            names = "--grace",
            paramLabel = "DURATION",
            description = "With --slot: a slot that is free for so long is taken by another healthy node.")
    Duration grace;

    /** The health of the members that take turns, from AWS. @throws RollcallException when AWS gives no answer */
    public List<MemberHealth> health(AwsClients aws) {
        return kind == Kind.elb
                ? ClassicLoadBalancer.named(aws, name).health()
                : TargetGroupClient.health(aws, TargetGroupClient.Ref.parse(name));
    }

    /** What their health is cached under. */
    public String cacheEntry(String region) {
        return String.join(" ", kind == Kind.elb ? "elb" : "tg", region, name);
    }

    /** The subject of log lines: {@code elb/web}, {@code alb/api:8080}. */
    String loadBalancer() {
        return kind + "/" + (kind == Kind.elb ? name : TargetGroupClient.Ref.parse(name));
    }

    /** What is run, or nothing. A {@code --} before it is as the other tools take a command; no program has that name. */
    List<String> command() {
        return !words.isEmpty() && words.get(0).equals("--") ? words.subList(1, words.size()) : words;
    }

    /** What runs at most once: as named, else the command line as a digest, because it may hold secrets, and etcd is read by many. */
    String job() {
        if (job != null) {
            return job;
        }
        // As 0.1.0 has it, so that nodes of both versions run the job once.
        String whole = kind + "\0" + name + "\0" + slot + "\0" + String.join("\0", command());
        return command().get(0).replaceFirst(".*/", "") + "-" + Digests.of(whole, 12);
    }

    /** @throws RollcallException usage, where the options do not go together */
    void check() {
        check(slot != null || job == null, "--job goes with --slot");
        check(slot != null || grace == null, "--grace goes with --slot");
        if (slot != null) {
            check(
                    slot.compareTo(SHORTEST_SLOT) >= 0,
                    "--slot is " + Durations.format(slot) + ": expected at least " + Durations.format(SHORTEST_SLOT));
            check(job != null || !command().isEmpty(), "--slot needs --job where there is no command");
        }
        if (grace != null) {
            check(
                    grace.compareTo(slot) < 0,
                    "--grace is " + Durations.format(grace) + ": expected less than --slot, " + Durations.format(slot));
        }
        check(job == null || job.matches("[^\\p{Cntrl}\\p{Cs}]{1,200}"), "--job is '" + job + "': expected a name");
        check(timeout == null || !timeout.isZero(), "--timeout is 0: expected a duration, or no --timeout");
    }

    /** The original's advice for AWS calls: two seconds and one retry, so that every node has its answer at about the same time. */
    public static final class Defaults implements IDefaultValueProvider {
        @Override
        public String defaultValue(ArgSpec arg) {
            Map<String, String> defaults = Map.of("--aws-timeout", "2s", "--aws-retries", "1");
            return arg instanceof OptionSpec option ? defaults.get(option.longestName()) : null;
        }
    }
}
