package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;

/**
 * Follows a page of {@code docs/guides}. A step names a code block by a text that the block contains. If several blocks contain the
 * text, the first one that has not been used is chosen.
 *
 * <p>The output that a block shows must be printed in that order, and other lines may come between. IDs, addresses, times and
 * durations may differ, and {@code ...} stands for any text.
 */
final class Guide {
    /** A computer on which the reader types commands. */
    interface Machine {
        /** Runs shell commands and waits for them. */
        Run run(String commands);

        /** Returns the logs that can explain a failure. */
        String logs();
    }

    /** A code block. In a console block, a command starts with {@code $}, and all other lines are output. */
    record Block(int index, String language, String text) {
        String commands() {
            return language.equals("console")
                    ? text.lines()
                            .filter(line -> line.startsWith("$ "))
                            .map(line -> line.substring(2))
                            .collect(Collectors.joining("\n"))
                    : text;
        }

        List<String> output() {
            return language.equals("sh")
                    ? List.of()
                    : text.lines()
                            .filter(line -> !line.startsWith("$ ") && !line.equals("..."))
                            .toList();
        }
    }

    private static final Pattern BLOCK = Pattern.compile("^```(\\w+)\\n(.*?)^```", Pattern.DOTALL | Pattern.MULTILINE);

    private final List<Block> blocks = new ArrayList<>();
    private final Set<Integer> used = new HashSet<>();
    private final Map<String, String> values = new LinkedHashMap<>();
    /** Wrong output does not end a test, so that one slow run shows every difference. */
    private final SoftAssertions softly = new SoftAssertions();

    Guide(String page) throws IOException {
        BLOCK.matcher(Files.readString(ToolRunner.root().resolve("docs/guides").resolve(page)))
                .results()
                .forEach(found -> blocks.add(new Block(blocks.size(), found.group(1), found.group(2))));
    }

    /** Replaces a placeholder that the guide tells its reader to replace. */
    Guide with(String placeholder, String value) {
        values.put(placeholder, value);
        return this;
    }

    /** Returns a block with the placeholders replaced, and counts it as used. */
    Block block(String part) {
        List<Block> matching =
                blocks.stream().filter(block -> block.text().contains(part)).toList();
        assertThat(matching).as("blocks that contain %s", part).isNotEmpty();
        Block block = matching.stream()
                .filter(candidate -> !used.contains(candidate.index()))
                .findFirst()
                .orElse(matching.get(0));
        used.add(block.index());
        String text = block.text();
        for (Map.Entry<String, String> value : values.entrySet()) {
            text = text.replace(value.getKey(), value.getValue());
        }
        return new Block(block.index(), block.language(), text);
    }

    /** Saves a block as a file. */
    void save(Machine machine, String part, String file) {
        String encoded = Base64.getEncoder().encodeToString(block(part).text().getBytes(StandardCharsets.UTF_8));
        assertThat(machine.run("echo " + encoded + " | base64 -d > " + file).exit())
                .isZero();
    }

    /** Runs a block whose commands must all succeed, and returns their output. */
    String run(Machine machine, String part) {
        return run(machine, part, 0);
    }

    /** Runs a block up to its first command that fails, expects this exit code, and returns the output. */
    String run(Machine machine, String part, int exit) {
        Block block = block(part);
        Run run = type(machine, block);
        System.out.println(block.commands() + "\n" + run.out());
        assertThat(run.exit())
                .as(() -> block.commands() + "\n" + run.out() + machine.logs())
                .isEqualTo(exit);
        expect(block, run.out());
        return run.out();
    }

    /** Repeats a block that only reads, until it prints what the guide shows. */
    void await(Guest guest, String part) {
        Block block = block(part);
        guest.eventually("this block is true:\n" + block.text(), () -> {
            Run run = type(guest, block);
            System.out.println(block.commands() + "\n" + run.out());
            return run.exit() == 0 && missing(block, run.out()).isEmpty();
        });
    }

    /** Expects the output that a block shows. */
    void expect(Block block, String output) {
        softly.assertThat(missing(block, output))
                .as("lines of the guide that are not in:%n%s", output)
                .isEmpty();
    }

    /** Fails if an output differed, or if a block was left out. */
    void assertFollowed() {
        assertUsed(blocks);
    }

    /** Like {@link #assertFollowed}, for the blocks before the block that contains this text. */
    void assertFollowedBefore(String part) {
        assertUsed(blocks.subList(0, block(part).index()));
    }

    /** Like {@link #assertFollowed}, for the blocks after the block that contains this text. */
    void assertFollowedAfter(String part) {
        assertUsed(blocks.subList(block(part).index() + 1, blocks.size()));
    }

    private void assertUsed(List<Block> expected) {
        softly.assertThat(expected).as("blocks that were used").allMatch(block -> used.contains(block.index()));
        softly.assertAll();
    }

    private static Run type(Machine machine, Block block) {
        return machine.run("set -e; exec 2>&1\n" + block.commands());
    }

    private static List<String> missing(Block block, String output) {
        List<String> expected = new ArrayList<>(block.output());
        for (String line : output.lines().toList()) {
            if (!expected.isEmpty() && shape(line).matches(pattern(expected.get(0)))) {
                expected.remove(0);
            }
        }
        return expected;
    }

    private static String pattern(String line) {
        return Stream.of(shape(line).split("\\.\\.\\.", -1)).map(Pattern::quote).collect(Collectors.joining(".*"));
    }

    /** Returns a line without the values that differ from run to run. */
    private static String shape(String line) {
        return line.replaceAll("i-[0-9a-f]{8,}", "ID")
                .replaceAll("ID:\\d{5}", "ID:PORT")
                .replaceAll("\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z", "TIME")
                .replaceAll("\\d+\\.\\d+\\.\\d+\\.\\d+", "ADDRESS")
                .replaceAll("\\b(\\d+(\\.\\d+)?(ms|s|m|h))+\\b", "DURATION")
                .replaceAll("\\s+", " ")
                .strip();
    }
}
