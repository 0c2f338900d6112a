package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * A script of {@link #FOLDER}, prepared for one unit. CONTRIBUTING.md has the rules for these scripts.
 *
 * @param lines has no comments and no blank lines
 */
record InlineScript(String name, List<String> lines) {
    static final String FOLDER = "lib/install/src/main/shell";

    /** A semicolon after such a line would be a syntax error. */
    private static final Pattern TAKES_NO_SEMICOLON =
            Pattern.compile(".*(;;|[{|&])|(.*;)? *(do|then|else)| *case .* in");

    /** Reads the lines that apply to a unit, and replaces the placeholders with their values. */
    static InlineScript read(String name, String unit, Map<String, String> values) throws IOException {
        String text = Files.readString(ToolRunner.root().resolve(FOLDER).resolve(name));
        for (Map.Entry<String, String> value : values.entrySet()) {
            text = text.replace(value.getKey(), value.getValue());
        }
        List<String> lines = new ArrayList<>();
        for (String line : text.lines().toList()) {
            String[] codeAndUnit = line.split(" # only in ", 2);
            if (codeAndUnit.length > 1) {
                assertThat(GeneratedUnit.ALL)
                        .as("the unit that a line of %s is for", name)
                        .extracting(known -> known.path().getFileName().toString())
                        .contains(codeAndUnit[1]);
            }
            if (!line.matches("\\s*(#.*)?") && (codeAndUnit.length == 1 || codeAndUnit[1].equals(unit))) {
                assertThat(codeAndUnit[0])
                        .as("%s must have no single quote and no unknown placeholder", name)
                        .doesNotContainPattern("'|@[A-Z_]+@");
                lines.add(codeAndUnit[0]);
            }
        }
        return new InlineScript(name, lines);
    }

    /** Returns the text between the single quotes in the unit. systemd joins its lines into one. */
    String escaped() {
        StringBuilder text = new StringBuilder();
        for (String line : lines.subList(0, lines.size() - 1)) {
            text.append(escape(terminated(line))).append(" \\\n  ");
        }
        return text + escape(lines.get(lines.size() - 1));
    }

    private static String terminated(String line) {
        if (line.endsWith(" \\")) {
            return line.substring(0, line.length() - 2);
        }
        return TAKES_NO_SEMICOLON.matcher(line).matches() ? line : line + ";";
    }

    private String escape(String line) {
        // Inside a word, systemd expands only ${NAME} and $$.
        // One command was released with every dollar sign doubled, and its text must not change.
        String dollars = name.equals("start-etcd-presence.sh") ? "\\$" : "\\$\\$|\\$(?=\\{)";
        return line.replace("\\", "\\\\").replaceAll("%(?![in])", "%%").replaceAll(dollars, "$0$0");
    }
}
