package io.github.rollcall.aws.internal.credentials;

import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.TextFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * The name of a configuration file after {@code $NAME}, <code>${NAME}</code>, {@code ~} and {@code ~USER} have been replaced, as in
 * boto3. systemd and cron do not replace them in the value of a variable.
 *
 * @param warnings one message for each part that could not be replaced
 */
@NullMarked
record ExpandedPath(Path path, List<String> warnings) {
    /**
     * Expands a name, unless a file has exactly that name.
     *
     * @param variable the variable that holds the name
     */
    static ExpandedPath of(AwsEnvironment environment, String variable, String name) {
        Path literal = environment.path(variable, name);
        boolean isPlain = !name.contains("$") && (!name.startsWith("~") || name.startsWith("~/"));
        if (isPlain || Files.exists(literal)) {
            return new ExpandedPath(literal, List.of());
        }
        List<String> problems = new ArrayList<>();
        String expanded = Pattern.compile("\\$(?:(\\w+)|\\{([^}]*)})")
                .matcher(name)
                .replaceAll(found -> {
                    String used = found.group(1) == null ? found.group(2) : found.group(1);
                    Optional<String> value = environment.usedIn(variable, used);
                    if (value.isEmpty()) {
                        problems.add("the variable " + Printable.escape(used) + " is not set");
                    }
                    return Matcher.quoteReplacement(value.orElse(found.group()));
                });
        Matcher user = Pattern.compile("^~([^/]+)").matcher(expanded);
        if (user.find()) {
            Optional<String> home = homeOf(user.group(1));
            if (home.isEmpty()) {
                problems.add("the user " + Printable.escape(user.group(1)) + " is not in /etc/passwd");
            }
            expanded = home.orElse(user.group()) + expanded.substring(user.end());
        }
        return new ExpandedPath(
                environment.path(variable, expanded),
                problems.stream()
                        .map(problem -> "ignoring " + Printable.quote(name) + " in " + variable + ", because " + problem
                                + "; use an absolute path")
                        .toList());
    }

    private static Optional<String> homeOf(String user) {
        try {
            return TextFiles.read(Path.of("/etc/passwd"))
                    .lines()
                    .map(line -> line.split(":", -1))
                    .filter(fields -> fields.length > 5 && fields[0].equals(user))
                    .map(fields -> fields[5])
                    .findFirst();
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
