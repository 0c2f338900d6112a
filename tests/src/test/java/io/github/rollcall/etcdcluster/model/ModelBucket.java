package io.github.rollcall.etcdcluster.model;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** The objects below one prefix, in the order of their uploads. It uses no class of the library, so any release can read it. */
public final class ModelBucket {
    /** A backup has no text. */
    public record Item(Map<String, String> metadata, String text, Instant storedAt, boolean isArchived) {}

    /** The keys of this map have no prefix. */
    public final Map<String, Item> items = new LinkedHashMap<>();

    public String prefix = "etcd/";
    public Instant now = Instant.parse("2020-01-01T00:00:00Z");

    public void put(String name, Map<String, String> metadata, String text) {
        items.put(name, new Item(metadata, text, now, false));
    }

    void archive(String name) {
        items.computeIfPresent(name, (key, item) -> new Item(item.metadata, item.text, item.storedAt, true));
    }

    /** Copies the objects with their metadata in a random order, and deletes the originals. */
    void moveTo(String newPrefix, Random random) {
        List<String> names = new ArrayList<>(items.keySet());
        Collections.shuffle(names, random);
        for (String name : names) {
            Item item = items.remove(name);
            now = now.plusSeconds(1);
            items.put(name, new Item(item.metadata, item.text, now, item.isArchived));
        }
        prefix = newPrefix;
    }
}
