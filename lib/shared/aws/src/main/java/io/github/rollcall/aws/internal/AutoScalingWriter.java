package io.github.rollcall.aws.internal;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.internal.AutoScalingReader.Protection;
import io.github.rollcall.tool.RollcallException;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.services.autoscaling.AutoScalingClient;

/** Changes instances in Auto Scaling. Every failure is a {@link RollcallException}. */
@NullMarked
public record AutoScalingWriter(AwsClients aws) {
    /** Sets or removes an instance's protection from scale-in. */
    public void setProtection(String instance, Protection wanted) {
        AwsErrors.translate(() -> aws.client(AutoScalingClient.builder())
                .setInstanceProtection(request -> request.autoScalingGroupName(wanted.group())
                        .instanceIds(instance)
                        .protectedFromScaleIn(wanted.isProtected())));
    }
}
