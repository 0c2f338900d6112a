package io.github.rollcall.harness.aws;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.services.route53.Route53Client;
import software.amazon.awssdk.services.route53.model.ChangeInfo;
import software.amazon.awssdk.services.route53.model.ChangeResourceRecordSetsRequest;
import software.amazon.awssdk.services.route53.model.ChangeResourceRecordSetsResponse;
import software.amazon.awssdk.services.route53.model.ChangeStatus;
import software.amazon.awssdk.services.route53.model.ChangeTagsForResourceRequest;
import software.amazon.awssdk.services.route53.model.ChangeTagsForResourceResponse;
import software.amazon.awssdk.services.route53.model.CreateHostedZoneRequest;
import software.amazon.awssdk.services.route53.model.CreateHostedZoneResponse;
import software.amazon.awssdk.services.route53.model.DeleteHostedZoneRequest;
import software.amazon.awssdk.services.route53.model.DeleteHostedZoneResponse;
import software.amazon.awssdk.services.route53.model.GetChangeRequest;
import software.amazon.awssdk.services.route53.model.GetChangeResponse;
import software.amazon.awssdk.services.route53.model.ListResourceRecordSetsRequest;
import software.amazon.awssdk.services.route53.model.ListResourceRecordSetsResponse;
import software.amazon.awssdk.services.route53.model.ResourceRecordSet;

/** The API of Route 53. */
final class Route53Api extends Api implements Route53Client {
    final Map<String, HostedZone> zones = new HashMap<>();
    private final Map<String, Long> inSyncAt = new HashMap<>();
    private int created;

    Route53Api(StrictAws aws) {
        super(aws, Route53Client.class, new TokenBucket(5, 5));
    }

    @Override
    public CreateHostedZoneResponse createHostedZone(CreateHostedZoneRequest request) {
        String id = "ZCREATED" + ++created;
        aws.zone(id);
        return CreateHostedZoneResponse.builder()
                .hostedZone(zone -> zone.id("/hostedzone/" + id).name(request.name()))
                .build();
    }

    @Override
    public ChangeTagsForResourceResponse changeTagsForResource(ChangeTagsForResourceRequest request) {
        zone(request.resourceId());
        return ChangeTagsForResourceResponse.builder().build();
    }

    @Override
    public DeleteHostedZoneResponse deleteHostedZone(DeleteHostedZoneRequest request) {
        if (!zone(request.id()).records().isEmpty()) {
            throw error("HostedZoneNotEmpty", "The hosted zone contains resource record sets");
        }
        zones.remove(plain(request.id()));
        return DeleteHostedZoneResponse.builder().changeInfo(change(aws.now())).build();
    }

    @Override
    public ListResourceRecordSetsResponse listResourceRecordSets(ListResourceRecordSetsRequest request) {
        String start = request.startRecordName() == null
                ? ""
                : HostedZone.key(
                        request.startRecordName(), request.startRecordTypeAsString(), request.startRecordIdentifier());
        int size = request.maxItems() == null ? 300 : Math.min(300, Integer.parseInt(request.maxItems()));
        List<ResourceRecordSet> sets = zone(request.hostedZoneId()).records().tailMap(start).values().stream()
                .limit(size + 1L)
                .toList();
        ListResourceRecordSetsResponse.Builder response = ListResourceRecordSetsResponse.builder()
                .resourceRecordSets(sets.subList(0, Math.min(size, sets.size())))
                .isTruncated(sets.size() > size)
                .maxItems(String.valueOf(size));
        if (sets.size() > size) {
            ResourceRecordSet next = sets.get(size);
            response.nextRecordName(next.name()).nextRecordType(next.type()).nextRecordIdentifier(next.setIdentifier());
        }
        return response.build();
    }

    @Override
    public ChangeResourceRecordSetsResponse changeResourceRecordSets(ChangeResourceRecordSetsRequest request) {
        long inSync = zone(request.hostedZoneId()).apply(request.changeBatch().changes());
        return ChangeResourceRecordSetsResponse.builder()
                .changeInfo(change(inSync))
                .build();
    }

    @Override
    public GetChangeResponse getChange(GetChangeRequest request) {
        String id = plain(request.id());
        if (!inSyncAt.containsKey(id)) {
            throw error("NoSuchChange", "Could not find resource with ID: " + id);
        }
        return GetChangeResponse.builder().changeInfo(describe(id)).build();
    }

    private ChangeInfo change(long inSync) {
        String id = "C" + (inSyncAt.size() + 1);
        inSyncAt.put(id, inSync);
        return describe(id);
    }

    private ChangeInfo describe(String id) {
        return ChangeInfo.builder()
                .id("/change/" + id)
                .status(aws.now() < inSyncAt.get(id) ? ChangeStatus.PENDING : ChangeStatus.INSYNC)
                .submittedAt(Instant.EPOCH)
                .build();
    }

    private HostedZone zone(String id) {
        HostedZone zone = zones.get(plain(id));
        if (zone == null) {
            throw error("NoSuchHostedZone", "No hosted zone found with ID: " + id);
        }
        return zone;
    }

    private static String plain(String id) {
        return id.substring(id.lastIndexOf('/') + 1);
    }
}
