/** The checks of {@code etcd-presence --check}. */
package io.github.rollcall.containers.internal.check;
