package io.github.rollcall.lbmanager.keys;

import com.google.common.collect.ImmutableSet;
import io.github.rollcall.etcd.KeyRevisions;
import io.github.rollcall.etcd.PrefixWatcher;
import io.github.rollcall.etcd.internal.ReportedKeys;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.membership.BalancerKey;
import io.github.rollcall.membership.MemberKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The members that the keys in etcd ask for, in all load balancers. It is thread-safe. */
@NullMarked
public final class KeyIndex {
    private static final DesiredMembers NO_KEYS = DesiredMembers.of(List.of());

    private final String prefix;
    private final Map<LoadBalancerId, BalancerKeys> balancers = new HashMap<>();
    private final MalformedKeys malformed = new MalformedKeys();
    private final DeletedKeys deletions = new DeletedKeys();

    /** Keys can spell a domain name in several ways. These are the prefixes that have been seen and differ from the ID. */
    private final Map<LoadBalancerId, Set<String>> otherPrefixes = new HashMap<>();

    /**
     * Creates a state without keys.
     *
     * @param configPath the path of the keys without a final slash, such as {@code /lbManager}
     */
    public KeyIndex(String configPath) {
        this.prefix = configPath + "/";
    }

    /**
     * Applies changes in the form that {@link PrefixWatcher} reports. A malformed key is logged and ignored.
     *
     * @return the load balancers whose keys have changed
     */
    public synchronized Set<LoadBalancerId> apply(Map<String, Long> revisions) {
        Set<LoadBalancerId> touched = new LinkedHashSet<>();
        KeyValidator validator = new KeyValidator();
        ReportedKeys.visitAll(revisions, (folder, name, revision) -> {
            String etcdKey = folder.concat(name);
            String text = etcdKey.substring(prefix.length());
            try {
                LoadBalancerId id = validator.balancerOf(text);
                update(id, text, name, revision, ReportedKeys.hasLease(revisions, folder, name));
                touched.add(id);
            } catch (IllegalArgumentException e) {
                if (revision == PrefixWatcher.DELETED) {
                    malformed.remove(etcdKey);
                } else {
                    malformed.add(etcdKey, String.valueOf(e.getMessage()));
                }
            }
        });
        malformed.logNewKeys();
        return touched;
    }

    /** Parses a whole key of etcd. The result is empty if the key is malformed. */
    Optional<MemberKey> parse(String etcdKey) {
        try {
            return Optional.of(MemberKey.parse(etcdKey.substring(prefix.length())));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private void update(LoadBalancerId id, String text, String name, long revision, boolean hasLease) {
        BalancerKeys keys = balancers.computeIfAbsent(id, absent -> new BalancerKeys());
        String folder = text.substring(0, text.length() - name.length());
        if (revision == PrefixWatcher.DELETED) {
            deletions.add(id, MemberKey.parse(text).member(), keys.revisions.hasLease(folder, name));
        } else if (deletions.hasAny(id)) {
            deletions.remove(id, MemberKey.parse(text).member());
        }
        keys.update(folder, name, revision);
        if (hasLease) {
            keys.revisions.noteLease(folder, name);
        }
        if (id.kind() == LoadBalancerId.Kind.ROUTE53 && revision != PrefixWatcher.DELETED) {
            keys.noteRegion(folder);
        }
        if (id.kind() == LoadBalancerId.Kind.ROUTE53 && !text.startsWith(id + "/")) {
            int classStart = text.lastIndexOf('/', text.lastIndexOf('/') - 1) + 1;
            otherPrefixes.computeIfAbsent(id, absent -> new HashSet<>()).add(text.substring(0, classStart));
        }
        if (keys.isEmpty()) {
            balancers.remove(id);
        }
    }

    /** Returns the desired members of a load balancer. There are none if it has no keys. */
    public synchronized DesiredMembers members(LoadBalancerId balancer) {
        BalancerKeys keys = balancers.get(balancer);
        return keys == null ? NO_KEYS : keys.members();
    }

    /** The keys of a load balancer, and its deleted keys, at one moment. */
    public record Reading(DesiredMembers desired, DeletedKeys.Seen deleted) {}

    /** Returns the desired members of a load balancer, together with the members whose keys were deleted. */
    public synchronized Reading read(LoadBalancerId balancer) {
        return new Reading(members(balancer), deletions.of(balancer));
    }

    /** Returns the deleted keys that have been reported. */
    public DeletedKeys deletions() {
        return deletions;
    }

    /** Returns the prefixes of a load balancer's keys, relative to the configuration path. */
    public synchronized List<String> prefixesOf(LoadBalancerId balancer) {
        return Stream.concat(Stream.of(balancer + "/"), otherPrefixes.getOrDefault(balancer, Set.of()).stream())
                .toList();
    }

    /** Returns the regions of a load balancer's instances. For a domain name, these are the regions that its keys have named. */
    public synchronized Set<String> regionsOf(LoadBalancerId balancer) {
        if (balancer.kind() != LoadBalancerId.Kind.ROUTE53) {
            return Set.of(balancer.region());
        }
        BalancerKeys keys = balancers.get(balancer);
        return keys == null ? Set.of() : keys.regions;
    }

    /** Returns the members that these keys of one load balancer ask for. Malformed keys are skipped. */
    public static DesiredMembers membersIn(Map<String, Long> revisions) {
        KeyValidator validator = new KeyValidator();
        BalancerKeys keys = new BalancerKeys();
        ReportedKeys.visitAll(revisions, (folder, name, revision) -> {
            if (validator.isValid(folder.concat(name))) {
                keys.update(folder, name, revision);
            }
        });
        return keys.members();
    }

    /** Returns the load balancers that have keys. */
    public synchronized Set<LoadBalancerId> balancers() {
        return Set.copyOf(balancers.keySet());
    }

    /** Returns true if there is no key at all, not even a malformed one. */
    public synchronized boolean isEmpty() {
        return balancers.isEmpty() && malformed.count() == 0;
    }

    public synchronized boolean hasKeys(LoadBalancerId balancer) {
        return balancers.containsKey(balancer);
    }

    public synchronized int malformedCount() {
        return malformed.count();
    }

    /** Returns the first malformed keys in alphabetical order. */
    public synchronized List<MalformedKeys.Entry> malformed(int limit) {
        return malformed.first(limit);
    }

    /** Validates keys. Consecutive keys of the same load balancer and class share the work for that part. */
    private static final class KeyValidator {
        private record Folder(String path, BalancerKey key, LoadBalancerId id) {}

        private @Nullable Folder last;

        boolean isValid(String text) {
            try {
                var _ = balancerOf(text);
                return true;
            } catch (IllegalArgumentException e) {
                return false;
            }
        }

        LoadBalancerId balancerOf(String text) {
            int nameStart = text.lastIndexOf('/') + 1;
            Folder folder = last;
            if (folder != null
                    && text.length() <= MemberKey.MAX_LENGTH
                    && folder.path().length() == nameStart
                    && text.startsWith(folder.path())) {
                folder.key().parseMember(text.substring(nameStart));
                return folder.id();
            }
            BalancerKey key = MemberKey.parse(text).balancer();
            last = new Folder(text.substring(0, nameStart), key, LoadBalancerId.of(key));
            return last.id();
        }
    }

    /** The valid keys of one load balancer. Their meaning is computed on demand and kept until the next change. */
    private static final class BalancerKeys {
        private final KeyRevisions revisions = new KeyRevisions();
        private Set<String> regions = Set.of();
        private @Nullable DesiredMembers members;

        void noteRegion(String folder) {
            int start = folder.indexOf('/') + 1;
            String region = folder.substring(start, folder.indexOf('/', start));
            if (!regions.contains(region)) {
                regions = ImmutableSet.<String>builder()
                        .addAll(regions)
                        .add(region)
                        .build();
            }
        }

        void update(String folder, String name, long revision) {
            members = null;
            if (revision == PrefixWatcher.DELETED) {
                revisions.remove(folder.concat(name));
            } else {
                revisions.put(folder, name, revision);
            }
        }

        boolean isEmpty() {
            return revisions.isEmpty();
        }

        DesiredMembers members() {
            if (members == null) {
                List<DesiredMembers.Key> keys = new ArrayList<>(revisions.size());
                Map<String, BalancerKey> folders = new HashMap<>();
                revisions.visitAll((folder, name, revision) -> {
                    BalancerKey key = folders.computeIfAbsent(
                            folder, path -> BalancerKey.parse(path.substring(0, path.length() - 1)));
                    keys.add(new DesiredMembers.Key(
                            folder.concat(name), key.memberClass(), key.parseMember(name), revision));
                });
                members = DesiredMembers.of(keys);
            }
            return members;
        }
    }
}
