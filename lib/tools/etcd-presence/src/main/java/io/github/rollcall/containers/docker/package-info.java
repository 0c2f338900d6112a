/**
 * Calls Docker's API, and models the containers, networks and events that it reports. {@code DockerEndpoint} decides
 * where Docker is, and {@code Obstacles} decides whether a container can serve.
 */
package io.github.rollcall.containers.docker;
