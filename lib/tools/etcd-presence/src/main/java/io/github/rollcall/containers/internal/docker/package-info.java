/** Models the containers that Docker lists and inspects. */
package io.github.rollcall.containers.internal.docker;
