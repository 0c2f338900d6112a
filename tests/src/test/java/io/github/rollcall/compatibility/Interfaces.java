package io.github.rollcall.compatibility;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.CommandSpec;

/** The interfaces that the tools were observed to have, one line each: the tool, the kind of interface and its name. */
final class Interfaces {
    private static final List<String> ROUTES = List.of(
            "/", "/events", "/status.json", "/metrics", "/metrics/", "/healthz", "/healthz/", "/readyz", "/readyz/");
    private static final Pattern LABEL = Pattern.compile("[{,](\\w+)=\"");

    /** The record of the previous release's interfaces. */
    static final Path PREVIOUS = ToolRunner.root().resolve("tests/src/test/resources/previous-interfaces.txt");

    private final HttpClient http = HttpClient.newHttpClient();
    private final SortedSet<String> lines = new TreeSet<>();

    SortedSet<String> lines() {
        return lines;
    }

    /** Adds a command's options and subcommands. An option counts for the tool, whichever subcommand declares it. */
    void addCommand(String tool, CommandSpec command) {
        command.optionsMap().keySet().forEach(option -> lines.add(tool + " option " + option));
        command.subcommands().forEach((name, subcommand) -> {
            lines.add(tool + " subcommand " + name);
            subcommand.getCommandSpec().optionsMap().keySet().forEach(option -> {
                lines.add(tool + " option " + option);
                lines.add(tool + " " + name + " option " + option);
            });
        });
        // clustercron models the kinds of fleets as the values of an enum parameter.
        command.positionalParameters().stream()
                .filter(parameter -> parameter.type().isEnum())
                .flatMap(parameter -> List.of(parameter.type().getEnumConstants()).stream())
                .forEach(name -> lines.add(tool + " subcommand " + name));
    }

    /** Adds the routes that a daemon serves, its metrics with their labels, and the fields of its status. */
    void addDaemon(String tool, String address) throws IOException, InterruptedException {
        for (String route : ROUTES) {
            HttpResponse<String> response = http.send(
                    HttpRequest.newBuilder(URI.create("http://" + address + route))
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() == 200) {
                lines.add(tool + " route " + route);
                if (route.equals("/metrics")) {
                    addMetrics(tool, response.body());
                } else if (route.equals("/status.json")) {
                    addJson(tool + " /status.json", response.body());
                }
            }
        }
    }

    /** Adds the metrics in Prometheus's text format, with their labels. */
    void addMetrics(String tool, String text) {
        text.lines().filter(line -> line.startsWith("rollcall_")).forEach(line -> addMetric(tool, line));
    }

    private void addMetric(String tool, String sample) {
        String metric = tool + " metric " + sample.split("[{ ]", 2)[0];
        lines.add(metric);
        LABEL.matcher(sample).results().forEach(label -> lines.add(metric + " label " + label.group(1)));
    }

    /** Adds the path of every field in a JSON document. */
    void addJson(String source, String json) {
        addFields(source + " field ", JsonParser.parseString(json));
    }

    private void addFields(String path, JsonElement element) {
        if (element.isJsonArray()) {
            element.getAsJsonArray().forEach(item -> addFields(path + "[]", item));
        } else if (element.isJsonObject()) {
            element.getAsJsonObject().asMap().forEach((name, value) -> {
                lines.add(path + "." + name);
                addFields(path + "." + name, value);
            });
        }
    }
}
