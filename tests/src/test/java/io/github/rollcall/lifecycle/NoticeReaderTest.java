package io.github.rollcall.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.lifecycle.Presence.Absent;
import io.github.rollcall.lifecycle.internal.NoticePaths;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which documents of the metadata service make the instance absent, and for how long. */
class NoticeReaderTest {
    private static final Map<Reason, String> NOTICES = Map.of(
            Reason.SPOT, "{\"action\": \"stop\", \"time\": \"2026-03-01T12:02:00Z\"}",
            Reason.SCALE_IN, "Standby",
            Reason.REBALANCE, "{\"noticeTime\": \"2026-03-01T11:59:00Z\"}",
            Reason.MAINTENANCE, "[" + event("system-reboot", "active", "1 Mar 2026 12:05:00 GMT") + "]");

    private final Map<String, String> documents = new HashMap<>(Map.of("instance-id", "i-1"));
    private final List<Presence> changes = new ArrayList<>();
    private Instant now = Instant.parse("2026-03-01T12:00:00Z");
    private boolean isUnreachable;
    private Optional<TargetStateFile> file = Optional.empty();
    private NoticeReader reader = reader(EnumSet.allOf(Reason.class), Set.of());

    private NoticeReader reader(Set<Reason> leaveOn, Set<Reason> observed) {
        NoticeRules rules = new NoticeRules(Duration.ofMinutes(10), Duration.ofMinutes(10));
        return new NoticeReader(this::read, leaveOn, observed, rules, () -> now, file);
    }

    private Optional<String> read(String path) {
        if (isUnreachable) {
            throw new RollcallException(ExitCode.UNAVAILABLE, "unreachable");
        }
        return Optional.ofNullable(documents.get(path));
    }

    private static String event(String code, String state, String notBefore) {
        return "{\"Code\": \"%s\", \"State\": \"%s\", \"NotBefore\": \"%s\"}".formatted(code, state, notBefore);
    }

    private Presence poll() {
        reader.poll(reading -> changes.add(reading.presence()));
        return reader.reading().presence();
    }

    private Presence poll(Reason reason, String document) {
        documents.put(NoticePaths.of(reason), document);
        return poll();
    }

    @ParameterizedTest
    @EnumSource(names = {"SPOT", "REBALANCE", "MAINTENANCE"})
    void theInstanceIsAbsentOnlyWhileTheNoticeIsThere(Reason reason) {
        assertThat(poll()).isEqualTo(Presence.PRESENT);
        assertThat(((Absent) poll(reason, NOTICES.get(reason))).reason()).isEqualTo(reason);
        poll();
        documents.remove(NoticePaths.of(reason));

        assertThat(poll()).isEqualTo(Presence.PRESENT);
        assertThat(changes).hasSize(2);
    }

    @ParameterizedTest
    @EnumSource
    void aNoticeThatIsNotSelectedChangesNothing(Reason reason) {
        reader = reader(EnumSet.complementOf(EnumSet.of(reason)), Set.of(reason));

        assertThat(poll(reason, NOTICES.get(reason))).isEqualTo(Presence.PRESENT);
    }

    @ParameterizedTest
    @CsvSource({
        "InService,false",
        "Terminated,true",
        "Detached,true",
        "Standby,true",
        "Warmed:Stopped,true",
        "Warmed:Running,true",
        "Warmed:Hibernated,true",
        "Warmed:Terminated,true",
        "Unauthorized,false"
    })
    void everyTargetStateButInServiceIsAnAbsence(String state, boolean isAbsent) {
        assertThat(poll(Reason.SCALE_IN, state) instanceof Absent).isEqualTo(isAbsent);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "<html>log in</html>", "{}", "null", "[1]", "{\"action\": \"stop\"", "[] x", "\"x\""})
    void aGarbledResponseNeitherStartsNorEndsANotice(String garbage) {
        for (Reason reason : Reason.values()) {
            assertThat(poll(reason, garbage)).isEqualTo(Presence.PRESENT);
            assertThat(reader.failure()).hasMessageContaining(NoticePaths.of(reason));
            Presence absent = poll(reason, NOTICES.get(reason));
            assertThat(poll(reason, garbage)).isInstanceOf(Absent.class).isEqualTo(absent);
            documents.remove(NoticePaths.of(reason));
            poll(Reason.SCALE_IN, "InService");
        }
    }

    @ParameterizedTest
    @EnumSource
    void anOutageDoesNotEndANotice(Reason reason) {
        Presence absent = poll(reason, NOTICES.get(reason));
        now = now.plus(Duration.ofDays(1));
        isUnreachable = true;
        assertThat(poll()).isEqualTo(absent);

        isUnreachable = false;
        documents.clear();
        assertThat(poll()).as("HTTP 404 for every path").isEqualTo(absent);
    }

    @Test
    void oneNoticeReplacesAnotherWithoutAGap() {
        poll(Reason.SPOT, NOTICES.get(Reason.SPOT));
        documents.remove(NoticePaths.of(Reason.SPOT));
        poll(Reason.SCALE_IN, "Terminated");

        assertThat(changes)
                .containsExactly(
                        new Absent(Reason.SPOT, "Spot interruption (stop)", Instant.parse("2026-03-01T12:02:00Z")),
                        new Absent(Reason.SCALE_IN, "target lifecycle state is Terminated", null).asPermanent());
    }

    @ParameterizedTest
    @CsvSource({
        "terminate,InService,true",
        "stop,InService,false",
        "hibernate,Standby,false",
        "stop,Detached,false",
        "stop,Terminated,true",
        "stop,Warmed:Stopped,true"
    })
    void anAbsenceIsPermanentIfAnyNoticeIs(String spotAction, String state, boolean isPermanent) {
        poll(Reason.SPOT, NOTICES.get(Reason.SPOT).replace("stop", spotAction));

        assertThat(((Absent) poll(Reason.SCALE_IN, state)).isPermanent()).isEqualTo(isPermanent);
    }

    @Test
    void aMissingTargetStateKeepsTheLastOne() {
        Presence standby = poll(Reason.SCALE_IN, "Standby");
        documents.remove(NoticePaths.of(Reason.SCALE_IN));

        assertThat(poll()).isInstanceOf(Absent.class).isEqualTo(standby);
        assertThat(poll(Reason.SCALE_IN, "InService")).isEqualTo(Presence.PRESENT);
    }

    @ParameterizedTest
    @CsvSource({
        "Standby,i-1,true",
        "Detached,i-1,true",
        "Standby,i-2,false",
        "Warmed:Stopped,i-1,false",
        "InService,i-1,false"
    })
    void standbySurvivesAStopAndStart(String state, String nextId, boolean isAbsent, @TempDir Path folder) {
        file = TargetStateFile.of(Map.of("STATE_DIRECTORY", folder + ":/unused"));
        reader = reader(Set.of(Reason.SCALE_IN), Set.of());
        poll(Reason.SCALE_IN, "Standby");
        poll(Reason.SCALE_IN, state);

        documents.clear();
        documents.put("instance-id", nextId);
        reader = reader(Set.of(Reason.SCALE_IN), Set.of());

        assertThat(poll() instanceof Absent).isEqualTo(isAbsent);
        poll(Reason.SCALE_IN, "InService");
        assertThat(folder).isEmptyDirectory();
    }

    /** Version 0.4.0 used the first folder, which can be that of the server. */
    @ParameterizedTest
    @ValueSource(strings = {"app", "own", "shop"})
    void theStandbyFileIsFoundInEveryFolderOfTheUnit(String name, @TempDir Path folder) throws IOException {
        Path saved = Files.createDirectory(folder.resolve(name)).resolve("target-lifecycle-state");
        Files.writeString(saved, "i-1 Standby\n");
        file = TargetStateFile.of(Map.of(
                "STATE_DIRECTORY",
                "%1$s/app:%1$s/own:%1$s/shop".formatted(folder),
                "ROLLCALL_STATE_DIRECTORY",
                folder + "/own"));
        documents.put("instance-id", "i-1");
        reader = reader(Set.of(Reason.SCALE_IN), Set.of());

        assertThat(poll()).isInstanceOf(Absent.class);
        poll(Reason.SCALE_IN, "InService");
        assertThat(saved).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(strings = {"terminate", "stop", "hibernate"})
    void aSpotNoticeExpiresTenMinutesAfterItsTime(String action) {
        now = now.plus(Duration.ofMinutes(12));
        assertThat(poll(Reason.SPOT, NOTICES.get(Reason.SPOT).replace("stop", action)))
                .isInstanceOf(Absent.class);
        now = now.plusSeconds(1);
        assertThat(poll()).isEqualTo(Presence.PRESENT);
    }

    @Test
    void aRebalanceRecommendationExpires() {
        poll(Reason.REBALANCE, NOTICES.get(Reason.REBALANCE));
        now = now.plus(Duration.ofMinutes(8));
        assertThat(poll()).isInstanceOf(Absent.class);
        now = now.plus(Duration.ofMinutes(1));
        assertThat(poll()).isEqualTo(Presence.PRESENT);
    }

    @ParameterizedTest
    @CsvSource({
        "instance-stop,active,01 Mar 2026 12:10:00 GMT,true",
        "instance-retirement,active,1 Mar 2026 11:00:00 GMT,true",
        "instance-reboot,active,1 Mar 2026 12:10:01 GMT,false",
        "instance-reboot,completed,1 Mar 2026 12:05:00 GMT,false",
        "instance-reboot,canceled,1 Mar 2026 12:05:00 GMT,false"
    })
    void onlyAnActiveEventThatIsNearCounts(String code, String state, String start, boolean isAbsent) {
        assertThat(poll(Reason.MAINTENANCE, "[" + event(code, state, start) + "]") instanceof Absent)
                .isEqualTo(isAbsent);
        assertThat(reader.failure()).isNull();
    }

    @Test
    void theEarliestEventThatHasNotEndedGivesTheDeadline() {
        String ended = event("system-reboot", "active", "1 Mar 2026 09:00:00 GMT")
                .replace("}", ", \"NotAfter\": \"1 Mar 2026 11:00:00 GMT\"}");
        String events = String.join(
                ",",
                ended,
                event("instance-stop", "active", "1 Mar 2026 12:03:00 GMT"),
                event("instance-reboot", "active", "1 Mar 2026 12:08:00 GMT"));

        assertThat(((Absent) poll(Reason.MAINTENANCE, "[" + events + "]")).deadline())
                .isEqualTo("2026-03-01T12:03:00Z");
    }

    @ParameterizedTest
    @EnumSource
    void damagedDocumentsNeverEscapeAsExceptions(Reason reason) {
        assertThat(poll(reason, "[".repeat(100_000))).isEqualTo(Presence.PRESENT);
        Random random = new Random(30);
        String alphabet = "{}[]\",:\\ 09-+TZ\0";
        for (int i = 0; i < 500; i++) {
            StringBuilder text = new StringBuilder(NOTICES.get(reason));
            text.setCharAt(random.nextInt(text.length()), alphabet.charAt(random.nextInt(alphabet.length())));
            poll(reason, text.toString());
        }
        assertThat(poll(reason, NOTICES.get(reason))).isInstanceOf(Absent.class);
    }

    @Test
    void aNoticeIsReportedBeforeTheNextRequest() {
        documents.put(NoticePaths.of(Reason.SPOT), NOTICES.get(Reason.SPOT));

        reader.poll(reading -> isUnreachable = true);
        assertThat(reader.failure()).hasMessage("unreachable");

        isUnreachable = false;
        poll();
        assertThat(reader.failure()).isNull();
    }

    @Test
    void autoScalingCountsIfTheMetadataServiceNeverResponded() {
        isUnreachable = true;
        reader.target().offer(TargetState.TERMINATED);

        assertThat(poll()).isInstanceOf(Absent.class);
    }

    @Test
    void anEventAppliesUntilItsEnd() {
        String event = NOTICES.get(Reason.MAINTENANCE).replace("}", ", \"NotAfter\": \"1 Mar 2026 13:00:00 GMT\"}");

        assertThat(poll(Reason.MAINTENANCE, event)).isInstanceOf(Absent.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"unquoted: 1", "\"nested\": [[[[[[[[[]]]]]]]]]"})
    void aNoticeMustBeStrictAndShallowJson(String field) {
        assertThat(poll(Reason.SPOT, NOTICES.get(Reason.SPOT).replace("{", "{" + field + ", ")))
                .isEqualTo(Presence.PRESENT);
        assertThat(reader.failure()).isNotNull();
    }

    @Test
    void anExpiredSpotNoticeAndALostTargetStateAreLoggedOnce() {
        String whileValid = InProcess.logOf(() -> {
            poll();
            poll(Reason.SPOT, NOTICES.get(Reason.SPOT));
            poll(Reason.SCALE_IN, "InService");
        });
        now = now.plus(Duration.ofHours(1));
        documents.remove(NoticePaths.of(Reason.SCALE_IN));
        String afterwards = InProcess.logOf(() -> {
            poll();
            poll();
        });

        assertThat(whileValid).isEmpty();
        assertThat(afterwards).containsOnlyOnce("ignoring a Spot notice").containsOnlyOnce("no longer has the target");
    }
}
