package io.github.rollcall.etcdcluster.model;

import io.github.rollcall.etcdcluster.model.ModelRelease.Member;
import io.github.rollcall.etcdcluster.model.ModelRelease.Site;
import java.time.Duration;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Generates the life of a store from a seed. It knows each group's right data from the events alone, and compares the product's
 * answers with it after every event.
 */
final class StoreLife {
    private static final int EVENTS = 25;
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    /** Each backup is preceded by writes and followed by pruning. */
    enum Event {
        BACK_UP,
        FOUND,
        LOSE_EVERYTHING,
        GO_BACK,
        RENAME,
        MOVE_INSTANCES,
        COPY_STORE,
        ARCHIVE_RECORD,
        SECOND_GROUP,
        NAMESAKE,
        UPGRADE
    }

    enum Fault {
        WRONG_DATA,
        UNLISTED_REFUSAL,
        PRUNING_CHANGES_THE_ANSWER,
        COPYING_CHANGES_THE_ANSWER,
        COMMANDS_DISAGREE,
        FALSE_WARNING,
        MISSING_WARNING,
        RETENTION_STOPS
    }

    enum Version {
        V0_3_0,
        V0_4_0,
        PRODUCT
    }

    /** A group and its cluster. */
    private static final class Deployment {
        Site site;
        Version version;
        Member member;
        String rightData = "";
        final List<String> backups = new ArrayList<>();

        /** The backups that the product has taken since the cluster started or moved. */
        final List<String> prunable = new ArrayList<>();

        /** True if the store names this group. */
        boolean isNamed;

        /** True if the last backup or restore recorded the region. */
        boolean hasRegion;

        /** True if a cluster that may have replaced this one has started since its last backup. */
        boolean mayBeReplaced;

        Deployment(Site site, Version version) {
            this.site = site;
            this.version = version;
        }
    }

    /** The right data is {@link ModelRelease#REFUSED} for a group that must get none. */
    private record Question(String who, Site site, Set<String> existing, String rightData, boolean mayRefuse) {}

    private final ModelRelease product;
    private final ModelRelease release040;
    private final Random random;
    private final ModelBucket bucket = new ModelBucket();
    private final List<Deployment> deployments = new ArrayList<>();
    private final Set<Site> existing = new HashSet<>();
    private final List<String> story = new ArrayList<>();
    private final Map<Fault, String> faults = new LinkedHashMap<>();
    private final Deployment production;
    private int serial;

    /** True if an earlier release has backed up production, and if the product has started another history since. */
    private boolean hasOldBackups;

    private boolean hasUnattributedBackups;

    /** True if production was founded again, and its backups look like those of one cluster that ran beside the clusters in between. */
    private boolean looksConcurrent;

    StoreLife(long seed, Version first, ModelRelease release040, ModelRelease product) {
        this.product = product;
        this.release040 = release040;
        random = new Random(seed * 7919);
        story.add("seed " + seed + " from " + first);
        production = deploy(new Site("prod", "us-east-1", "1"), first);
        found(production);
    }

    /** Returns the faults of all events, each kind with the story that first led to it. */
    Map<Fault, String> run(List<Event> events) {
        for (int i = 0; i < EVENTS; i++) {
            Event event = events.get(random.nextInt(events.size()));
            Deployment any = deployments.get(random.nextInt(deployments.size()));
            bucket.now = bucket.now.plus(Duration.ofMinutes(10L + random.nextInt(600)));
            story.add(event.name());
            apply(event, any);
            questions().forEach(this::check);
        }
        return faults;
    }

    private void apply(Event event, Deployment any) {
        switch (event) {
            case BACK_UP -> backUp(any);
            case FOUND -> found(any);
            case LOSE_EVERYTHING -> restore(any, any.rightData);
            case GO_BACK -> {
                any.backups.retainAll(bucket.items.keySet());
                restore(any, any.backups.get(random.nextInt(any.backups.size())));
            }
            case RENAME -> {
                existing.remove(production.site);
                rename();
                restore(production, production.rightData);
            }
            case MOVE_INSTANCES -> {
                if (random.nextBoolean()) {
                    existing.remove(production.site);
                }
                // The move starts a history only if the store can see that the group has changed.
                looksConcurrent &= !production.isNamed;
                rename();
                production.prunable.clear();
                hasUnattributedBackups |= hasOldBackups && production.version == Version.PRODUCT;
                backUp(production);
            }
            case COPY_STORE ->
                keepsTheAnswers(Fault.COPYING_CHANGES_THE_ANSWER, () -> bucket.moveTo("copy" + ++serial + "/", random));
            case ARCHIVE_RECORD -> archiveRecords();
            case SECOND_GROUP -> found(deploy(new Site("other" + ++serial, "us-east-1", "1"), Version.PRODUCT));
            case NAMESAKE -> {
                Deployment namesake = deploy(namesake(++serial), Version.PRODUCT);
                restore(namesake, production.rightData);
            }
            case UPGRADE -> {
                boolean isOneStep = production.version == Version.V0_3_0 && random.nextBoolean();
                production.version = isOneStep ? Version.V0_4_0 : Version.PRODUCT;
            }
        }
    }

    private Site namesake(int number) {
        String name = production.site.name();
        return number % 2 == 0 ? new Site(name, "eu-west-" + number, "1") : new Site(name, "us-east-1", "2" + number);
    }

    private Deployment deploy(Site site, Version version) {
        existing.add(site);
        deployments.add(new Deployment(site, version));
        return deployments.get(deployments.size() - 1);
    }

    private void rename() {
        production.site = new Site("prod" + ++serial, "us-east-1", "1");
        production.isNamed = false;
        existing.add(production.site);
    }

    /** A cluster that is founded at the same addresses has the same ID. {@code --watch} backs it up at once. */
    private void found(Deployment group) {
        serial++;
        boolean hasSameAddresses = group.member != null && random.nextBoolean();
        long clusterId = hasSameAddresses ? 1_000_000L + group.site.hashCode() % 1000 : serial;
        boolean followsOthers = hasSameAddresses && (looksConcurrent || group.member.clusterId() != clusterId);
        OptionalLong oldRevision = revisionOfLast030Backup(clusterId);
        start(group, new Member(clusterId, 1, "i-" + serial));
        backUp(group);
        looksConcurrent |= followsOthers && oldRevision.stream().anyMatch(old -> old <= group.member.revision());
    }

    /** Returns empty unless version 0.3.0 took the last backup with this cluster ID. Such a backup names no members. */
    private OptionalLong revisionOfLast030Backup(long clusterId) {
        return bucket.items.keySet().stream()
                .filter(name -> name.contains("Z_%x_r".formatted(clusterId)))
                .max(Comparator.naturalOrder())
                .filter(name -> !bucket.items.get(name).metadata().containsKey("rollcall-history"))
                .stream()
                .mapToLong(StoreLife::revisionOf)
                .findFirst();
    }

    private static long revisionOf(String backup) {
        return Long.parseLong(backup.replaceAll(".*_r(\\d+)_.*", "$1"));
    }

    private void restore(Deployment group, String backup) {
        serial++;
        long bump = random.nextBoolean() ? 1_000_000_000L * serial : 0;
        start(group, new Member(serial, revisionOf(backup) + bump, "i-" + serial));
        story.add(group.site + " restores " + backup);
        deployments.stream()
                .filter(other -> other != group && other.backups.contains(backup))
                .forEach(other -> other.mayBeReplaced = true);
        group.rightData = backup;
        group.backups.add(backup);
        if (group.version == Version.V0_3_0) {
            // This release records no restore, so the store learns of it from the first backup.
            backUp(group);
        } else {
            releaseOf(group).recordRestore(bucket, group.site, group.member, backup);
            group.isNamed = true;
            group.hasRegion = group.version == Version.PRODUCT;
            group.mayBeReplaced = false;
        }
    }

    private void start(Deployment group, Member member) {
        group.member = member;
        looksConcurrent &= group != production;
        group.prunable.clear();
        if (group.version == Version.PRODUCT) {
            hasUnattributedBackups |= group == production && hasOldBackups;
            // Backups without a region could be those of the namesake.
            production.mayBeReplaced |=
                    !production.hasRegion && group.site.name().equals(production.site.name());
        } else {
            othersMayBeReplaced();
        }
    }

    /** A history of an earlier release does not show which group started it. */
    private void othersMayBeReplaced() {
        deployments.stream().filter(other -> other != production).forEach(other -> other.mayBeReplaced = true);
    }

    private void backUp(Deployment group) {
        bucket.now = bucket.now.plusSeconds(60);
        Member before = group.member;
        group.member = new Member(before.clusterId(), before.revision() + 1 + random.nextInt(9), before.instance());
        String name = "%s_%x_r%s_v3.5.30_%016x.db"
                .formatted(TIME.format(bucket.now), before.clusterId(), group.member.revision(), ++serial);
        story.add(group.site + " on " + group.version + " stores " + name);
        group.rightData = name;
        group.backups.add(name);
        group.mayBeReplaced = false;
        if (group.version != Version.PRODUCT) {
            hasOldBackups = true;
            othersMayBeReplaced();
        }
        if (group.version == Version.V0_3_0) {
            bucket.put(name, Map.of("rollcall-backup", "1"), "");
            return;
        }
        List<String> warnings = releaseOf(group).backUp(bucket, group.site, group.member, name);
        group.isNamed = true;
        group.hasRegion = group.version == Version.PRODUCT;
        if (group.version == Version.V0_4_0) {
            pruneWith040(name);
            return;
        }
        if (deployments.size() == 1 && !warnings.isEmpty()) {
            fault(Fault.FALSE_WARNING, warnings.toString());
        }
        if (warnings.isEmpty()
                && deployments.stream().anyMatch(other -> other != group && other.isNamed && !other.mayBeReplaced)) {
            fault(Fault.MISSING_WARNING, name);
        }
        keepsTheAnswers(Fault.PRUNING_CHANGES_THE_ANSWER, () -> product.prune(bucket, name));
        group.prunable.add(name);
        group.prunable.retainAll(bucket.items.keySet());
        // Besides the last two, retention keeps the first backup and the backups that other groups depend on.
        if (group.prunable.stream().filter(kept -> !isRestored(kept)).count() > 3) {
            fault(Fault.RETENTION_STOPS, group.prunable.toString());
        }
    }

    /** Version 0.4.0 would also delete the only data of another group. */
    private void pruneWith040(String name) {
        if (deployments.size() == 1) {
            release040.prune(bucket, name);
        }
    }

    private boolean isRestored(String backup) {
        return bucket.items.values().stream().anyMatch(item -> item.text().contains(backup));
    }

    /** A lifecycle rule archives the records whose histories have backups. Version 0.4.0 cannot use such a store. */
    private void archiveRecords() {
        for (String name : List.copyOf(bucket.items.keySet())) {
            String number = name.replaceAll("restore_(\\d+)_.*", "$1");
            if (production.version == Version.PRODUCT
                    && name.endsWith(".json")
                    && bucket.items.values().stream()
                            .anyMatch(item -> number.equals(item.metadata().get("rollcall-history")))) {
                bucket.archive(name);
            }
        }
    }

    private ModelRelease releaseOf(Deployment group) {
        return group.version == Version.PRODUCT ? product : release040;
    }

    /** Each group is asked, and so are groups that could start now. The conditions for a refusal are those of the manual. */
    private List<Question> questions() {
        boolean isShared = deployments.size() > 1;
        boolean isAmbiguous = isShared || looksConcurrent;
        List<Question> questions = new ArrayList<>();
        for (Deployment group : deployments) {
            boolean mayRefuse = group.isNamed ? group.mayBeReplaced : isAmbiguous;
            questions.add(new Question("itself", group.site, beside(group.site), group.rightData, mayRefuse));
        }
        Site fresh = new Site("new", "us-east-1", "1");
        Set<String> withoutProduction = beside(fresh);
        withoutProduction.remove(production.site.name());
        questions.add(new Question("a replacement", fresh, withoutProduction, production.rightData, isAmbiguous));
        if (production.isNamed) {
            questions.add(new Question("a neighbor", fresh, beside(fresh), ModelRelease.REFUSED, true));
        }
        if (!isShared) {
            boolean mayRefuse = hasUnattributedBackups || looksConcurrent;
            questions.add(new Question("a namesake", namesake(0), Set.of(), production.rightData, mayRefuse));
        }
        return questions;
    }

    private Set<String> beside(Site site) {
        return existing.stream()
                .filter(other ->
                        other.region().equals(site.region()) && other.account().equals(site.account()))
                .map(Site::name)
                .collect(Collectors.toCollection(HashSet::new));
    }

    private void check(Question question) {
        String answer = ask(question);
        List<String> others = product.drillAndCheck(bucket, question.site, question.existing);
        if (!others.stream().allMatch(answer::equals)) {
            fault(Fault.COMMANDS_DISAGREE, question + " got " + answer + " and " + others);
        }
        boolean isRefused = answer.equals(ModelRelease.REFUSED);
        if (isRefused ? !question.mayRefuse : !answer.equals(question.rightData)) {
            fault(isRefused ? Fault.UNLISTED_REFUSAL : Fault.WRONG_DATA, question + " got " + answer);
        }
    }

    private String ask(Question question) {
        return product.restore(bucket, question.site, question.existing);
    }

    private void keepsTheAnswers(Fault fault, Runnable change) {
        List<Question> questions = questions();
        List<String> before = questions.stream().map(this::ask).toList();
        change.run();
        List<String> after = questions.stream().map(this::ask).toList();
        if (!before.equals(after)) {
            fault(fault, questions + " got " + before + " and then " + after);
        }
    }

    private void fault(Fault fault, String detail) {
        faults.putIfAbsent(fault, detail + "\n" + String.join("\n", story));
    }
}
