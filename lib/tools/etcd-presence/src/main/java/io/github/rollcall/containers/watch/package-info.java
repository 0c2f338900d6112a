/**
 * Follows Docker's events, and reports the selected containers that are running. {@code ContainerWatcher} decides when
 * Docker is listed again, and {@code ReportedContainers} decides which event withdraws a container at once.
 */
package io.github.rollcall.containers.watch;
