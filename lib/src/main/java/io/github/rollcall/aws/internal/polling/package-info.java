/** Paces the calls of long waits, so that a fleet stays within AWS's request limits. */
package io.github.rollcall.aws.internal.polling;
