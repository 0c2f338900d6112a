package io.github.rollcall.lbmanager.status;

import com.google.common.base.Strings;
import com.google.gson.GsonBuilder;
import com.google.gson.annotations.SerializedName;
import io.github.rollcall.lbmanager.reconcile.CordonRule;
import io.github.rollcall.process.Status;
import io.github.rollcall.tool.TextTable;
import io.github.rollcall.tool.internal.PrintableJson;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Prints the result of {@code lbmanager status} as a table or as JSON. */
@NullMarked
public final class StatusTable {
    /**
     * One load balancer. The component names are the JSON field names, and null fields are left out.
     *
     * @param problem the reason why the registered members are not known
     */
    private record Section(
            String loadBalancer,
            @SerializedName("class") String memberClass,
            @Nullable String problem,
            List<Row> members) {}

    /**
     * One member.
     *
     * @param refused the reason why AWS does not register the member. Only a running daemon knows it.
     * @param cordon the owner and the reason of the cordon that covers the member
     */
    private record Row(
            String member,
            boolean desired,
            @Nullable Boolean registered,
            @Nullable String health,
            @Nullable String description,
            @Nullable String refused,
            @Nullable String cordon) {}

    private final List<Section> sections;

    public StatusTable(List<Status.Subject> loadBalancers) {
        sections = loadBalancers.stream().map(StatusTable::section).toList();
    }

    private static Section section(Status.Subject subject) {
        String memberClass = subject.summary().split(",", 2)[0];
        return new Section(
                subject.name(),
                memberClass.equals(LoadBalancerView.NO_KEYS) ? "-" : memberClass,
                problem(subject),
                subject.members().stream().map(StatusTable::row).toList());
    }

    private static @Nullable String problem(Status.Subject subject) {
        if (!subject.failure().isEmpty()) {
            return subject.members().stream().allMatch(m -> m.present() == null) ? subject.failure() : null;
        }
        // The daemon does not read a load balancer that has neither keys nor a record, so it may have members.
        boolean isUnread = subject.members().isEmpty() && subject.summary().endsWith(LoadBalancerView.MEMBERS_UNKNOWN);
        return isUnread ? "no keys; its members are not managed" : null;
    }

    private static Row row(Status.Member member) {
        if (member.why().startsWith(CordonRule.CORDONED)) {
            String health = Strings.emptyToNull(member.health());
            return new Row(
                    member.name(),
                    member.wanted(),
                    member.present(),
                    health,
                    health == null ? null : "",
                    null,
                    member.why());
        }
        if (!member.health().isEmpty()) {
            return new Row(member.name(), member.wanted(), member.present(), member.health(), member.why(), null, null);
        }
        String refused = member.wanted() && !member.why().isEmpty() ? member.why() : null;
        return new Row(member.name(), member.wanted(), member.present(), null, null, refused, null);
    }

    public String json() {
        return PrintableJson.escape(new GsonBuilder()
                        .disableHtmlEscaping()
                        .setPrettyPrinting()
                        .create()
                        .toJson(sections))
                + "\n";
    }

    public String text() {
        TextTable table = new TextTable("LOAD BALANCER", "CLASS", "MEMBER", "KEY", "REGISTERED", "HEALTH");
        for (Section section : sections) {
            if (section.problem() != null || section.members().isEmpty()) {
                String note = Objects.requireNonNullElse(section.problem(), "empty");
                table.row(section.loadBalancer(), section.memberClass(), "", "", "", note);
                continue;
            }
            for (Row row : section.members()) {
                String health = row.health() == null
                        ? Objects.requireNonNullElse(row.refused(), "")
                        : row.health() + " " + row.description();
                table.row(
                        section.loadBalancer(),
                        section.memberClass(),
                        row.member(),
                        word(row.desired()),
                        word(row.registered()),
                        health + Objects.requireNonNullElse(row.cordon(), ""));
            }
        }
        return table.toString();
    }

    private static String word(@Nullable Boolean value) {
        if (value == null) {
            return "";
        }
        return value ? "yes" : "no";
    }
}
