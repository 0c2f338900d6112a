package io.github.rollcall.etcdcluster.check;

import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.etcd.EtcdMaintenance;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Checks the access to etcd that only an administrator has. */
@NullMarked
final class MemberChecks {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private MemberChecks() {}

    /** Checks the root role at the first endpoint that responds. */
    public static Finding rootRole(EtcdOptions etcd, List<URI> endpoints) {
        Finding finding = Finding.notChecked("there is no endpoint");
        for (URI endpoint : endpoints) {
            try (EtcdMaintenance member = new EtcdMaintenance(etcd, endpoint, TIMEOUT)) {
                member.checkRootRole();
                return Finding.ok("etcd authorized a request that needs the root role");
            } catch (RollcallException e) {
                if (e.exit() == ExitCode.REFUSED) {
                    return Finding.failed(
                            e.exit(),
                            e.problem(),
                            "set ETCDCTL_USER and ETCDCTL_PASSWORD to a user with the root role");
                }
                finding = Finding.failed(e);
            }
        }
        return finding;
    }
}
