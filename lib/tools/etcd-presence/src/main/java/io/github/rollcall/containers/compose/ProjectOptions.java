package io.github.rollcall.containers.compose;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** The options of Compose that select a project and its files. */
@NullMarked
public record ProjectOptions(
        List<String> files, List<String> envFiles, Optional<String> name, Optional<String> directory) {
    /** Returns the arguments for {@code docker compose}. */
    public List<String> words() {
        List<String> words = new ArrayList<>();
        files.forEach(file -> words.add("--file=" + file));
        envFiles.forEach(file -> words.add("--env-file=" + file));
        name.ifPresent(project -> words.add("--project-name=" + project));
        directory.ifPresent(folder -> words.add("--project-directory=" + folder));
        return words;
    }

    /** Returns these options for a configuration that Compose reads from its standard input. */
    ProjectOptions withFileFromInput() {
        return new ProjectOptions(List.of("-"), envFiles, name, directory);
    }

    /**
     * Returns the labels in which Compose would record these paths, without their prefix. If Compose chooses the files itself, their
     * list is empty, and the project's folder is assumed to be the current folder.
     */
    public Map<String, String> labels(Map<String, String> environment, Path current) {
        String variable = environment.getOrDefault("COMPOSE_FILE", "");
        String separator = environment.getOrDefault("COMPOSE_PATH_SEPARATOR", "");
        List<String> named = files.isEmpty() && !variable.isEmpty()
                ? List.of(variable.split(separator.isEmpty() ? ":" : Pattern.quote(separator)))
                : files;
        String folder = directory.orElse(named.isEmpty() ? "." : named.get(0) + "/..");
        return Map.of(
                "project.working_dir", absolute(List.of(folder), current),
                "project.config_files", absolute(named, current),
                "project.environment_file", absolute(envFiles, current));
    }

    private static String absolute(List<String> paths, Path current) {
        return paths.stream()
                .map(path -> current.resolve(path).normalize().toString())
                .collect(Collectors.joining(","));
    }
}
