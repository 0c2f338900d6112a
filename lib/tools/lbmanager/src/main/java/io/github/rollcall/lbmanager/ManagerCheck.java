package io.github.rollcall.lbmanager;

import io.github.rollcall.check.CheckOptions;
import io.github.rollcall.check.internal.Checklist;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.PrefixWatcher;
import io.github.rollcall.lbmanager.announce.AnnounceWaits;
import io.github.rollcall.lbmanager.check.AnnounceCheck;
import io.github.rollcall.lbmanager.check.DaemonCheck;
import io.github.rollcall.lbmanager.check.StoredState;
import io.github.rollcall.lbmanager.keys.KeyIndex;
import io.github.rollcall.lbmanager.replica.EtcdRestoreGuard;
import io.github.rollcall.lbmanager.replica.ManagerStateStore;
import io.github.rollcall.lifecycle.HookOptions;
import io.github.rollcall.lifecycle.LeaveOptions;
import io.github.rollcall.membership.MemberKey;
import io.github.rollcall.membership.internal.CurrentKeysCheck;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.Shutdown;
import java.time.Duration;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;

/**
 * Tries a command line without changing anything. It runs {@code --check} if the options request that, and {@code --dry-run}
 * otherwise. Each method prints its result on stdout and returns the exit code.
 */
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
        return options.isRequested() ? check(how) : dryRun(how);
    }

    private int dryRun(ManagerOptions.Running how) {
        Survey survey;
        try (EtcdConnection etcd = keys.connect()) {
            survey = Survey.of(etcd, keys, balancers);
        }
        int code = survey.printPlan(how.changes(), System.out);
        logLimitOfDryRun();
        return code == Survey.SOMETHING ? ExitCode.OK : code;
    }

    private static void logLimitOfDryRun() {
        Log.of("lbmanager").info("--dry-run does not test permissions for changes; use --check for that");
    }

    private int check(ManagerOptions.Running how) {
        String path = keys.path();
        DaemonCheck check = new DaemonCheck(
                balancers.clients(), balancers.apis(), balancers.identity().metadata(), how.rules());
        return Checklist.run(
                options,
                list -> check.addTo(list, keys.etcdOptions(), path, ManagerStateStore.key(path, ""), this::read));
    }

    private StoredState read(EtcdConnection etcd) {
        KeyIndex index = new KeyIndex(keys.path());
        PrefixWatcher watcher =
                new PrefixWatcher(etcd, keys.path() + "/", Duration.ofMinutes(1), index::apply, reason -> {});
        watcher.readOnce();
        ManagerStateStore store = new ManagerStateStore(etcd, keys.path(), UnaryOperator.identity());
        return new StoredState(
                index,
                store.managed(),
                Optional.ofNullable(
                        EtcdRestoreGuard.reason(store.cluster(), watcher.state().cluster())));
    }

    /**
     * Checks {@code lbmanager announce}.
     *
     * @param text the key as it was given, with or without its member
     * @throws io.github.rollcall.tool.RollcallException with the exit code for usage errors, if the key is malformed
     */
    public int announce(String text, ManagerOptions.Waits waits, LeaveOptions leave, HookOptions hooks) {
        return options.isRequested() ? check(text, waits, leave, hooks) : dryRun(text, leave, hooks);
    }

    private int dryRun(String text, LeaveOptions leave, HookOptions hooks) {
        String whole = Announcer.wholeKey(text, keys, balancers::instance);
        new Announcer(whole, balancers, leave, hooks, Shutdown.byCode()).checkHooks();
        System.out.println("would put " + keys.path() + "/" + whole);
        logLimitOfDryRun();
        return ExitCode.OK;
    }

    private int check(String text, ManagerOptions.Waits waits, LeaveOptions leave, HookOptions hooks) {
        String path = keys.path();
        AnnounceCheck.Key key = parse(text);
        AnnounceCheck check = new AnnounceCheck(
                balancers.clients(),
                balancers.apis(),
                balancers.identity(),
                Announcer.waits(
                        waits,
                        hooks.hasLaunchHook() ? AnnounceWaits.LaunchHook.WAITING : AnnounceWaits.LaunchHook.NONE),
                leave,
                hooks,
                new CurrentKeysCheck(waits.variables()));
        return Checklist.run(
                options,
                list -> check.addTo(list, keys.etcdOptions(), path, ManagerStateStore.key(path, "cluster"), key));
    }

    /** The syntax is validated without the metadata service, whose failure belongs in the report. */
    private AnnounceCheck.Key parse(String argument) {
        String example = Announcer.wholeKey(argument, keys, () -> new InstanceIdentity("i-0", "10.0.0.1", "", null));
        String text = keys.relative(argument.strip());
        return new AnnounceCheck.Key(
                MemberKey.parse(example).balancer(),
                () -> Announcer.withMember(text, balancers::instance),
                example.equals(text));
    }
}
