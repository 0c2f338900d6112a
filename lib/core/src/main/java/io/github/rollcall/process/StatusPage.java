package io.github.rollcall.process;

import io.github.rollcall.process.Status.Level;
import io.github.rollcall.tool.Tool;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A {@link Status} as one page of HTML, readable without scripting. Every value is escaped, by {@link #html}. Immutable. */
final class StatusPage {
    private final Html style = new Html(resource("page.css"));
    private final Html script = new Html(resource("page.js"));

    /** What the page may do, by the W3C's CSP Level 3: its own style and script, its own server. @param nonce of this answer */
    static String contentSecurityPolicy(String nonce) {
        return "default-src 'none'; style-src 'nonce-%1$s'; script-src 'nonce-%1$s'".formatted(nonce)
                + "; connect-src 'self'; form-action 'none'; base-uri 'none'; frame-ancestors 'none'";
    }

    /** Renders the whole page, with a summary line unless the summary is empty. */
    String page(String tool, Status status, List<Status.Fact> summary, String nonce) {
        String template = """
                <!doctype html>
                <html lang="en">
                <head>
                <meta charset="utf-8">
                <meta name="viewport" content="width=device-width, initial-scale=1">
                <meta name="robots" content="noindex">
                <noscript><meta http-equiv="refresh" content="10"></noscript>
                <title>%s</title>
                <style nonce="%s">%s</style>
                </head>
                <body>
                <header>
                <h1>%s</h1>
                <div id="search" role="search" hidden>
                <label for="filter">Filter</label> <input id="filter" autocomplete="off">
                <span id="count" class="soft" role="status"></span>
                </div>
                <p id="live" class="soft" role="status"></p>
                </header>
                <main id="content">%s</main>
                <script nonce="%s">%s</script>
                </body>
                </html>
                """;
        Html content = new Html(content(status, summary));
        return html(template, tool, nonce, style, tool, content, nonce, script).text;
    }

    /** Renders the part of the page that is replaced when the status changes. */
    String content(Status status, List<Status.Fact> summary) {
        Html state = status.subjects().isEmpty()
                ? html("<p>Nothing is managed yet.</p>\n")
                : all(status.subjects(), StatusPage::subject);
        Html changes = status.changes().isEmpty()
                ? html("<p>No changes since this process started.</p>\n")
                : table("changes", all(status.changes(), StatusPage::change), "Time", "Resource", "Change", "Result");
        String template = """
                <p class="soft">version %s%s; updated %s</p>
                %s%s<h2>State</h2>
                %s<h2>Recent changes</h2>
                %s""";
        String role = status.role().isEmpty() ? "" : "; role: " + status.role();
        Html notices = all(status.notices(), StatusPage::notice);
        Html facts =
                summary.isEmpty() ? NOTHING : html("<dl class=\"summary\">%s</dl>\n", all(summary, StatusPage::fact));
        return html(template, Tool.version(), role, Instant.now(), facts, notices, state, changes).text;
    }

    private static Html fact(Status.Fact fact) {
        return html("<div><dt>%s:</dt> <dd>%s</dd></div> ", fact.name(), fact.value());
    }

    private static Html notice(Status.Notice notice) {
        String word =
                List.of("Note", "Warning", "Needs attention").get(notice.level().ordinal());
        Html wayOut = notice.wayOut().isEmpty() ? NOTHING : html("<p>%s</p>", notice.wayOut());
        return html(
                "<div class=\"notice %s\" role=\"note\"><strong>%s</strong><p>%s</p>%s</div>\n",
                notice.level(), word, notice.text(), wayOut);
    }

    private static Html subject(Status.Subject subject) {
        Html retry = subject.retryAt() == null ? NOTHING : html("; next attempt at %s", subject.retryAt());
        Html failure =
                subject.failure().isEmpty() ? NOTHING : html("<p class=\"error\">%s%s</p>\n", subject.failure(), retry);
        Html members = subject.members().isEmpty()
                ? NOTHING
                : table(
                        "members",
                        all(subject.members(), StatusPage::member),
                        "Member",
                        "Desired",
                        "Registered",
                        "Health",
                        "Reason");
        return html(
                "<section class=\"subject\"><h3>%s</h3>\n<p class=\"%s\">%s</p>\n%s%s</section>\n",
                subject.name(), subject.level(), subject.summary(), failure, members);
    }

    private static Html member(Status.Member m) {
        return html(
                "<tr><td>%s</td><td>%s</td><td>%s</td><td class=\"%s\">%s</td><td>%s</td></tr>\n",
                m.name(), yesNo(m.wanted()), yesNo(m.present()), m.level(), m.health(), m.why());
    }

    private static Html change(Status.Change change) {
        return html(
                "<tr><td>%s</td><td>%s</td><td>%s</td><td>%s</td></tr>\n",
                change.time(), change.subject(), change.what(), change.outcome());
    }

    /** Renders a table. On a narrow screen the style sheet lays out each row on several lines, according to the class. */
    private static Html table(String cssClass, Html rows, String... columns) {
        Html head = all(List.of(columns), column -> html("<th scope=\"col\">%s</th>", column));
        return html(
                "<table class=\"%s\"><thead><tr>%s</tr></thead><tbody>\n%s</tbody></table>\n", cssClass, head, rows);
    }

    private static String yesNo(Boolean value) {
        return value == null ? "unknown" : value ? "yes" : "no";
    }

    /** What is not escaped any more. */
    private record Html(String text) {}

    private static final Html NOTHING = new Html("");

    /** @param template with {@code %s} for each of the values, in an element's text or an attribute in double quotes */
    private static Html html(String template, Object... values) {
        return new Html(
                template.formatted(Stream.of(values).map(StatusPage::escaped).toArray()));
    }

    private static <T> Html all(List<T> some, Function<T, Html> html) {
        return new Html(some.stream().map(one -> html.apply(one).text).collect(Collectors.joining()));
    }

    private static String escaped(Object value) {
        if (value instanceof Html html) {
            return html.text;
        }
        if (value instanceof Instant time) {
            String text = time.truncatedTo(ChronoUnit.SECONDS).toString();
            return "<time datetime=\"" + text + "\">" + Status.text(time) + "</time>";
        }
        return escape(value instanceof Level level ? level.name().toLowerCase(Locale.ROOT) : value.toString());
    }

    private static String escape(String text) {
        return text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;")
                .replace("'", "&#39;");
    }

    private static String resource(String name) {
        try (InputStream in = StatusPage.class.getResourceAsStream(name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
