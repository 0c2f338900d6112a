package io.github.rollcall.harness.aws;

import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.model.GetCallerIdentityRequest;
import software.amazon.awssdk.services.sts.model.GetCallerIdentityResponse;

/** Tells a caller who it is. Its session has the name under which its calls are recorded. */
final class StsApi extends Api implements StsClient {
    StsApi(StrictAws aws) {
        super(aws, StsClient.class, new TokenBucket(600, 600));
    }

    @Override
    public GetCallerIdentityResponse getCallerIdentity(GetCallerIdentityRequest request) {
        return GetCallerIdentityResponse.builder()
                .account(aws.account())
                .arn("arn:aws:sts::" + aws.account() + ":assumed-role/operator/" + aws.caller)
                .userId("AROAROLLCALLTEST:" + aws.caller)
                .build();
    }
}
