package io.github.rollcall.harness;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Policies from {@code examples/iam}, evaluated as IAM evaluates them. A placeholder without a value matches every name. */
public final class IamPolicy {
    /** The account of all resources, which is moto's. */
    public static final String ACCOUNT = "123456789012";

    /** Allows everything. */
    public static final IamPolicy ADMINISTRATOR =
            new IamPolicy(List.of(new Statement("", List.of("*"), List.of("*"), new JsonObject())));

    private record Statement(String sid, List<String> actions, List<String> resources, JsonObject conditions) {}

    private final List<Statement> statements;

    private IamPolicy(List<Statement> statements) {
        this.statements = statements;
    }

    /** Combines the policies with these names, such as {@code elb-presence}. */
    public static IamPolicy of(String... names) {
        return of(Stream.of(names).map(IamPolicy::read).toList());
    }

    /** Reads the policy documents of one role. */
    public static IamPolicy parse(String... documents) {
        return of(Stream.of(documents)
                .map(json -> JsonParser.parseString(json).getAsJsonObject())
                .toList());
    }

    private static IamPolicy of(List<JsonObject> documents) {
        List<Statement> statements = new ArrayList<>();
        for (JsonObject document : documents) {
            for (JsonElement element : document.getAsJsonArray("Statement")) {
                JsonObject statement = element.getAsJsonObject();
                if (!statement.get("Effect").getAsString().equals("Allow")) {
                    throw new IllegalArgumentException("this statement does not allow: " + statement);
                }
                statements.add(new Statement(
                        statement.has("Sid") ? statement.get("Sid").getAsString() : "",
                        strings(statement.get("Action")),
                        strings(statement.get("Resource")),
                        statement.has("Condition") ? statement.getAsJsonObject("Condition") : new JsonObject()));
            }
        }
        return new IamPolicy(statements).with("REGION", Moto.REGION).with("ACCOUNT", ACCOUNT);
    }

    /** Replaces a placeholder, such as {@code BUCKET}. */
    public IamPolicy with(String placeholder, String value) {
        return new IamPolicy(statements.stream()
                .map(s -> new Statement(
                        s.sid(),
                        s.actions(),
                        s.resources().stream()
                                .map(arn -> arn.replaceAll("\\b" + placeholder + "\\b", value))
                                .toList(),
                        JsonParser.parseString(s.conditions().toString().replaceAll("\\b" + placeholder + "\\b", value))
                                .getAsJsonObject()))
                .toList());
    }

    /** Removes an action from every statement. */
    public IamPolicy without(String action) {
        return new IamPolicy(statements.stream()
                .map(s -> new Statement(
                        s.sid(),
                        s.actions().stream()
                                .filter(other -> !other.equals(action))
                                .toList(),
                        s.resources(),
                        s.conditions()))
                .toList());
    }

    /** Limits the statements with an action to requests in which every value of a condition key matches a pattern. */
    public IamPolicy onlyIf(String action, String key, String... patterns) {
        JsonObject values = new JsonObject();
        values.add(key, new Gson().toJsonTree(patterns));
        return new IamPolicy(statements.stream()
                .map(s -> {
                    JsonObject conditions = s.conditions().deepCopy();
                    if (s.actions().contains(action)) {
                        conditions.add(
                                key.endsWith("Names") ? "ForAllValues:StringLike" : "ForAllValues:StringEquals",
                                values);
                    }
                    return new Statement(s.sid(), s.actions(), s.resources(), conditions);
                })
                .toList());
    }

    /** Removes all actions of a service, such as {@code ec2}. */
    public IamPolicy withoutService(String service) {
        IamPolicy rest = this;
        for (String action : actions()) {
            rest = action.startsWith(service + ":") ? rest.without(action) : rest;
        }
        return rest;
    }

    /** Returns each action once. */
    public List<String> actions() {
        return statements.stream().flatMap(s -> s.actions().stream()).distinct().toList();
    }

    /** Returns true if the action is only in statements whose Sid starts with {@code Optional}. */
    public boolean isOptional(String action) {
        return statements.stream()
                .filter(s -> s.actions().contains(action))
                .allMatch(s -> s.sid().startsWith("Optional"));
    }

    /**
     * Returns true if a request is allowed.
     *
     * @param context the values of the request's condition keys
     */
    public boolean allows(String action, String resource, Map<String, List<String>> context) {
        return statements.stream()
                .anyMatch(s -> s.actions().stream().anyMatch(pattern -> matches(pattern, action))
                        && s.resources().stream().anyMatch(pattern -> matches(withWildcards(pattern), resource))
                        && holds(s.conditions(), context));
    }

    private static boolean holds(JsonObject conditions, Map<String, List<String>> context) {
        for (String operator : conditions.keySet()) {
            if (!operator.matches("(ForAllValues:)?String(Equals|Like)")) {
                throw new IllegalArgumentException("unsupported condition operator " + operator);
            }
            for (Map.Entry<String, JsonElement> key :
                    conditions.getAsJsonObject(operator).entrySet()) {
                List<String> values = context.getOrDefault(key.getKey(), List.of());
                List<String> allowed = strings(key.getValue());
                boolean allMatch = values.stream()
                        .allMatch(value -> allowed.stream()
                                .anyMatch(pattern -> operator.endsWith("Like")
                                        ? matches(withWildcards(pattern), value)
                                        : pattern.equals(value)));
                if (!allMatch || (values.isEmpty() && !operator.startsWith("ForAllValues:"))) {
                    return false;
                }
            }
        }
        return true;
    }

    private static String withWildcards(String pattern) {
        return pattern.replaceAll("\\b[A-Z_]{3,}\\b", "*");
    }

    private static boolean matches(String pattern, String text) {
        return text.matches(
                Stream.of(pattern.split("\\*", -1)).map(Pattern::quote).collect(Collectors.joining(".*")));
    }

    private static List<String> strings(JsonElement element) {
        return element.isJsonArray()
                ? element.getAsJsonArray().asList().stream()
                        .map(JsonElement::getAsString)
                        .toList()
                : List.of(element.getAsString());
    }

    private static JsonObject read(String name) {
        try {
            return JsonParser.parseString(Files.readString(ToolRunner.root().resolve("examples/iam/" + name + ".json")))
                    .getAsJsonObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
