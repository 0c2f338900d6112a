package io.github.rollcall.lbmanager.reconcile;

/** Performs steps as the loop does while requests are spare. */
final class Steps {
    private Steps() {}

    /** Performs one step. If it requests a poll, it sends the poll and repeats the step. */
    static StepResult next(LoadBalancerReconciler reconciler, LoadBalancerState state) {
        StepResult result = reconciler.reconcile(state);
        return reconciler.poll(state) ? next(reconciler, state) : result;
    }
}
