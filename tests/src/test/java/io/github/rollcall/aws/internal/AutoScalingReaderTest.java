package io.github.rollcall.aws.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.github.rollcall.aws.internal.AutoScalingReader.Membership;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.autoscaling.AutoScalingClient;
import software.amazon.awssdk.services.autoscaling.model.AutoScalingGroup;
import software.amazon.awssdk.services.autoscaling.model.AutoScalingInstanceDetails;
import software.amazon.awssdk.services.autoscaling.model.DescribeAutoScalingGroupsRequest;
import software.amazon.awssdk.services.autoscaling.model.DescribeAutoScalingGroupsResponse;
import software.amazon.awssdk.services.autoscaling.model.DescribeAutoScalingInstancesRequest;
import software.amazon.awssdk.services.autoscaling.model.DescribeAutoScalingInstancesResponse;

class AutoScalingReaderTest {
    private final List<DescribeAutoScalingInstancesRequest> requests = new ArrayList<>();
    private final AutoScalingReader reader = new AutoScalingReader(Client::new);
    private Function<List<String>, List<AutoScalingInstanceDetails>> instances =
            ids -> ids.stream().map(id -> details(id, "web", "InService")).toList();
    private List<AutoScalingGroup> groups = List.of();

    @Test
    void anInstanceHasItsGroupStateAndZone() {
        assertThat(reader.membership("i-1"))
                .contains(new Membership("i-1", "web", "InService", Optional.of("us-east-1a")));
    }

    @Test
    void anotherInstanceIsNotTakenForThisOne() {
        instances = ids -> List.of(details("i-2", "web", "InService"));

        assertThat(reader.membership("i-1")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "1, 1", "50, 1", "51, 2", "100, 2", "101, 3"})
    void eachRequestNamesOneToFiftyInstances(int count, int calls) {
        List<String> ids = IntStream.range(0, count).mapToObj(n -> "i-" + n).toList();

        assertThat(reader.memberships(ids)).extracting(Membership::instance).isEqualTo(ids);
        assertThat(requests)
                .hasSize(calls)
                .allSatisfy(request -> assertThat(request.instanceIds()).hasSizeBetween(1, 50));
    }

    @ParameterizedTest
    @CsvSource({", web, InService", "i-1, , InService", "i-1, web, "})
    void anIncompleteInstanceIsUnknown(String id, String group, String state) {
        instances = ids -> List.of(details(id, group, state));

        assertUnknown(() -> reader.membership("i-1"));
    }

    @Test
    void aResponseWithoutAListIsUnknown() {
        instances = ids -> null;
        groups = null;

        assertUnknown(() -> reader.membership("i-1"));
        assertUnknown(() -> reader.liveGroup("web"));
    }

    @Test
    void aGroupIsLiveUntilItsDeletionBegins() {
        assertThat(reader.liveGroup("web")).isEmpty();

        groups = List.of(AutoScalingGroup.builder().build());
        assertThat(reader.liveGroup("web")).isPresent();

        groups = List.of(AutoScalingGroup.builder().status("Delete in progress").build());
        assertThat(reader.liveGroup("web")).isEmpty();
    }

    @Test
    void aSingleAttemptKeepsTheTimeLimit() {
        SingleAttempt.of(() -> reader.within(Duration.ofSeconds(10)).membership("i-1"));

        assertThat(requests.get(0).overrideConfiguration()).hasValueSatisfying(settings -> {
            assertThat(settings.apiCallTimeout()).contains(Duration.ofSeconds(10));
            assertThat(settings.plugins()).hasSize(1);
        });
    }

    private static void assertUnknown(ThrowingCallable read) {
        assertThatExceptionOfType(RollcallException.class)
                .isThrownBy(read)
                .extracting(RollcallException::exit)
                .isEqualTo(ExitCode.UNAVAILABLE);
    }

    private static AutoScalingInstanceDetails details(String id, String group, String state) {
        return AutoScalingInstanceDetails.builder()
                .instanceId(id)
                .autoScalingGroupName(group)
                .lifecycleState(state)
                .availabilityZone("us-east-1a")
                .build();
    }

    private final class Client implements AutoScalingClient {
        @Override
        public DescribeAutoScalingInstancesResponse describeAutoScalingInstances(
                DescribeAutoScalingInstancesRequest request) {
            requests.add(request);
            return DescribeAutoScalingInstancesResponse.builder()
                    .autoScalingInstances(instances.apply(request.instanceIds()))
                    .build();
        }

        @Override
        public DescribeAutoScalingGroupsResponse describeAutoScalingGroups(DescribeAutoScalingGroupsRequest request) {
            return DescribeAutoScalingGroupsResponse.builder()
                    .autoScalingGroups(groups)
                    .build();
        }

        @Override
        public String serviceName() {
            return SERVICE_NAME;
        }

        @Override
        public void close() {}
    }
}
