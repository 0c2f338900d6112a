package io.github.rollcall.clustercron;

import com.google.gson.Gson;
import com.google.gson.reflect.TypeToken;
import io.github.rollcall.clustercron.election.CacheSettings;
import io.github.rollcall.clustercron.election.FileTrust;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * What AWS said last of each load balancer, in a file, for all runs of one user. They go one at a time, so that
 * those which start together ask AWS once. A file that another user could have written is not trusted, a symbolic link is not followed, a
 * damaged file is replaced: then AWS is asked. Safe under concurrent runs, not for use by several threads of one process.
 */
public final class HealthCache {
    private static final FileAttribute<?> PRIVATE_FILE =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
    private static final FileAttribute<?> PRIVATE_FOLDER =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

    private static final Gson GSON = new Gson();
    private static final TypeToken<TreeMap<String, Answer>> ANSWERS = new TypeToken<>() {};
    private static final int LARGEST_FILE = 4 * 1024 * 1024;
    private static final long MINUTE = Duration.ofMinutes(1).toMillis();
    private static final Duration LOCK_POLL = Duration.ofMillis(50);

    /**
     * The file. The original clustercron may read it, too, after a rollback for example, and crash on what it does not know. For it
     * this is an answer of its own that has expired; ours are text, because it looks into every object.
     */
    private record Content(boolean master, String isodate, String entries) {}

    /** @param time when AWS was asked, in milliseconds since 1970 */
    private record Answer(long time, List<MemberHealth> members) {}

    private final Path file;
    private final CacheSettings settings;
    private final Log log = Log.of("cache");

    /**
     * Opens the cache that {@code /etc/clustercron.ini} and {@code ~/.clustercron.ini} describe.
     *
     * @param variables the process's environment
     * @throws RollcallException with {@link ExitCode#DATA} if one of these files is malformed or too large
     */
    public HealthCache(Map<String, String> variables) {
        settings = CacheSettings.read(variables);
        file = settings.file();
    }

    private static void check(boolean isUsable, Path file, String otherwise) throws IOException {
        if (!isUsable) {
            throw new FileSystemException(file.toString(), null, otherwise);
        }
    }

    /** The answer that is kept, or else AWS's, which is kept then. @param entry the load balancer and its region */
    public List<MemberHealth> get(String entry, Supplier<List<MemberHealth>> aws) {
        List<MemberHealth> asked = null;
        try (FileChannel channel = open();
                FileLock unused = lock(channel)) {
            long now = System.currentTimeMillis();
            Map<String, Answer> answers = read(channel, now);
            Answer kept = answers.get(entry);
            if (kept != null) {
                log.info("used", "entry", entry, "age", Duration.ofMillis(now - kept.time));
                return kept.members;
            }
            asked = aws.get();
            // One that does not know a member's health is asked for again.
            if (asked.stream().noneMatch(member -> member.state() == MemberHealth.State.UNKNOWN)) {
                answers.put(entry, new Answer(now, asked));
                write(channel, answers);
            }
            return asked;
        } catch (IOException e) {
            log.error(RollcallException.of(ExitCode.UNAVAILABLE, "not used", e).getMessage());
            return asked != null ? asked : aws.get();
        }
    }

    private FileChannel open() throws IOException {
        Files.createDirectories(file.toAbsolutePath().getParent(), PRIVATE_FOLDER);
        Set<OpenOption> options = Set.of(
                StandardOpenOption.CREATE,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                LinkOption.NOFOLLOW_LINKS);
        return FileChannel.open(file, options, PRIVATE_FILE);
    }

    private FileLock lock(FileChannel channel) throws IOException {
        FileTrust.check(file, LinkOption.NOFOLLOW_LINKS);
        long deadline = System.nanoTime() + settings.lockTimeout().toNanos();
        FileLock lock = channel.tryLock();
        while (lock == null) {
            boolean isInTime = deadline - System.nanoTime() > 0;
            check(isInTime, file, "is still locked by another run after " + Durations.format(settings.lockTimeout()));
            LockSupport.parkNanos(LOCK_POLL.toNanos());
            lock = channel.tryLock();
        }
        return lock;
    }

    /** The answers that still count; none where the file is damaged, as by a run that was killed while it wrote. */
    private Map<String, Answer> read(FileChannel channel, long now) throws IOException {
        check(
                channel.size() <= LARGEST_FILE,
                file,
                "is larger than the limit of 4 MiB; see docs/clustercron-reference.md#the-cache");
        InputStream in = Channels.newInputStream(channel.position(0));
        String text = new String(in.readNBytes(LARGEST_FILE), StandardCharsets.UTF_8);
        if (text.isEmpty()) {
            // The original crashes on an empty file, too.
            write(channel, Map.of());
            return new TreeMap<>();
        }
        check(!settings.isNamed() || text.startsWith("{"), file, "is not clustercron's cache");
        try {
            // The original's own file has no entries, nor has that of an earlier version.
            String entries = Optional.ofNullable(GSON.fromJson(text, Content.class).entries)
                    .orElse("{}");
            Map<String, Answer> answers = GSON.fromJson(entries, ANSWERS);
            // Kept for less than a minute it serves the runs of one minute, however late in that AWS was asked.
            Duration expiry = settings.expiry();
            long minute = expiry.toMillis() < MINUTE ? now - now % MINUTE : 0;
            // One from the future is that of a clock that was set back.
            answers.values()
                    .removeIf(kept -> kept.time > now || kept.time < minute || now - kept.time >= expiry.toMillis());
            answers.values()
                    .forEach(kept -> kept.members.forEach(
                            m -> Stream.of(m.member().id(), m.state()).forEach(Objects::requireNonNull)));
            return answers;
        } catch (RuntimeException e) {
            log.error(file + " is damaged; replacing it with a new response from AWS");
            log.trace(e);
            write(channel, Map.of());
            return new TreeMap<>();
        }
    }

    private void write(FileChannel channel, Map<String, Answer> answers) throws IOException {
        String text = GSON.toJson(new Content(false, "1970-01-01T00:00:00.000000", GSON.toJson(answers)));
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        check(bytes.length <= LARGEST_FILE, file, "would be larger than the limit of 4 MiB");
        channel.truncate(0);
        channel.write(ByteBuffer.wrap(bytes), 0);
    }
}
