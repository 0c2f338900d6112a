/**
 * Performs the steps of a deployment with Compose and Docker, and holds its lock. {@code ComposeCommand} has the
 * options and variables with which Compose runs. The decisions are in the package {@code deploy}.
 */
package io.github.rollcall.containers.compose;
