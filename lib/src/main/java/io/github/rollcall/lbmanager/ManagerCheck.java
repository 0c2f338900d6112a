package io.github.rollcall.lbmanager;

import io.github.rollcall.check.CheckOptions;
import io.github.rollcall.check.internal.Checklist;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.PrefixWatcher;
import io.github.rollcall.lbmanager.internal.announce.Announcement;
import io.github.rollcall.lbmanager.internal.check.AnnounceCheck;
import io.github.rollcall.lbmanager.internal.check.DaemonCheck;
import io.github.rollcall.lbmanager.internal.check.StoredState;
import io.github.rollcall.lbmanager.internal.keys.KeyIndex;
import io.github.rollcall.lifecycle.HookOptions;
import io.github.rollcall.lifecycle.LeaveOptions;
import io.github.rollcall.membership.MemberKey;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;

/** Runs {@code --check} for lbmanager's commands. Each method prints the report on stdout and returns the exit code. */
@NullMarked
public final class ManagerCheck {
    private final CheckOptions options;
    private final ManagerOptions.Keys keys;
    private final ManagerOptions.LoadBalancers balancers;

    /** Creates the check. It makes no request yet. */
    public ManagerCheck(CheckOptions options, ManagerOptions.Keys keys, ManagerOptions.LoadBalancers balancers) {
        this.options = options;
        this.keys = keys;
        this.balancers = balancers;
    }

    /** Checks {@code lbmanager run}. */
    public int run(ManagerOptions.Running how) {
        String path = keys.path();
        DaemonCheck check = new DaemonCheck(balancers.clients(), balancers.apis(), balancers.identity().metadata(), how.rules());
        return Checklist.run(
                options, list -> check.addTo(list, keys.etcdOptions(), path, ManagerStateStore.key(path, ""), this::read));
    }

    private StoredState read(EtcdConnection etcd) {
        KeyIndex index = new KeyIndex(keys.path());
        PrefixWatcher watcher = new PrefixWatcher(etcd, keys.path() + "/", Duration.ofMinutes(1), index::apply, reason -> {});
        watcher.readOnce();
        ManagerStateStore store = new ManagerStateStore(etcd, keys.path(), UnaryOperator.identity());
        return new StoredState(
                index, store.managed(), Optional.ofNullable(EtcdRestoreGuard.reason(store.cluster(), watcher.state().cluster())));
    }

    /**
     * Checks {@code lbmanager announce}.
     *
     * @param text the key as it was given, with or without its member
     * @throws RollcallException with the exit code for usage errors, if the key is malformed
     */
    public int announce(String text, ManagerOptions.Waits waits, LeaveOptions leave, HookOptions hooks) {
        String path = keys.path();
        AnnounceCheck.Key key = parse(keys.relative(text.strip()));
        AnnounceCheck check = new AnnounceCheck(
                balancers.clients(),
                balancers.apis(),
                balancers.identity(),
                Announcer.waits(waits, hooks.hasLaunchHook() ? Announcement.LaunchHook.WAITING : Announcement.LaunchHook.NONE),
                leave,
                hooks);
        return Checklist.run(
                options, list -> check.addTo(list, keys.etcdOptions(), path, ManagerStateStore.key(path, "cluster"), key));
    }

    /** The syntax is validated without the metadata service, whose failure belongs in the report. */
    private AnnounceCheck.Key parse(String text) {
        try {
            String example = Announcer.withMember(text, () -> new InstanceIdentity("i-0", "10.0.0.1", "", null));
            return new AnnounceCheck.Key(
                    MemberKey.parse(example).balancer(), () -> Announcer.withMember(text, balancers::instance), example.equals(text));
        } catch (IllegalArgumentException e) {
            throw new RollcallException(ExitCode.USAGE, "KEY is '" + text + "': " + e.getMessage(), e);
        }
    }
}
