package io.github.rollcall.etcdcluster.probe;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What a node without data publishes on its peer port while it waits to found a cluster. Immutable.
 *
 * <p>The offer uses plain HTTP even if etcd's peer ports use TLS. It contains no secret, and a forged offer cannot add a stranger to
 * the cluster, because each node compares it with the list that it derived from EC2.
 *
 * <p>Version 0.2.0 reads {@code initialCluster}, {@code token} and {@code decided}, and ignores other fields. A restore changes
 * only the token, so a 0.2.0 node sees a different cluster and waits instead of founding an empty one.
 *
 * @param list the {@code initial-cluster} that the node would start with, or null if the node is not ready to found a cluster
 * @param decided true once the node is about to start etcd with this list and token
 * @param obstacle why the node has no list, or null if it does not see the whole group yet
 */
@NullMarked
public record BootstrapOffer(
        @Nullable String list,
        String token,
        boolean decided,
        @Nullable String obstacle) {
    public static final String PATH = "/rollcall/first-node";

    public BootstrapOffer(@Nullable String list, String token, boolean decided) {
        this(list, token, decided, null);
    }

    /**
     * Parses an offer.
     *
     * @throws RuntimeException if the text is not an offer
     */
    public static BootstrapOffer of(String json) {
        JsonObject fields = JsonParser.parseString(json).getAsJsonObject();
        String token = text(fields, "token");
        if (token == null) {
            throw new JsonParseException("the offer has no token");
        }
        boolean decided = Boolean.parseBoolean(text(fields, "decided"));
        return new BootstrapOffer(text(fields, "initialCluster"), token, decided, text(fields, "obstacle"));
    }

    private static @Nullable String text(JsonObject fields, String name) {
        JsonElement value = fields.get(name);
        return value == null || value.isJsonNull()
                ? null
                : value.getAsJsonPrimitive().getAsString();
    }

    public String toJson() {
        JsonObject fields = new JsonObject();
        if (list != null) {
            fields.addProperty("initialCluster", list);
        }
        fields.addProperty("token", token);
        fields.addProperty("decided", decided);
        if (obstacle != null) {
            fields.addProperty("obstacle", obstacle);
        }
        return fields.toString();
    }

    /** Returns a phrase that explains a disagreement, to follow the node's name. */
    public String describe() {
        if (list != null) {
            return "would start another cluster: " + list + ", token " + token;
        }
        return obstacle != null ? obstacle : "does not see the whole group yet";
    }

    /** Returns true if the node would start the same cluster. etcd derives the cluster id from the list and the token. */
    public boolean agreesWith(String otherList, String otherToken) {
        return otherList.equals(list) && otherToken.equals(token);
    }

    /** Returns true if the node may start a different cluster. A node without a list publishes one before it starts etcd. */
    public boolean objectsTo(String otherList, String otherToken) {
        return list != null && !agreesWith(otherList, otherToken);
    }
}
