package io.github.rollcall.aws.internal;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Writes the tags of instances. Each method makes one request, which EC2 applies whole or not at all. Thread-safe. */
@NullMarked
public record Ec2Tags(Ec2Calls ec2) {
    /** Creates or overwrites the same tags on each of the instances. */
    public void create(List<String> instances, Map<String, String> tags) {
        Map<String, String> parameters = resources(instances);
        int number = 0;
        for (Map.Entry<String, String> tag : tags.entrySet()) {
            number++;
            parameters.put("Tag." + number + ".Key", tag.getKey());
            parameters.put("Tag." + number + ".Value", tag.getValue());
        }
        var _ = ec2.call("CreateTags", parameters);
    }

    /** Deletes tags, whatever their values are. Without a key it makes no request, because EC2 would then delete every tag. */
    public void delete(String instance, Collection<String> keys) {
        if (keys.isEmpty()) {
            return;
        }
        Map<String, String> parameters = resources(List.of(instance));
        int number = 0;
        for (String key : keys) {
            number++;
            parameters.put("Tag." + number + ".Key", key);
        }
        var _ = ec2.call("DeleteTags", parameters);
    }

    private static Map<String, String> resources(List<String> instances) {
        Map<String, String> parameters = new LinkedHashMap<>();
        instances.forEach(id -> parameters.put("ResourceId." + (parameters.size() + 1), id));
        return parameters;
    }
}
