/** Shared requests to AWS beside the SDK's clients: paced polling, EC2 without its module, and the probes of {@code --check}. */
package io.github.rollcall.aws.internal;
