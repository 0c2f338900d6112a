package io.github.rollcall.harness.aws;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.internal.Ec2Calls;
import io.github.rollcall.aws.internal.SingleAttempt;
import io.github.rollcall.aws.internal.XmlNode;
import io.github.rollcall.ec2.InstanceMetadataClient;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkRequest;
import software.amazon.awssdk.core.SdkResponse;

/** SDK clients that call the stand-in without HTTP, with the backoff of the SDK's standard retry strategy. */
record DirectClients(
        StrictAws aws,
        String caller,
        int retries,
        Consumer<Duration> sleeper,
        Random random,
        Runnable beforeBalancerRequest) {
    /** A client of any other service or region connects to this closed port, and never to AWS. */
    private static final String NOWHERE = "http://127.0.0.1:1";

    private static final Map<String, String> ENVIRONMENT = Map.of(
            "AWS_ACCESS_KEY_ID", "AKIAROLLCALLTEST",
            "AWS_SECRET_ACCESS_KEY", "test",
            "AWS_EC2_METADATA_SERVICE_ENDPOINT", NOWHERE);

    /** AwsClients has no public way to supply a client, so this fills its cache. */
    AwsClients asAwsClients() {
        AwsClients clients = new AwsClients(
                new AwsClients.Settings(StrictAws.REGION, URI.create(NOWHERE), Duration.ofSeconds(1), 0),
                new InstanceMetadataClient(ENVIRONMENT),
                ENVIRONMENT);
        try {
            Field field = AwsClients.class.getDeclaredField("made");
            field.setAccessible(true);
            @SuppressWarnings("unchecked")
            Map<String, Object> cache = (Map<String, Object>) field.get(clients);
            for (Api api : aws.apis()) {
                String builder = api.client.getPackageName() + ".Default" + api.client.getSimpleName() + "Builder";
                cache.put(builder + " " + StrictAws.REGION, client(api));
            }
            cache.put("ec2 " + StrictAws.REGION, new DirectEc2(this));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("the cache of AwsClients has changed", e);
        }
        return clients;
    }

    private record DirectEc2(DirectClients clients) implements Ec2Calls {
        @Override
        public XmlNode call(String operation, Map<String, String> parameters) {
            SdkResponse response = AwsErrors.translate(() -> clients.send(
                    clients.aws.ec2(), new Ec2Wire(parameters).request(operation), SingleAttempt.isActive()));
            return XmlNode.parse(HttpFront.ec2Response(operation, response).getBytes(StandardCharsets.UTF_8))
                    .orElseThrow();
        }

        @Override
        public Instant now() {
            return clients.aws.timeOfDay();
        }
    }

    Object client(Api api) {
        InvocationHandler handler = (proxy, method, arguments) -> {
            if (Api.isOperation(method)) {
                return send(api, (SdkRequest) arguments[0]);
            }
            return method.isDefault()
                    ? InvocationHandler.invokeDefault(proxy, method, arguments)
                    : method.invoke(api, arguments);
        };
        return Proxy.newProxyInstance(api.client.getClassLoader(), new Class<?>[] {api.client}, handler);
    }

    private SdkResponse send(Api api, SdkRequest request) {
        if (api == aws.classic || api == aws.targetGroups) {
            beforeBalancerRequest.run();
        }
        // The library's only plugin is the one with which SingleAttempt turns off retries.
        boolean isSingle = request.overrideConfiguration()
                .filter(override -> !override.plugins().isEmpty())
                .isPresent();
        return send(api, request, isSingle);
    }

    private SdkResponse send(Api api, SdkRequest request, boolean isSingle) {
        for (int retry = 0; ; retry++) {
            try {
                return aws.handle(api, caller, request);
            } catch (AwsServiceException e) {
                if (isSingle || retry == retries || !(e.isThrottlingException() || e.statusCode() >= 500)) {
                    throw e;
                }
                long ceiling = Math.min(20_000, (e.isThrottlingException() ? 1_000L : 100L) << retry);
                sleeper.accept(Duration.ofMillis(random.nextLong(ceiling)));
            }
        }
    }
}
