package io.github.rollcall.clustercron.protection;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.AutoScalingReader;
import io.github.rollcall.aws.internal.AutoScalingReader.Protection;
import io.github.rollcall.aws.internal.AutoScalingWriter;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Reads and changes an instance's protection in Auto Scaling.
 *
 * @param instance returns the ID, and can fail if a job runs because of {@code --on-error run}
 */
@NullMarked
public record InstanceProtectionApi(Supplier<AwsClients> aws, Supplier<String> instance)
        implements ScaleInProtection.Api {
    @Override
    public Protection read() {
        return read(AutoScalingReader.of(aws.get()));
    }

    @Override
    public Protection readWithin(Duration limit) {
        return read(AutoScalingReader.of(aws.get()).within(limit));
    }

    private Protection read(AutoScalingReader reader) {
        String id = instance.get();
        return reader.protection(id)
                .orElseThrow(() -> RollcallException.withRemedy(
                        ExitCode.CONFIG,
                        id + " is not in an Auto Scaling group in " + aws.get().region(),
                        "check the AWS account and the region",
                        null));
    }

    @Override
    public void write(Protection wanted) {
        new AutoScalingWriter(aws.get()).setProtection(instance.get(), wanted);
    }
}
