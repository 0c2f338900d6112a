package io.github.rollcall.script.internal.traffic;

import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.tool.Digests;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Stores the absences of one region, each in its own file, so that concurrent scripts never overwrite each other. A
 * folder that cannot be used causes a warning, because scripts also run on read-only file systems.
 */
@NullMarked
record AbsenceFiles(Path folder) {
    private static final String SUFFIX = ".properties";
    private static final Log LOG = Log.of("rollcall");

    List<Absence> all() {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> file.toString().endsWith(SUFFIX))
                    .flatMap(file -> read(file).stream())
                    .sorted(Comparator.comparing(Absence::key))
                    .toList();
        } catch (IOException e) {
            LOG.warn("cannot read which members are out: " + folder + ": " + RollcallException.reason(e));
            return List.of();
        }
    }

    Optional<Absence> find(String key) {
        return Files.exists(file(key)) ? read(file(key)) : Optional.empty();
    }

    /** Replaces the file in one step. */
    void save(Absence absence) throws IOException {
        Properties fields = new Properties();
        fields.setProperty("balancer", absence.balancer());
        fields.setProperty("place", absence.place());
        fields.setProperty("id", absence.member().id());
        fields.setProperty("port", Objects.toString(absence.member().port(), ""));
        fields.setProperty("owner", absence.owner().id());
        fields.setProperty("vpc", absence.owner().vpc());
        fields.setProperty("intent", absence.intent().name());
        fields.setProperty("wasHealthy", String.valueOf(absence.wasHealthy()));
        fields.setProperty("isDrained", String.valueOf(absence.isDrained()));
        fields.setProperty("isReturning", String.valueOf(absence.isReturning()));
        fields.setProperty("since", absence.since().toString());
        fields.setProperty("script", absence.script());
        Path next = Files.createTempFile(Files.createDirectories(folder), "next", ".tmp");
        // Unlike a channel, this stream also works on an interrupted thread.
        try (FileOutputStream out = new FileOutputStream(next.toFile())) {
            fields.store(out, "A script took this member out. Delete this file if it is meant to stay out.");
            out.getFD().sync();
            Files.move(next, file(absence.key()), StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(next);
        }
    }

    void forget(Absence absence) {
        Path file = file(absence.key());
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

    private static Optional<Absence> read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            Properties fields = new Properties();
            fields.load(in);
            String port = field(fields, "port");
            return Optional.of(new Absence(
                    field(fields, "balancer"),
                    field(fields, "place"),
                    new Member(field(fields, "id"), port.isEmpty() ? null : Integer.valueOf(port)),
                    new Absence.Owner(field(fields, "owner"), field(fields, "vpc")),
                    Absence.Intent.valueOf(field(fields, "intent")),
                    Boolean.parseBoolean(field(fields, "wasHealthy")),
                    Boolean.parseBoolean(field(fields, "isDrained")),
                    Boolean.parseBoolean(field(fields, "isReturning")),
                    Instant.parse(field(fields, "since")),
                    fields.getProperty("script", "")));
        } catch (NoSuchFileException deletedMeanwhile) {
            return Optional.empty();
        } catch (IOException | IllegalArgumentException | DateTimeException e) {
            LOG.warn(file + " is ignored, so a member may be out of service unnoticed: " + e.getMessage());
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
