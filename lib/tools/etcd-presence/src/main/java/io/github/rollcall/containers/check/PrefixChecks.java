package io.github.rollcall.containers.check;

import io.github.rollcall.check.internal.Checklist;
import io.github.rollcall.check.internal.Fact;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.containers.discovery.Announcement;
import io.github.rollcall.containers.discovery.DnsRecords;
import io.github.rollcall.containers.discovery.Host;
import io.github.rollcall.containers.discovery.Publication;
import io.github.rollcall.containers.publish.AnnouncementJournal;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.internal.EtcdChecks;
import io.github.rollcall.etcd.internal.EtcdRefusal;
import io.github.rollcall.tool.RollcallException;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Checks the access to every prefix that the daemon uses. Other programs watch these prefixes, so no probe causes an event. */
@NullMarked
public final class PrefixChecks {
    /** The remedy for a prefix that a user may read, although it may write only some of the keys. */
    private static final String SEE_LIMITED_ACCESS = "see docs/etcd-presence-reference.md#limited-write-access";

    private PrefixChecks() {}

    /** Adds the rows for reading and writing below a prefix. The read is of one key, because a prefix can hold a whole fleet's keys. */
    public static void access(Checklist list, Fact<EtcdConnection> etcd, String prefix) {
        list.add("etcd read " + prefix, etcd, connection -> read(connection, prefix, EtcdChecks.RIGHTS));
        EtcdChecks.writeUnobserved(list, etcd, prefix);
    }

    /** Adds the rows for the DNS records. An etcd user must read the whole domain, but may be limited to writing its own services. */
    public static void dns(
            Checklist list, Fact<EtcdConnection> etcd, DnsRecords dns, Fact<List<Publication>> publications) {
        list.add("etcd read " + dns.prefix(), etcd, connection -> read(connection, dns.prefix(), SEE_LIMITED_ACCESS));
        list.group("etcd DNS records", publications.optional(), (rows, all) -> {
            List<String> prefixes = all.orElse(List.of()).stream()
                    .flatMap(one -> one.dns().keys().keySet().stream())
                    .map(key -> servicePrefix(dns, key))
                    .distinct()
                    .sorted()
                    .toList();
            if (prefixes.isEmpty()) {
                EtcdChecks.writeUnobserved(
                        rows,
                        etcd,
                        dns.prefix(),
                        found -> found.orWarning("only services with a permission of their own get records"));
            }
            for (String prefix : prefixes) {
                EtcdChecks.writeUnobserved(
                        rows,
                        etcd,
                        prefix,
                        found -> prefix.startsWith(dns.projectsPrefix())
                                ? found.orWarning("the name in the Compose project gets no record")
                                : found);
            }
        });
    }

    /** Returns the start of a key up to its service, which follows the project if there is one. */
    private static String servicePrefix(DnsRecords dns, String key) {
        int start = key.startsWith(dns.projectsPrefix())
                ? key.indexOf('/', dns.projectsPrefix().length()) + 1
                : dns.prefix().length();
        return key.substring(0, key.indexOf('/', start) + 1);
    }

    /** Adds the rows for the journal of this instance. The daemon works without a journal that it may not read. */
    public static void journal(Checklist list, Fact<EtcdConnection> etcd, Fact<Host> host) {
        record Inputs(EtcdConnection etcd, String prefix) {}
        Fact<Inputs> inputs = etcd.and(
                host,
                (connection, known) -> new Inputs(
                        connection,
                        AnnouncementJournal.ROOT + known.instanceId().orElseThrow() + "/"));
        list.group("etcd journal", inputs, (rows, known) -> {
            Finding read = read(known.etcd(), known.prefix(), EtcdChecks.RIGHTS);
            rows.report(
                    "etcd read " + known.prefix(),
                    read.orWarning("after a crash, the keys of stopped containers stay until they expire"));
            if (!read.isFailed()) {
                EtcdChecks.writeUnobserved(rows, etcd, known.prefix());
            }
        });
    }

    /** Adds the rows for each load balancer that a container names. An etcd user may be limited to these. */
    public static void announcements(Checklist list, Fact<EtcdConnection> etcd, Fact<List<Publication>> publications) {
        list.group("etcd announcements", publications, (rows, all) -> {
            List<Announcement> announcements =
                    all.stream().flatMap(one -> one.announcements().stream()).toList();
            if (announcements.isEmpty()) {
                rows.report(
                        "etcd announcements",
                        Finding.notChecked(
                                "no running container has a valid target",
                                "repeat the check while the containers run"));
            }
            announcements.stream()
                    .map(Announcement::balancerPrefix)
                    .distinct()
                    .sorted()
                    .forEach(prefix -> rows.add(
                            "etcd read " + prefix,
                            etcd,
                            connection -> read(connection, prefix, SEE_LIMITED_ACCESS)
                                    .orWarning("a switch in class single may go unnoticed")));
            announcements.stream()
                    .map(one -> one.path().key(one.member().balancer() + "/"))
                    .distinct()
                    .sorted()
                    .forEach(prefix -> access(rows, etcd, prefix));
        });
    }

    /** Tests a read. The remedy applies to a denial. */
    private static Finding read(EtcdConnection etcd, String prefix, String remedy) {
        try {
            var _ = etcd.get(prefix);
            return Finding.ok("etcd authorized a read");
        } catch (RollcallException e) {
            if (!EtcdRefusal.PERMISSION_DENIED.caused(e)) {
                throw e;
            }
            return Finding.failed(e.exit(), e.problem(), remedy);
        }
    }
}
