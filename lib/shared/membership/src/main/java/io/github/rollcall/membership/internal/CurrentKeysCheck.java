package io.github.rollcall.membership.internal;

import io.github.rollcall.check.internal.Checklist;
import io.github.rollcall.check.internal.Fact;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.check.internal.UnitActivity;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.membership.ConfigPath;
import io.github.rollcall.membership.MemberClass;
import io.github.rollcall.membership.MemberKey;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Warns if a unit is running, but etcd lacks the keys that its settings would write. The settings then probably name another cluster
 * or path than the running process uses. A restart would hide that mistake until the old keys expire.
 */
@NullMarked
public final class CurrentKeysCheck {
    private final Map<String, String> environment;

    /**
     * A key that the settings would write.
     *
     * @param rivals the prefixes of the keys that can supersede this key
     */
    public record Expected(String key, List<String> rivals) {
        /** Returns a key that no other key supersedes. */
        public static Expected plain(String key) {
            return new Expected(key, List.of());
        }

        /** Returns the key of a member, which lbmanager deletes after a switch-over. */
        public static Expected member(ConfigPath path, String relativeKey) {
            MemberKey own = MemberKey.parse(relativeKey);
            return new Expected(
                    path.key(relativeKey),
                    Stream.of(MemberClass.values())
                            .filter(rival -> rival.isExclusive()
                                    || rival != own.balancer().memberClass())
                            .map(rival -> SwitchGuard.folder(path, own, rival))
                            .toList());
        }

        private boolean isMissingIn(EtcdConnection etcd) {
            return etcd.get(key).isEmpty()
                    && rivals.stream().allMatch(prefix -> etcd.all(prefix).isEmpty());
        }
    }

    public CurrentKeysCheck(Map<String, String> environment) {
        this.environment = environment;
    }

    /** Adds the row if {@code --check-unit} is checking a running unit. The row never fails. */
    public void addTo(Checklist list, Fact<EtcdConnection> etcd, Fact<List<Expected>> keys) {
        if (UnitActivity.isServing(environment)) {
            list.addOptional(
                    "current keys", etcd.and(keys, Map::entry), known -> compare(known.getKey(), known.getValue()));
        }
    }

    private static Finding compare(EtcdConnection etcd, List<Expected> keys) {
        if (keys.isEmpty()) {
            return Finding.notChecked("these settings would write no key at the moment");
        }
        return keys.stream()
                .filter(key -> key.isMissingIn(etcd))
                .findFirst()
                .map(missing -> Finding.warning(
                        "the unit is running, but this etcd lacks keys that these settings would write, such as "
                                + missing.key(),
                        "unless you intend to change the keys, correct the endpoints and the options before you restart"
                                + " the unit; see docs/install.md#changing-a-setting"))
                .orElseGet(
                        () -> Finding.ok("each key of these settings is in etcd, or was superseded in a switch-over"));
    }
}
