/** Reports what AWS says about containers. {@code ReplacementRule} decides whether a deployment may remove its old replicas. */
package io.github.rollcall.containers.internal.status;
