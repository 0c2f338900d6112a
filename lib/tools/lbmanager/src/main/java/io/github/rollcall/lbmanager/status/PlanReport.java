package io.github.rollcall.lbmanager.status;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.github.rollcall.lbmanager.ChangePlan;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.reconcile.MemberNames;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.internal.PrintableJson;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * The result of {@code lbmanager plan} for one load balancer.
 *
 * @param changes empty if the members could not be read
 * @param waiting the members that are deregistered when a new member is in service
 * @param existing the members that stay without a key
 * @param cordoned describes the cordon of each covered member
 * @param ttl the TTL that would be set
 */
@NullMarked
public record PlanReport(
        LoadBalancerId id,
        Optional<ChangePlan> changes,
        Set<Member> waiting,
        Set<Member> existing,
        Map<Member, String> cordoned,
        Optional<Duration> ttl,
        Optional<String> problem) {
    /** Returns one line for each kind of change. The problem is left to the log. */
    public String text() {
        String members = changes.map(plan -> line("register", plan.register(), "")
                        + line("deregister", plan.deregister(), "")
                        + line("wait", waiting, ": deregistered when a new member is in service")
                        + line("hold back", plan.heldBack(), ": " + plan.holdReason())
                        + line("keep", existing, ": " + LoadBalancerView.EXISTING))
                .orElse("");
        return members
                + cordoned.keySet().stream()
                        .map(member -> line("cordon", Set.of(member), ": " + cordoned.get(member)))
                        .sorted()
                        .collect(Collectors.joining())
                + ttl.map(value -> id + ": set TTL " + Durations.format(value) + "\n")
                        .orElse("");
    }

    private String line(String action, Set<Member> members, String reason) {
        return members.isEmpty() ? "" : id + ": " + action + " " + MemberNames.of(members) + reason + "\n";
    }

    /** Returns an array with one object for each load balancer. Fields without a value are left out. */
    public static String json(List<PlanReport> reports) {
        List<JsonObject> objects = reports.stream().map(PlanReport::object).toList();
        return PrintableJson.escape(new GsonBuilder()
                        .disableHtmlEscaping()
                        .setPrettyPrinting()
                        .create()
                        .toJson(objects))
                + "\n";
    }

    /** Returns the JSON object of this load balancer. */
    public JsonObject object() {
        JsonObject object = new JsonObject();
        object.addProperty("loadBalancer", id.toString());
        problem.ifPresent(text -> object.addProperty("problem", text));
        changes.ifPresent(plan -> {
            object.add("register", names(plan.register()));
            object.add("deregister", names(plan.deregister()));
            if (!waiting.isEmpty()) {
                object.add("waiting", names(waiting));
            }
            if (!existing.isEmpty()) {
                object.add("existing", names(existing));
            }
            if (!cordoned.isEmpty()) {
                object.add("cordoned", names(cordoned.keySet()));
            }
            object.add("heldBack", names(plan.heldBack()));
            object.addProperty("holdReason", plan.holdReason());
        });
        ttl.ifPresent(value -> object.addProperty("ttlSeconds", value.toSeconds()));
        return object;
    }

    private static JsonArray names(Set<Member> members) {
        JsonArray names = new JsonArray();
        members.stream().map(Member::toString).sorted().forEach(names::add);
        return names;
    }
}
