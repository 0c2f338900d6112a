/** Gives the library access to the settings behind a set of AWS clients, and calls EC2 with them. */
package io.github.rollcall.aws.internal.access;
