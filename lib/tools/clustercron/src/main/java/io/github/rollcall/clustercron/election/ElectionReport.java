package io.github.rollcall.clustercron.election;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.tool.TextTable;
import io.github.rollcall.tool.internal.PrintableJson;
import org.jspecify.annotations.NullMarked;

/** Formats the output of {@code --explain}. */
@NullMarked
public final class ElectionReport {
    private ElectionReport() {}

    /** Returns the members as a table, followed by the result unless the master's health is in doubt. */
    public static String text(Election election) {
        TextTable table = new TextTable("MEMBER", "STATE", "AWS SAYS", "CHOSEN", "THIS");
        for (MemberHealth health : election.members()) {
            String id = health.member().id();
            table.row(
                    health.member().toString(),
                    health.state().words(),
                    health.words(),
                    id.equals(election.master()) ? "master" : "",
                    id.equals(election.self()) ? "this instance" : "");
        }
        if (election.doubt().isPresent()) {
            return table.toString();
        }
        return table + election.summary() + "\n" + (election.self() == null ? "this instance is not a member\n" : "");
    }

    /** Returns one object, whose members have the field names of {@code /status.json}. A master in doubt is null. */
    public static String json(Election election) {
        JsonArray members = new JsonArray();
        for (MemberHealth health : election.members()) {
            JsonObject member = new JsonObject();
            member.addProperty("name", health.member().toString());
            member.addProperty("health", health.state().words());
            member.addProperty("why", health.words());
            members.add(member);
        }
        JsonObject report = new JsonObject();
        report.addProperty("master", election.doubt().isPresent() ? null : election.master());
        report.addProperty("self", election.self());
        report.addProperty("rule", election.rule());
        report.add("members", members);
        return PrintableJson.withNulls(report);
    }
}
