package io.github.rollcall.script.internal.traffic;

import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.script.internal.traffic.Deregistration.Intent;
import io.github.rollcall.tool.Digests;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.StateFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Stores the records of one region, each in its own file, so that concurrent scripts never overwrite each other. A
 * folder that cannot be used causes a warning, because scripts also run on read-only file systems.
 *
 * @param unreadable receives a message for each file or folder that cannot be read
 */
@NullMarked
record DeregistrationFiles(Path folder, Consumer<String> unreadable) {
    private static final String SUFFIX = ".properties";
    private static final Log LOG = Log.of("rollcall");

    DeregistrationFiles(Path folder) {
        this(folder, LOG::warn);
    }

    /** Returns a view for a script that only lists members. An unreadable record may not concern it, and cron mails any output. */
    DeregistrationFiles quiet() {
        return new DeregistrationFiles(folder, LOG::debug);
    }

    List<Deregistration> all() {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> file.toString().endsWith(SUFFIX))
                    .flatMap(file -> read(file).stream())
                    .sorted(Comparator.comparing(Deregistration::key))
                    .toList();
        } catch (IOException e) {
            unreadable.accept("cannot read which members are out: " + folder + ": " + RollcallException.reason(e));
            return List.of();
        }
    }

    Optional<Deregistration> find(String key) {
        return Files.exists(file(key)) ? read(file(key)) : Optional.empty();
    }

    /** Replaces the file in one step. */
    void save(Deregistration record, AccountCheck.Evidence evidence) throws IOException {
        Properties fields = new Properties();
        fields.setProperty("balancer", record.balancer());
        fields.setProperty("place", record.place());
        fields.setProperty("id", record.member().id());
        fields.setProperty("port", Objects.toString(record.member().port(), ""));
        fields.setProperty("owner", record.owner().id());
        fields.setProperty("vpc", record.owner().vpc());
        // Scripts of earlier releases share the folder, and ignore a record with an intent that they do not know.
        fields.setProperty("intent", (record.isHeld() ? Intent.TEMPORARY : record.intent()).name());
        if (record.isHeld()) {
            fields.setProperty("isHeld", "true");
        }
        fields.setProperty("wasHealthy", String.valueOf(record.wasHealthy()));
        fields.setProperty("isDrained", String.valueOf(record.isDrained()));
        fields.setProperty("isReturning", String.valueOf(record.isReturning()));
        fields.setProperty("since", record.since().toString());
        fields.setProperty("script", record.script());
        if (!record.job().isEmpty()) {
            fields.setProperty("job", record.job());
        }
        if (!record.roll().isEmpty()) {
            fields.setProperty("roll", record.roll());
        }
        fields.setProperty("credentials", evidence.credentials());
        fields.setProperty("scope", evidence.scope());
        fields.setProperty("members", String.join(" ", evidence.members()));
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        fields.store(
                content,
                "A script took this member out. Before you delete this file, read docs/library-reference.md#an-interrupted-loop");
        Files.createDirectories(folder);
        StateFile.at(file(record.key())).ownerOnly().write(content.toByteArray());
    }

    /** Returns what the record with this key says about its account. */
    AccountCheck.Evidence evidence(String key) {
        try (InputStream in = Files.newInputStream(file(key))) {
            Properties fields = new Properties();
            fields.load(in);
            String members = fields.getProperty("members", "");
            return new AccountCheck.Evidence(
                    fields.getProperty("credentials", ""),
                    fields.getProperty("scope", ""),
                    members.isEmpty() ? List.of() : List.of(members.split(" ")));
        } catch (IOException | IllegalArgumentException reportedByRead) {
            return AccountCheck.Evidence.NONE;
        }
    }

    void forget(Deregistration record) {
        Path file = file(record.key());
        try {
            if (Files.exists(file)) {
                Files.delete(file);
            }
        } catch (NoSuchFileException e) {
            LOG.debug("another script has deleted " + file);
        } catch (IOException e) {
            LOG.warn("cannot delete " + file + ": " + RollcallException.reason(e));
        }
    }

    Path file(String key) {
        return folder.resolve(Digests.of(key, 24) + SUFFIX);
    }

    private Optional<Deregistration> read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            Properties fields = new Properties();
            fields.load(in);
            String port = field(fields, "port");
            return Optional.of(new Deregistration(
                    field(fields, "balancer"),
                    field(fields, "place"),
                    new Member(field(fields, "id"), port.isEmpty() ? null : Integer.valueOf(port)),
                    new Deregistration.Owner(field(fields, "owner"), field(fields, "vpc")),
                    Boolean.parseBoolean(fields.getProperty("isHeld"))
                            ? Intent.HELD
                            : Intent.valueOf(field(fields, "intent")),
                    Boolean.parseBoolean(field(fields, "wasHealthy")),
                    Boolean.parseBoolean(field(fields, "isDrained")),
                    Boolean.parseBoolean(field(fields, "isReturning")),
                    Instant.parse(field(fields, "since")),
                    fields.getProperty("script", ""),
                    fields.getProperty("job", ""),
                    fields.getProperty("roll", "")));
        } catch (NoSuchFileException deletedMeanwhile) {
            return Optional.empty();
        } catch (IOException | IllegalArgumentException | DateTimeException e) {
            String reason = e instanceof IOException failure ? RollcallException.reason(failure) : e.getMessage();
            unreadable.accept(file + " is ignored, so a member may be out of service unnoticed: " + reason);
            return Optional.empty();
        }
    }

    private static String field(Properties fields, String name) {
        String value = fields.getProperty(name);
        if (value == null) {
            throw new IllegalArgumentException("the field " + name + " is missing");
        }
        return value;
    }
}
