package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A section of the manual whose steps have their commands in the text. A test must take the commands in the page's order. */
public final class Runbook {
    private static final Pattern CODE = Pattern.compile("`([^`]+)`");
    private static final Pattern COMMAND = Pattern.compile(
            "(set|systemctl|systemd-run|aws|etcdctl|clustercron|elb-presence|etcd-aws-cluster|lbmanager|rollcall (take-out|put-back)) .*");
    private static final Pattern PLACEHOLDER = Pattern.compile("\\b[A-Z]{2,}\\b");

    private final String text;
    private final List<String> code;
    private final Set<String> used = new HashSet<>();
    private final Map<String, String> values = new HashMap<>();
    private int next;

    /** Reads the section of a page in {@code docs} from this heading to the next heading of any level. */
    public Runbook(String page, String heading) throws IOException {
        String whole = Files.readString(ToolRunner.root().resolve("docs").resolve(page));
        assertThat(whole).contains("# " + heading + "\n");
        text = whole.substring(whole.indexOf("# " + heading + "\n")).split("\n#", 2)[0];
        code = CODE.matcher(text).results().map(found -> found.group(1)).toList();
    }

    /** Sets the value of a placeholder for the commands that follow. */
    public Runbook with(String placeholder, String value) {
        values.put(placeholder, value);
        return this;
    }

    /** Returns the next piece of code that starts with this text, with its placeholders replaced. */
    public String next(String start) {
        while (next < code.size()) {
            String candidate = code.get(next++);
            if (candidate.startsWith(start)) {
                used.add(candidate);
                return PLACEHOLDER
                        .matcher(candidate)
                        .replaceAll(word -> Matcher.quoteReplacement(values.getOrDefault(word.group(), word.group())));
            }
        }
        throw new AssertionError("no further step has `" + start + "` in:\n" + text);
    }

    /** Fails unless the section has an instruction that the test carries out with its own commands. */
    public void says(String instruction) {
        assertThat(text).contains(instruction);
    }

    /** Fails if a command was left out, unless it starts with one of the texts that mark an alternative. */
    public void assertFollowed(String... alternatives) {
        assertThat(code)
                .filteredOn(COMMAND.asMatchPredicate())
                .filteredOn(command -> List.of(alternatives).stream().noneMatch(command::startsWith))
                .isNotEmpty()
                .isSubsetOf(used);
    }
}
