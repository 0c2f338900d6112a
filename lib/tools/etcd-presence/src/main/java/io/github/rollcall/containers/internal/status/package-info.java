/** Reports what AWS says about containers. */
package io.github.rollcall.containers.internal.status;
