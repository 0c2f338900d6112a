package io.github.rollcall.clustercron.command;

import io.github.rollcall.tool.Durations;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Work that a command only starts, such as a process in a container. Signals from clustercron stop the client and not the work.
 *
 * @param client the program that starts the work
 * @param limit the time after which a {@code timeout} among the client's arguments stops the work
 */
@NullMarked
public record RemoteWork(String client, Optional<Duration> limit) {
    /** Returns the work that a command starts. It reads neither a script nor a line for a shell. */
    static Optional<RemoteWork> of(List<String> words) {
        MainProgram program = MainProgram.of(words);
        return program.startsWorkElsewhere()
                ? Optional.of(new RemoteWork(program.name(), limit(program.arguments())))
                : Optional.empty();
    }

    private static Optional<Duration> limit(List<String> arguments) {
        List<String> rest = Stream.of(String.join(" ", arguments).split("[\\s'\"]+", -1))
                .dropWhile(word -> !MainProgram.fileName(word).equals("timeout"))
                .toList();
        for (int i = 1; i < rest.size(); i++) {
            if (rest.get(i).matches("[1-9]\\d{0,8}[smhd]?")
                    && !rest.get(i - 1).matches("-[ks]|--kill-after|--signal")) {
                return Optional.of(Durations.parse(rest.get(i)));
            }
        }
        return Optional.empty();
    }
}
