package io.github.rollcall.aws.internal;

import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.ExitCode;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Compares this host's clock with the {@code Date} header of a response from AWS. */
@NullMarked
public final class ClockCheck {
    /** This is the check for a tool that only signs requests. */
    public static final ClockCheck DEFAULT = new ClockCheck(Duration.ofSeconds(5), "");

    /** AWS can reject a request whose signature is older than this. */
    private static final Duration REJECTED = Duration.ofMinutes(5);

    private static final String REMEDY =
            "synchronize the clock, for example with chrony and the Amazon Time Sync Service";

    private final Duration tolerated;
    private final String consequence;

    private ClockCheck(Duration tolerated, String consequence) {
        this.tolerated = tolerated;
        this.consequence = consequence;
    }

    /** Returns the check for an option that needs a more exact clock. */
    public static ClockCheck forOption(String option, Duration tolerated) {
        return new ClockCheck(tolerated, "; " + option + " needs a difference below " + Durations.format(tolerated));
    }

    /** AWS wrote the header between the two local times, so only the distance from that interval counts. */
    Finding compare(Optional<String> date, Instant sent, Instant received) {
        Instant aws;
        try {
            aws = DateTimeFormatter.RFC_1123_DATE_TIME.parse(date.orElse(""), Instant::from);
        } catch (DateTimeParseException e) {
            return Finding.notChecked("STS did not report its time");
        }
        boolean isBehind = aws.isAfter(received);
        // The header has whole seconds, so the true time is up to one second later.
        Duration skew = isBehind ? Duration.between(received, aws) : Duration.between(aws.plusSeconds(1), sent);
        if (skew.compareTo(tolerated) <= 0) {
            return Finding.ok("agrees with the clock of AWS");
        }
        String detail = Durations.format(Duration.ofSeconds(skew.toSeconds())) + (isBehind ? " behind" : " ahead of")
                + " the clock of AWS";
        return skew.compareTo(REJECTED) < 0
                ? Finding.warning(detail + consequence, REMEDY)
                : Finding.failed(ExitCode.REFUSED, detail, REMEDY);
    }
}
