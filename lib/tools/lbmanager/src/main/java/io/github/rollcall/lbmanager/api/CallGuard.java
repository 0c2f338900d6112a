package io.github.rollcall.lbmanager.api;

import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.core.interceptor.SdkExecutionAttribute;

/**
 * Limits the request rate of a region, and lets only the leader change anything. AWS throttles by account and region, whereas the
 * SDK's adaptive retries count by client. It is thread-safe.
 */
@NullMarked
final class CallGuard implements ExecutionInterceptor {
    private final RequestBudget budget;
    private final Runnable requireLeader;

    /**
     * Creates a guard.
     *
     * @param requireLeader runs before every attempt to change something, and throws if this replica is not the leader
     */
    CallGuard(RequestBudget budget, Runnable requireLeader) {
        this.budget = budget;
        this.requireLeader = requireLeader;
    }

    /** Waits before the request begins, so the wait does not count toward its timeouts. */
    @Override
    public void beforeExecution(Context.BeforeExecution context, ExecutionAttributes attributes) {
        budget.acquire();
    }

    @Override
    public void beforeTransmission(Context.BeforeTransmission context, ExecutionAttributes attributes) {
        String operation = attributes.getAttribute(SdkExecutionAttribute.OPERATION_NAME);
        if (!operation.startsWith("Describe") && !operation.startsWith("List") && !operation.startsWith("Get")) {
            requireLeader.run();
        }
    }
}
