package io.github.rollcall.harness.aws;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkRequest;
import software.amazon.awssdk.services.ec2.model.CreateTagsRequest;
import software.amazon.awssdk.services.ec2.model.DeleteTagsRequest;
import software.amazon.awssdk.services.ec2.model.DescribeInstancesRequest;
import software.amazon.awssdk.services.ec2.model.Filter;
import software.amazon.awssdk.services.ec2.model.Tag;

/** Turns the parameters of EC2's query protocol, which names its lists in the singular, into the SDK's requests. */
record Ec2Wire(Map<String, String> parameters) {
    SdkRequest request(String operation) {
        boolean isDryRun = Boolean.parseBoolean(parameters.get("DryRun"));
        return switch (operation) {
            case "DescribeInstances" ->
                DescribeInstancesRequest.builder()
                        .dryRun(isDryRun)
                        .filters(items("Filter", ".Name")
                                .map(item -> Filter.builder()
                                        .name(parameters.get(item + ".Name"))
                                        .values(values(item + ".Value"))
                                        .build())
                                .toList())
                        .maxResults(
                                parameters.containsKey("MaxResults")
                                        ? Integer.valueOf(parameters.get("MaxResults"))
                                        : null)
                        .nextToken(parameters.get("NextToken"))
                        .build();
            case "CreateTags" ->
                CreateTagsRequest.builder()
                        .dryRun(isDryRun)
                        .resources(values("ResourceId"))
                        .tags(tags())
                        .build();
            case "DeleteTags" ->
                DeleteTagsRequest.builder()
                        .dryRun(isDryRun)
                        .resources(values("ResourceId"))
                        .tags(tags())
                        .build();
            default -> throw Api.error("InvalidAction", "The stand-in does not implement " + operation);
        };
    }

    private List<Tag> tags() {
        return items("Tag", ".Key")
                .map(item -> Tag.builder()
                        .key(parameters.get(item + ".Key"))
                        .value(parameters.get(item + ".Value"))
                        .build())
                .toList();
    }

    private List<String> values(String list) {
        return items(list, "").map(parameters::get).toList();
    }

    private Stream<String> items(String list, String field) {
        return Stream.iterate(1, number -> number + 1)
                .map(number -> list + "." + number)
                .takeWhile(item -> parameters.containsKey(item + field));
    }
}
