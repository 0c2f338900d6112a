package io.github.rollcall.tool;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.github.rollcall.harness.InProcess;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

@Isolated("the loggers belong to the whole process")
class LogTest {
    private static String text(Level level, String subject, String event, Object... details) {
        return LogLine.of(Log.Format.text, level, subject, event, details).toString();
    }

    private static JsonObject json(String subject, String event, Object... details) {
        String line =
                LogLine.of(Log.Format.json, Level.INFO, subject, event, details).toString();
        assertThat(line).hasLineCount(1).endsWith("\n");
        return JsonParser.parseString(line).getAsJsonObject();
    }

    @Test
    void theSubjectComesFirstAndDetailsAreKeyValue() {
        String line =
                text(Level.INFO, "elb/web", "health", "state", "InService", "none", null, "why", "two words", "e", "");

        assertThat(line).isEqualTo("elb/web: health state=InService why=\"two words\" e=\"\"\n");
    }

    @Test
    void aWarningAndAnErrorSayWhatTheyAre() {
        assertThat(text(Level.WARNING, "elb/web", "{0} 100%")).isEqualTo("elb/web: warning: {0} 100%\n");
        assertThat(text(Level.SEVERE, "elb/web", "refused")).isEqualTo("elb/web: error: refused\n");
    }

    @ParameterizedTest
    @CsvSource({"d,\\r", "a,\\n", "9,\\t", "1b,\\x1b", "9b,\\u009b", "2028,\\u2028", "feff,\\ufeff", "a0,\\u00a0"})
    void invisibleCharactersAreShownEscaped(String hex, String shown) {
        String control = Character.toString(Integer.parseInt(hex, 16));

        assertThat(text(Level.SEVERE, "web" + control, "'a" + control + "'", "k", "v" + control + "\"w\"\\"))
                .isEqualTo("web%1$s: error: 'a%1$s' k=\"v%1$s\\\"w\\\"\\\\\"\n".formatted(shown));
    }

    @Test
    void jsonIsOneObjectALine() {
        JsonObject json = json("elb/web", "quote \" and\nline", "key", "välue\u0000");

        assertThat(json.get("subject").getAsString()).isEqualTo("elb/web");
        assertThat(json.get("event").getAsString()).isEqualTo("quote \" and\nline");
        assertThat(json.get("key").getAsString()).isEqualTo("välue\u0000");
        assertThat(json.keySet()).containsExactly("time", "level", "subject", "event", "key");
    }

    @ParameterizedTest
    @ValueSource(strings = {"x", "漢", "\uD83D\uDE00", "\u0000"})
    void aLineOfWhateverLettersIsAtMostTwoKibibytes(String letter) {
        String text = "-" + letter.repeat(1_500);
        for (Log.Format format : Log.Format.values()) {
            String line = LogLine.of(format, Level.FINE, text, text, "a", text, "b", text, "c", text)
                    .toString();
            assertThat(line.getBytes(StandardCharsets.UTF_8)).hasSizeLessThanOrEqualTo(2_048);
            assertThat(line).endsWith("\n").doesNotContainPattern("[\\uD800-\\uDBFF](?![\\uDC00-\\uDFFF])");
        }
        assertThat(json(text, text, "a", text, "b", text, "c", text).size()).isEqualTo(7);
    }

    @Test
    void whatIsAskedForIsLoggedAlsoWithQ() {
        LogOptions cron = LogOptions.cron();
        new CommandLine(cron).parseArgs("-v", "-q");

        assertThat(InProcess.logOf(() -> {
                    cron.apply();
                    Log.of("web").info("asked");
                }))
                .isEqualTo("web: asked\n");
    }

    @Test
    void timesInJsonHaveOneForm() {
        Instant time = Instant.parse("2026-01-02T03:04:05Z");

        assertThat(new LogLine(Log.Format.json, time, Level.INFO, "web", "published", Map.of()).toString())
                .contains("\"time\":\"2026-01-02T03:04:05.000Z\"");
    }

    @Test
    void otherLibrariesAreHeardOnlyByTheRunThatTraces() {
        String err = InProcess.logOf(() -> {
            CompletableFuture.runAsync(
                            () -> {
                                Log.configure(Log.Format.text, Level.FINER);
                                Logger.getLogger("a.library").warning("traced");
                            },
                            work -> new Thread(work).start())
                    .join();
            Logger.getLogger("a.library").warning("not traced");
            Log.configure(Log.Format.text, Level.INFO);
        });

        assertThat(err).isEqualTo("a.library: warning: traced\n");
    }
}
