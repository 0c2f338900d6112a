/**
 * Reports what AWS says about each container, for {@code etcd-presence --status}. {@code ContainerTargets} decides
 * which members a container can have, and {@code ContainerTable} has the rows and the exit code.
 */
package io.github.rollcall.containers.status;
