package io.github.rollcall.harness.aws;

import static io.github.rollcall.harness.aws.ContractRun.PREFIX;
import static io.github.rollcall.harness.aws.ContractRun.TAG;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.tool.Shutdown;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import software.amazon.awssdk.services.route53.model.ChangeAction;
import software.amazon.awssdk.services.route53.model.RRType;
import software.amazon.awssdk.services.route53.model.ResourceRecordSet;
import software.amazon.awssdk.services.s3.S3Client;

/** Removes the resources of the contract tests, and finds those that a killed run has left. */
final class ContractCleaner {
    /** A younger resource may belong to a run that is still in progress. */
    private static final Duration LEFTOVER_AGE = Duration.ofHours(1);

    /** After Ctrl-C, a test can still write into a bucket or a zone that has just been emptied. */
    private static final int ATTEMPTS = 20;

    record Resource(String description, Runnable removal) {}

    /**
     * A resource whose name has the tests' prefix.
     *
     * @param tagValues reads the value of the tests' tag, which is absent if the resource belongs to somebody else
     */
    private record Candidate(Resource resource, Supplier<Stream<String>> tagValues) {}

    private final SetUpClients aws;
    private final Consumer<String> output;

    ContractCleaner(SetUpClients aws, Consumer<String> output) {
        this.aws = aws;
        this.output = output;
    }

    /** Removes a resource and reports the result. Returns false if the resource remains. */
    boolean remove(Resource resource) {
        for (int attempt = 1; ; attempt++) {
            try {
                resource.removal().run();
                output.accept("removed " + resource.description());
                return true;
            } catch (RuntimeException e) {
                if (attempt == ATTEMPTS || !AwsErrors.code(e).endsWith("NotEmpty")) {
                    output.accept("cannot remove " + resource.description() + ": " + e.getMessage());
                    return false;
                }
                Shutdown.byCode().sleep(Duration.ofSeconds(1));
            }
        }
    }

    /** Removes the resources that have the tests' prefix and tag, and are older than an hour. A failure is only reported. */
    void removeLeftovers(Instant now) {
        // A group is removed before its launch template.
        List<Supplier<Stream<Candidate>>> listings =
                List.of(this::scalingGroups, this::launchTemplates, this::zones, this::targetGroups, this::buckets);
        for (Supplier<Stream<Candidate>> listing : listings) {
            try {
                listing.get().toList().forEach(candidate -> removeIfOld(candidate, now));
            } catch (RuntimeException e) {
                output.accept("cannot list the leftovers of earlier runs: " + e.getMessage());
            }
        }
    }

    private void removeIfOld(Candidate candidate, Instant now) {
        String description = candidate.resource().description();
        try {
            if (candidate.tagValues().get().anyMatch(value -> isBefore(value, now.minus(LEFTOVER_AGE)))) {
                remove(candidate.resource());
            } else {
                output.accept("kept " + description + ": it has no tag " + TAG + " that is older than an hour");
            }
        } catch (RuntimeException e) {
            output.accept("kept " + description + ": cannot read its tags: " + e.getMessage());
        }
    }

    static boolean isBefore(String tagValue, Instant limit) {
        try {
            return Instant.parse(tagValue).isBefore(limit);
        } catch (DateTimeParseException unknownAge) {
            return false;
        }
    }

    Resource scalingGroup(String name) {
        return new Resource(
                "Auto Scaling group " + name,
                () -> aws.scaling().deleteAutoScalingGroup(r -> r.autoScalingGroupName(name)));
    }

    private Stream<Candidate> scalingGroups() {
        return aws.scaling().describeAutoScalingGroupsPaginator().autoScalingGroups().stream()
                .filter(group -> group.autoScalingGroupName().startsWith(PREFIX))
                .map(group -> new Candidate(
                        scalingGroup(group.autoScalingGroupName()),
                        () -> group.tags().stream()
                                .filter(tag -> tag.key().equals(TAG))
                                .map(tag -> tag.value())));
    }

    Resource launchTemplate(String name) {
        return new Resource(
                "launch template " + name, () -> aws.ec2().deleteLaunchTemplate(r -> r.launchTemplateName(name)));
    }

    private Stream<Candidate> launchTemplates() {
        return aws.ec2().describeLaunchTemplatesPaginator().launchTemplates().stream()
                .filter(template -> template.launchTemplateName().startsWith(PREFIX))
                .map(template -> new Candidate(
                        launchTemplate(template.launchTemplateName()),
                        () -> template.tags().stream()
                                .filter(tag -> tag.key().equals(TAG))
                                .map(tag -> tag.value())));
    }

    Resource zone(String id) {
        return new Resource("hosted zone " + id, () -> {
            for (ResourceRecordSet set : aws.route53()
                    .listResourceRecordSets(r -> r.hostedZoneId(id))
                    .resourceRecordSets()) {
                if (set.type() == RRType.A) {
                    aws.route53()
                            .changeResourceRecordSets(r -> r.hostedZoneId(id)
                                    .changeBatch(b -> b.changes(
                                            c -> c.action(ChangeAction.DELETE).resourceRecordSet(set))));
                }
            }
            aws.route53().deleteHostedZone(r -> r.id(id));
        });
    }

    private Stream<Candidate> zones() {
        return aws.route53().listHostedZonesPaginator().hostedZones().stream()
                .filter(zone -> zone.name().startsWith(PREFIX))
                .map(zone -> zone.id().replace("/hostedzone/", ""))
                .map(id -> new Candidate(
                        zone(id),
                        () -> aws
                                .route53()
                                .listTagsForResource(
                                        r -> r.resourceType("hostedzone").resourceId(id))
                                .resourceTagSet()
                                .tags()
                                .stream()
                                .filter(tag -> tag.key().equals(TAG))
                                .map(tag -> tag.value())));
    }

    Resource targetGroup(String name, String arn) {
        return new Resource("target group " + name, () -> aws.elb().deleteTargetGroup(r -> r.targetGroupArn(arn)));
    }

    private Stream<Candidate> targetGroups() {
        return aws.elb().describeTargetGroupsPaginator().targetGroups().stream()
                .filter(group -> group.targetGroupName().startsWith(PREFIX))
                .map(group ->
                        new Candidate(
                                targetGroup(group.targetGroupName(), group.targetGroupArn()),
                                () -> aws
                                        .elb()
                                        .describeTags(r -> r.resourceArns(group.targetGroupArn()))
                                        .tagDescriptions()
                                        .stream()
                                        .flatMap(tags -> tags.tags().stream())
                                        .filter(tag -> tag.key().equals(TAG))
                                        .map(tag -> tag.value())));
    }

    Resource bucket(String name) {
        return new Resource("bucket " + name, () -> {
            S3Client s3 = aws.s3();
            s3.listMultipartUploads(r -> r.bucket(name))
                    .uploads()
                    .forEach(upload -> s3.abortMultipartUpload(
                            r -> r.bucket(name).key(upload.key()).uploadId(upload.uploadId())));
            s3.listObjectsV2Paginator(r -> r.bucket(name))
                    .contents()
                    .forEach(object -> s3.deleteObject(r -> r.bucket(name).key(object.key())));
            s3.deleteBucket(r -> r.bucket(name));
        });
    }

    private Stream<Candidate> buckets() {
        String region = aws.clients().region();
        return aws.s3().listBucketsPaginator(r -> r.prefix(PREFIX).bucketRegion(region)).buckets().stream()
                .map(bucket -> bucket.name())
                // Other stores than S3 may ignore the prefix in the request.
                .filter(name -> name.startsWith(PREFIX))
                .map(name -> new Candidate(
                        bucket(name),
                        () -> aws.s3().getBucketTagging(r -> r.bucket(name)).tagSet().stream()
                                .filter(tag -> tag.key().equals(TAG))
                                .map(tag -> tag.value())));
    }
}
