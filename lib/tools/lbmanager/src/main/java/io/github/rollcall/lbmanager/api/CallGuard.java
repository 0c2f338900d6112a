package io.github.rollcall.lbmanager.api;

import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.core.interceptor.SdkExecutionAttribute;

/** Lets only the leader change anything. It is thread-safe. */
@NullMarked
final class CallGuard implements ExecutionInterceptor {
    private final Runnable requireLeader;

    /**
     * Creates a guard.
     *
     * @param requireLeader runs before every attempt to change something, and throws if this replica is not the leader
     */
    CallGuard(Runnable requireLeader) {
        this.requireLeader = requireLeader;
    }

    @Override
    public void beforeTransmission(Context.BeforeTransmission context, ExecutionAttributes attributes) {
        String operation = attributes.getAttribute(SdkExecutionAttribute.OPERATION_NAME);
        if (!operation.startsWith("Describe") && !operation.startsWith("List") && !operation.startsWith("Get")) {
            requireLeader.run();
        }
    }
}
