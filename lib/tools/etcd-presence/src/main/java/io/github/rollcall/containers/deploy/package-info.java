/**
 * Replaces the replicas of a Compose service, in the steps of {@code Deployment}. {@code DeploymentPlan},
 * {@code Takeover} and {@code MountRules} decide whether a release may start. {@code HandoverRule} decides when a
 * replica may be withdrawn and stopped.
 */
package io.github.rollcall.containers.deploy;
