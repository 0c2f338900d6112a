package io.github.rollcall.harness.aws;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkClient;
import software.amazon.awssdk.core.SdkRequest;
import software.amazon.awssdk.core.SdkResponse;

/** One service. A subclass implements the SDK's client interface, and is called only while the account is locked. */
abstract class Api implements SdkClient {
    final StrictAws aws;
    final Class<? extends SdkClient> client;
    private final TokenBucket ofAllCalls;
    private final Map<String, TokenBucket> ofOperations = new HashMap<>();
    private final Map<String, Method> operations = new HashMap<>();

    Api(StrictAws aws, Class<? extends SdkClient> client, TokenBucket ofAllCalls) {
        this.aws = aws;
        this.client = client;
        this.ofAllCalls = ofAllCalls;
        for (Method method : getClass().getDeclaredMethods()) {
            if (isOperation(method)) {
                operations.put(operation(method.getParameterTypes()[0]), method);
            }
        }
    }

    static boolean isOperation(Method method) {
        return method.getParameterCount() == 1
                && SdkRequest.class.isAssignableFrom(method.getParameterTypes()[0])
                && SdkResponse.class.isAssignableFrom(method.getReturnType());
    }

    static String operation(Class<?> request) {
        String name = request.getSimpleName();
        return name.substring(0, name.length() - "Request".length());
    }

    /** Adds a limit that these operations share. They also count against the limit of all calls. */
    final void limit(TokenBucket bucket, String... names) {
        List.of(names).forEach(name -> ofOperations.put(name, bucket));
    }

    /** Takes a token from each bucket of the operation, or none if one of them is empty. */
    final boolean admits(String operation) {
        List<TokenBucket> buckets = new ArrayList<>(List.of(ofAllCalls));
        if (ofOperations.containsKey(operation)) {
            buckets.add(ofOperations.get(operation));
        }
        if (!buckets.stream().allMatch(bucket -> bucket.hasToken(aws.now()))) {
            return false;
        }
        buckets.forEach(TokenBucket::take);
        return true;
    }

    final Method method(String operation) {
        Method method = operations.get(operation);
        if (method == null) {
            throw error("InvalidAction", "The stand-in does not implement " + operation);
        }
        return method;
    }

    final SdkResponse invoke(String operation, SdkRequest request) {
        try {
            return (SdkResponse) method(operation).invoke(this, request);
        } catch (InvocationTargetException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    static AwsServiceException error(String code, String message) {
        int status = switch (code) {
            case "AccessDenied", "ExpiredToken", "InvalidClientTokenId" -> 403;
            case "NoSuchHostedZone", "NoSuchChange" -> 404;
            case "InternalFailure", "ResourceContention" -> 500;
            case "ServiceUnavailable" -> 503;
            default -> 400;
        };
        return AwsServiceException.builder()
                .statusCode(status)
                .requestId("0")
                .message(message)
                .awsErrorDetails(AwsErrorDetails.builder()
                        .errorCode(code)
                        .errorMessage(message)
                        .build())
                .build();
    }

    @Override
    public final String serviceName() {
        return client.getSimpleName();
    }

    @Override
    public final void close() {}
}
