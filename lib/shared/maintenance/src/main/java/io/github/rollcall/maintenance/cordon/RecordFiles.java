package io.github.rollcall.maintenance.cordon;

import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.TargetGroupClient;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Kind;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Scope;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.State;
import io.github.rollcall.loadbalancer.internal.cordon.InstanceCordons;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.maintenance.balancer.Balancers;
import io.github.rollcall.maintenance.balancer.Place;
import io.github.rollcall.tool.Digests;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.IpAddress;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Turns the files in which scripts of formats 5 to 8 recorded their members into cordons, and deletes them. */
@NullMarked
public record RecordFiles(Path folder, Balancers balancers, CordonStore store) {
    private static final Log LOG = Log.of("rollcall");

    /** Those releases ignored the record of a list's {@code takeOut} after this time. */
    private static final Duration KEPT_IF_INDEFINITE = Duration.ofDays(30);

    /**
     * The content of one file.
     *
     * @param place the ARN of a target group, or the name of a classic load balancer
     * @param isIndefinite true if {@code takeOut} was called with a list
     * @param isHeld true if {@code takeOut} was called with an instance
     * @param isOfALoop true if a loop of {@code takeOut} and {@code putBack} was interrupted at this member
     */
    private record Recorded(
            String place,
            Cordon.Removed member,
            boolean isIndefinite,
            boolean isHeld,
            boolean isReturning,
            boolean isOfALoop,
            Instant since,
            String job) {
        Placement placement() {
            return member.placement();
        }

        /** The files of one kind become one cordon of their members. The instance may serve elsewhere by now. */
        Cordon cordon(String owner) {
            Kind kind = isHeld || isIndefinite ? Kind.LASTING : Kind.TEMPORARY;
            State inForce = kind == Kind.TEMPORARY || isOfALoop ? State.FAILED : State.IN_FORCE;
            State state = isReturning && !isHeld ? State.RETURNING : inForce;
            return new Cordon(
                    Digests.of(List.of(kind, state, isHeld, job).toString(), 8),
                    kind,
                    state,
                    new Scope.Members(),
                    new Cordon.Origin(
                            owner, since, "", job.isEmpty() ? new Cordon.Task.Other() : new Cordon.Task.Job(job)),
                    Optional.empty(),
                    List.of(member));
        }
    }

    /** Returns the folder of all regions' files for the user with these variables. */
    public static Optional<Path> folder(Map<String, String> variables) {
        Function<String, Optional<Path>> absolute = variable -> Optional.ofNullable(variables.get(variable))
                .filter(folder -> folder.startsWith("/"))
                .map(Path::of);
        try {
            return Optional.of(absolute.apply("XDG_STATE_HOME")
                    .orElseGet(() -> absolute.apply("HOME")
                            .orElseGet(() -> Path.of(System.getProperty("user.home")))
                            .resolve(".local/state"))
                    .resolve("rollcall/out"));
        } catch (InvalidPathException _) {
            // In cron's locale, Java cannot use a home folder whose name is not ASCII.
            return Optional.empty();
        }
    }

    /** Converts every file, and returns the members of those that cannot be converted. These are reported, and stay for the next run. */
    public List<Placement> convert() {
        List<Placement> unconverted = new ArrayList<>();
        try (Stream<Path> files = Files.isDirectory(folder) ? Files.list(folder) : Stream.empty()) {
            files.filter(file -> file.toString().endsWith(".properties"))
                    .sorted()
                    .forEach(file -> convert(file, unconverted));
        } catch (IOException e) {
            LOG.warn("cannot read which members are out: " + folder + ": " + RollcallException.reason(e));
        }
        return unconverted;
    }

    private void convert(Path file, List<Placement> unconverted) {
        try {
            Recorded recorded = read(file);
            try {
                if (isObsoleteAfterConverting(recorded)) {
                    Files.deleteIfExists(file);
                }
            } catch (RollcallException e) {
                unconverted.add(recorded.placement());
                LOG.warn(file + " records that " + recorded.placement() + " is out, but cannot become a cordon: "
                        + e.getMessage() + "; " + PutBackAdvice.register(recorded.placement())
                        + ", or delete the file");
            }
        } catch (NoSuchFileException _) {
            LOG.debug("another script has converted " + file);
        } catch (IOException | IllegalArgumentException | DateTimeException e) {
            String reason = e instanceof IOException failure ? RollcallException.reason(failure) : e.getMessage();
            LOG.warn("cannot convert " + file + ", so a member may be out of service unnoticed: " + reason);
        }
    }

    private boolean isObsoleteAfterConverting(Recorded recorded) {
        Placement placement = recorded.placement();
        Place place = balancers.named(placement.balancer());
        if (place.balancer() instanceof TargetGroupClient group && !group.arn().equals(recorded.place())) {
            // The group has been replaced, or the file belongs to another account.
            return account(group.arn()).equals(account(recorded.place()));
        }
        String id = placement.member().id();
        InstanceCordons host = store.hostOf(id, place.vpc());
        if (place.balancer().health(placement.member()).state() == MemberHealth.State.IN_SERVICE
                || (recorded.isIndefinite()
                        && recorded.since().plus(KEPT_IF_INDEFINITE).isBefore(store.now()))) {
            return true;
        }
        if (host.instance().state().isGone()) {
            LOG.info("was left out and is now terminated", "member", id);
            return true;
        }
        if (!CordonStore.isInEc2(host) && IpAddress.canonical(id) == null) {
            throw new RollcallException(ExitCode.CONFIG, "EC2 has no such instance in this account");
        }
        Cordon cordon = recorded.cordon(store.owner());
        store.save(
                host,
                cordon.with(Stream.concat(
                                host.cordons().stream()
                                        .filter(other -> other.id().equals(cordon.id())),
                                Stream.of(cordon))
                        .flatMap(one -> one.members().stream())
                        .toList()));
        if (!CordonStore.isInEc2(host)) {
            throw new RollcallException(ExitCode.CONFIG, "no instance has this address");
        }
        Log.of(placement.balancer())
                .warn(
                        "an earlier script took it out, and it is now cordoned; unless it is retired, "
                                + PutBackAdvice.putBack(host, placement),
                        "member",
                        placement.member());
        return true;
    }

    private static String account(String arn) {
        return arn.replaceFirst(":targetgroup/.*", "");
    }

    private static Recorded read(Path file) throws IOException {
        Properties fields = new Properties();
        try (InputStream in = Files.newInputStream(file)) {
            fields.load(in);
        }
        String place = field(fields, "place");
        String id = field(fields, "id");
        Placement placement = place.startsWith("elb/")
                ? new Placement(place, new Member(id, null))
                : Placement.inGroup(place, id, Integer.parseInt(field(fields, "port")));
        return new Recorded(
                place,
                new Cordon.Removed(placement, Boolean.parseBoolean(field(fields, "wasHealthy"))),
                field(fields, "intent").equals("INDEFINITE"),
                Boolean.parseBoolean(fields.getProperty("isHeld")),
                Boolean.parseBoolean(field(fields, "isReturning")),
                fields.containsKey("roll"),
                Instant.parse(field(fields, "since")),
                fields.getProperty("job", ""));
    }

    private static String field(Properties fields, String name) {
        return Optional.ofNullable(fields.getProperty(name))
                .orElseThrow(() -> new IllegalArgumentException("the field " + name + " is missing"));
    }
}
